package dev.store.cli.configuration;

import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Origin;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config history} command: list the versions of an entry, newest first. */
@Command(name = "history", header = "List the versions of an entry, newest first.")
public final class ConfigHistory extends CallCommand {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            order = 1,
            description = "Maximum number of versions, 1 to 1000. Default: 100.")
    int limit;

    @Option(
            names = "--before",
            paramLabel = "VERSION",
            order = 2,
            description = "List only versions older than this one.")
    String before = "0";

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigHistory(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigHistoryResponse response = client.unary(
                ConfigGrpc.getHistoryMethod(),
                ConfigHistoryRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRead(read.options())
                        .setKey(ConfigText.key(entry))
                        .setLimit(limit)
                        .setBeforeVersion(ShortNumbers.version(client, namespace(), entry, before))
                        .build());
        Listing<ConfigEntry> versions = listing("versions", columns(response.getNewestVersion()));
        versions.add(response.getVersionsList());
        return versions.print(
                "no versions",
                document -> document.field("newest_version", response.getNewestVersion())
                        .field("more", response.getMore()));
    }

    /** Returns the columns of a version list, which mark the newest version with an asterisk. */
    public static Columns<ConfigEntry> columns(long newest) {
        return new Columns<ConfigEntry>()
                .field(ConfigText::fields)
                .field(ConfigHistory::steps)
                .cell("VERSION", version -> version.getVersion() + (version.getVersion() == newest ? " *" : ""))
                .cell("WHEN", version -> Text.time(version.getPublishedAtMs()))
                .cell("WHO", ConfigText::authorAndPrincipal)
                .cell("FROM", version -> ConfigText.origin(version).from())
                .cell("HOW", ConfigText::cause)
                .cell("SIZE", ConfigText::size)
                .rightAligned()
                .cell("WHY", ConfigHistory::reasons)
                .flexible();
    }

    private static String reasons(ConfigEntry version) {
        StringBuilder text = new StringBuilder(version.getComment());
        if (version.hasReview()) {
            text.append(text.isEmpty() ? "" : "; ").append(RequestText.review(version.getReview()));
        }
        for (ConfigCanaryStep step : version.getCanaryStepsList()) {
            String who = RequestText.person(principal(step), step.getPrincipalName());
            text.append(text.isEmpty() ? "" : "; ")
                    .append(action(step).replace('_', ' '))
                    .append(" by ")
                    .append(step.getAuthor().isEmpty() ? who : step.getAuthor() + " (" + who + ")")
                    .append(step.getComment().isEmpty() ? "" : ": " + step.getComment())
                    .append(step.hasReview() ? " (" + RequestText.review(step.getReview()) + ")" : "");
        }
        return text.toString();
    }

    private static void steps(Json json, ConfigEntry version) {
        json.array("canary_steps");
        for (ConfigCanaryStep step : version.getCanaryStepsList()) {
            json.object()
                    .field("action", action(step))
                    .field("principal", principal(step))
                    .field("author", step.getAuthor())
                    .field("comment", step.getComment())
                    .field("at_ms", step.getAtMs());
            RequestText.review(json, step.getReview()).endObject();
        }
        json.endArray();
    }

    private static String action(ConfigCanaryStep step) {
        return step.getAction().name().replace("ACTION_", "").toLowerCase(Locale.ROOT);
    }

    private static String principal(ConfigCanaryStep step) {
        return Origin.of(step.getPrincipal(), "", "").principal();
    }
}
