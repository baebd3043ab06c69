package dev.store.cli.configuration;

import dev.store.api.v1.ConfigEntry;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store config promote} command: make one namespace match another. */
@Command(
        name = "promote",
        header = "Copy the entries and schemas of one namespace to another.",
        description = {
            "The command validates everything and shows the plan before it writes. It never replaces a change made"
                    + " since the plan.",
            "A secret is copied or replaced only if --secret names it, and it arrives as a secret."
        },
        footer = {
            "",
            "Examples:",
            "  store config promote staging production --group pay",
            "  store config promote test:shop live:shop --secret pay/api-key --yes"
        })
final class ConfigPromote extends PlanCommand {
    /** Matches a comment that {@code apply} or an earlier promotion has written, alone or after the user's own. */
    private static final Pattern COMMIT =
            Pattern.compile("(?s)(?:^| \\()(?:promoted from \\S+, )?(git [^\\s(),]{1,128}(?:, dirty)?)\\)?\\z");

    @Parameters(index = "0", paramLabel = "SOURCE", description = "NAMESPACE or CONTEXT:NAMESPACE to copy from.")
    String from = "";

    @Parameters(index = "1", paramLabel = "TARGET", description = "NAMESPACE or CONTEXT:NAMESPACE to change.")
    String to = "";

    ConfigPromote(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) {
        try (ConfigNamespace source = ConfigNamespace.open(this, client, from);
                ConfigNamespace target = ConfigNamespace.open(this, client, to)) {
            List<ConfigEntry> versions = new ArrayList<>();
            ConfigSet set = source.read(selection.groupsToRead(), true, versions::add);
            selection.secrets.forEach(secret -> source.reveal(set, secret));
            String origin = "promoted from " + from + commit(versions);
            return run(new Source(set, from, origin, Set.of(), Map.of(), List.of()), target);
        }
    }

    /** Returns ", git COMMIT" if the newest of the promoted versions records a commit, and otherwise an empty string. */
    private String commit(List<ConfigEntry> versions) {
        return versions.stream()
                .filter(version -> {
                    String name = ConfigText.name(version.getKey());
                    return selection.includes(name) && (!version.getSecret() || selection.secrets.contains(name));
                })
                .max(Comparator.comparingLong(ConfigEntry::getRevision))
                .map(newest -> COMMIT.matcher(newest.getComment()))
                .filter(Matcher::find)
                .map(found -> ", " + found.group(1))
                .orElse("");
    }
}
