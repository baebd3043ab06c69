package dev.store.cli.contexts;

import dev.store.api.tls.Plaintext;
import dev.store.cli.command.Context;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store context show} command: show the settings of a context, except its token. */
@Command(name = "show", header = "Show the settings of a context, except its token.")
final class ContextShow extends OfflineCommand {
    private static final List<String> SHOWN = List.of(
            ClusterContext.ENDPOINTS,
            ClusterContext.CA,
            ClusterContext.CERT,
            ClusterContext.KEY,
            ClusterContext.SERVER_NAME,
            ClusterContext.USER);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description = "Context name. Default: the current context.")
    String name = "";

    ContextShow(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        ClusterContexts contexts = ContextsFile.of(context.environment()).read();
        String shown = name.isEmpty() ? contexts.current() : name;
        if (shown.isEmpty()) {
            context.err().println("store: no current context");
            return ExitCode.NO;
        }
        ClusterContext cluster = contexts.named(shown);
        boolean token = !cluster.get(ClusterContext.TOKEN).isEmpty();
        boolean insecure =
                Plaintext.isAllowed(ClusterContext.INSECURE_PLAINTEXT, cluster.get(ClusterContext.INSECURE_PLAINTEXT));
        if (json()) {
            Json document = new Json().object().field("name", shown);
            SHOWN.forEach(field -> document.field(field.replace('-', '_'), cluster.get(field)));
            context.println(document.field("token", token)
                    .field("insecure_plaintext", insecure)
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        context.println("name         " + shown);
        for (String field : SHOWN) {
            if (!cluster.get(field).isEmpty()) {
                context.println(field + " ".repeat(13 - field.length()) + Text.escapeControls(cluster.get(field)));
            }
        }
        context.println("token        " + (token ? "saved" : "none"));
        if (insecure) {
            context.println(ClusterContext.INSECURE_PLAINTEXT + " true");
        }
        return ExitCode.OK;
    }
}
