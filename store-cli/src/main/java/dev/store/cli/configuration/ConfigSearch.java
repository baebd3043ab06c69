package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigMatch;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSearchResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config search} command: search the content of the newest versions. */
@Command(
        name = "search",
        header = "Search the content of the newest versions.",
        footer = {
            "",
            "Examples:",
            "  store config search password",
            "  store config search --regex 'timeout: *[0-9]+' --group pay"
        })
final class ConfigSearch extends CallCommand {
    private static final Columns<ConfigMatch> COLUMNS = new Columns<ConfigMatch>()
            .field((json, match) -> ConfigText.key(json, match.getKey()).field("version", match.getVersion()))
            .cell("ENTRY", match -> ConfigText.name(match.getKey()))
            .number("LINE", "line", ConfigMatch::getLine)
            .text("TEXT", "text", ConfigMatch::getText)
            .flexible();

    @Parameters(
            index = "0",
            paramLabel = "PATTERN",
            description = "Text to find, or an RE2 regular expression with --regex.")
    String pattern = "";

    @Option(
            names = {"-e", "--regex"},
            order = 1,
            description = "Treat PATTERN as a regular expression.")
    boolean regex;

    @Option(
            names = {"-i", "--ignore-case"},
            order = 2,
            description = "Ignore case.")
    boolean ignoreCase;

    @Option(names = "--group", paramLabel = "GROUP", order = 3, description = "Search only this group.")
    String group = "";

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigSearch(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigSearchRequest.Builder request = ConfigSearchRequest.newBuilder()
                .setNamespace(namespace())
                .setReadableOnly(true)
                .setRead(read.options())
                .setGroup(group)
                .setPattern(pattern)
                .setRegex(regex)
                .setIgnoreCase(ignoreCase);
        Listing<ConfigMatch> matches = listing("matches", COLUMNS);
        boolean more = true;
        while (more) {
            ConfigSearchResponse page = client.unary(ConfigGrpc.getSearchMethod(), request.build());
            matches.add(page.getMatchesList());
            request.setAfter(page.getLast()).setAfterLine(page.getLastLine());
            more = page.getMore();
        }
        int code = matches.print("nothing found");
        return matches.isEmpty() ? ExitCode.NO : code;
    }
}
