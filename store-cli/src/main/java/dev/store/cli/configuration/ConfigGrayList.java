package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGray;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListGraysRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store config gray list} command: list the active canary releases. */
@Command(name = "list", header = "List the active canary releases.")
final class ConfigGrayList extends CallCommand {
    private static final Columns<ConfigGray> COLUMNS = new Columns<ConfigGray>()
            .field((json, gray) -> ConfigText.key(json, gray.getKey()))
            .cell("ENTRY", gray -> ConfigText.name(gray.getKey()))
            .number("CANARY", "version", ConfigGray::getVersion)
            .number("NEWEST", "newest_version", ConfigGray::getNewestVersion)
            .text(
                    "RULE",
                    "rule",
                    gray -> gray.getRelease() == 0 ? rule(gray.getRule()) : "release " + gray.getRelease())
            .flexible()
            .field(ConfigGrayList::autoAbort)
            .time("SINCE", "started_at_ms", ConfigGray::getStartedAtMs)
            .text("WHO", "author", ConfigGray::getAuthor);

    @Parameters(index = "0", arity = "0..1", paramLabel = "GROUP", description = "List only this group.")
    @Nullable
    String group;

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigGrayList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<ConfigGray> grays = listing("grays", COLUMNS);
        grays.add(client.unary(
                        ConfigGrpc.getListGraysMethod(),
                        ConfigListGraysRequest.newBuilder()
                                .setNamespace(namespace())
                                .setReadableOnly(true)
                                .setRead(read.options())
                                .setGroup(group == null ? "" : group)
                                .build())
                .getGraysList());
        return grays.print("no canary releases");
    }

    private static void autoAbort(Json json, ConfigGray gray) {
        json.field("auto_abort", gray.getAutoAbort()).array("rejected_by");
        gray.getRejectedByList().forEach(json::element);
        json.endArray().array("rejections_from");
        gray.getRejectionsFromList().forEach(json::element);
        json.endArray();
    }

    private static String rule(ConfigGrayRule rule) {
        List<String> parts = new ArrayList<>();
        if (rule.getPercent() > 0) {
            parts.add(rule.getPercent() + " %");
        }
        if (rule.getInstancesCount() > 0) {
            parts.add("instances " + String.join(",", rule.getInstancesList()));
        }
        if (rule.getLabelsCount() > 0) {
            parts.add("labels " + ConfigText.labels(rule.getLabelsMap()));
        }
        if (rule.getCidrsCount() > 0) {
            parts.add("addresses " + String.join(",", rule.getCidrsList()));
        }
        return String.join(" and ", parts);
    }
}
