package dev.store.cli.configuration;

import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigSource;
import dev.store.cli.layouts.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that limit {@code apply}, {@code compare} and {@code promote} to some entries, and that name secrets. */
final class ConfigSelection {
    @Option(names = "--group", paramLabel = "GROUP", order = 1, description = "Only this group; may be repeated.")
    List<String> groups = new ArrayList<>();

    @Option(names = "--entry", paramLabel = "GROUP/NAME", order = 2, description = "Only this entry; may be repeated.")
    List<String> entries = new ArrayList<>();

    @Option(
            names = "--secret",
            paramLabel = "GROUP/NAME",
            order = 3,
            description = "Include this secret; may be repeated. Its content is never printed.")
    List<String> secrets = new ArrayList<>();

    /** Whether an entry or a schema is selected. */
    boolean includes(String name) {
        return isEverything()
                || groups.contains(PlanSource.group(name))
                || entries.contains(name)
                || secrets.contains(name);
    }

    /** Returns the groups that must be read, or an empty set for all. */
    Set<String> groupsToRead() {
        Set<String> all = new TreeSet<>(groups);
        named().forEach(name -> all.add(ConfigText.key(name).getGroup()));
        for (String group : all) {
            if (!Placement.isName(group)) {
                throw new IllegalArgumentException("group: \"" + group + "\" (expected: " + Placement.NAME_RULE + ")");
            }
        }
        return isEverything() ? Set.of() : all;
    }

    /** Returns the selected part of a set as the source of a plan, and removes the rest from the set. */
    ConfigSource.Builder source(ConfigSet set) {
        var _ = groupsToRead();
        return set.retain(this::includes)
                .toSource()
                .addAllSelectedGroups(groups)
                .addAllSelectedEntries(entries.stream().map(ConfigText::key).toList())
                .addAllNamedSecrets(secrets.stream().map(ConfigText::key).toList());
    }

    private List<String> named() {
        return Stream.concat(entries.stream(), secrets.stream()).toList();
    }

    private boolean isEverything() {
        return groups.isEmpty() && entries.isEmpty();
    }
}
