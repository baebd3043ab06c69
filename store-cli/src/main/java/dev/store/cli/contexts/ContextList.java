package dev.store.cli.contexts;

import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.print.Columns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code store context list} command: list the contexts. */
@Command(name = "list", header = "List the contexts. An asterisk marks the current one.")
final class ContextList extends OfflineCommand {
    private static final Columns<Row> COLUMNS = new Columns<Row>()
            .field((json, row) -> json.field("current", row.current))
            .cell("", row -> row.current ? "*" : "")
            .text("NAME", "name", Row::name)
            .text("ENDPOINTS", "endpoints", row -> row.cluster.get(ClusterContext.ENDPOINTS))
            .flexible()
            .text("USER", "user", row -> row.cluster.get(ClusterContext.USER));

    private record Row(String name, ClusterContext cluster, boolean current) {}

    ContextList(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        ClusterContexts saved = ContextsFile.of(context.environment()).read();
        List<Row> rows = new ArrayList<>();
        saved.all().forEach((name, cluster) -> rows.add(new Row(name, cluster, name.equals(saved.current()))));
        Listing<Row> contexts = new Listing<>(context, json(), "contexts", COLUMNS);
        contexts.add(rows);
        return contexts.print("no contexts");
    }
}
