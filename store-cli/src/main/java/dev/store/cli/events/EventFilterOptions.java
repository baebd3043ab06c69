package dev.store.cli.events;

import dev.store.api.text.TimeText;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventKind;
import dev.store.cli.command.ListOptions;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options of {@code store events} that select events. */
final class EventFilterOptions {
    /** The kinds that no operator's change has. */
    private static final Set<EventKind> OF_APPLICATIONS =
            EnumSet.of(EventKind.EVENT_KIND_KEY, EventKind.EVENT_KIND_HEALTH, EventKind.EVENT_KIND_LOCK);

    private static final String KINDS = "config, traffic, service, region, access, health, key or lock";

    @Option(
            names = "--since",
            paramLabel = "TIME",
            order = 1,
            description = "Only events since this long ago (90m, 7d), or since a time (2027-01-08T03:00:00Z).")
    String since = "";

    @Option(names = "--until", paramLabel = "TIME", order = 2, description = "Only events before this time.")
    String until = "";

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            order = 3,
            description = "Only these kinds: " + KINDS + ". The last three imply --all.")
    List<String> kinds = new ArrayList<>();

    @Option(
            names = "--name",
            paramLabel = "TEXT",
            order = 4,
            description = "Only events whose name contains this text.")
    String name = "";

    @Option(
            names = "--principal",
            paramLabel = "TEXT",
            order = 5,
            description = "Only events whose principal, author or approver contains this text.")
    String principal = "";

    @Option(
            names = "--all",
            order = 6,
            description =
                    "Also show registrations, health, keys and locks. They are kept with the history, for an hour by default.")
    boolean all;

    @Option(names = "--all-namespaces", order = 7, description = "Show the events of all namespaces.")
    boolean allNamespaces;

    EventFilter toProto() {
        List<EventKind> selected = ListOptions.parse("--kind", kinds).stream()
                .map(EventFilterOptions::kind)
                .toList();
        EventFilter filter = EventFilter.newBuilder()
                .addAllKinds(selected)
                .setRetainedOnly(!all && selected.stream().noneMatch(OF_APPLICATIONS::contains))
                .setNameContains(name)
                .setPrincipalContains(principal)
                .setSinceMs(time("--since", since))
                .setUntilMs(time("--until", until))
                .setAllNamespaces(allNamespaces)
                .build();
        if (filter.getUntilMs() != 0 && filter.getUntilMs() <= filter.getSinceMs()) {
            throw new IllegalArgumentException("--until: " + until + " (expected: later than --since)");
        }
        return filter;
    }

    String noneFound(String namespace) {
        return allNamespaces
                ? "no events"
                : "no events in the namespace " + (namespace.isEmpty() ? "default" : namespace)
                        + "; --all-namespaces searches the others";
    }

    private static EventKind kind(String word) {
        for (EventKind kind : EnumSet.range(EventKind.EVENT_KIND_KEY, EventKind.EVENT_KIND_REGION)) {
            if (EventText.word(kind).equalsIgnoreCase(word)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("--kind: \"" + word + "\" (expected: " + KINDS + ")");
    }

    /** Returns 0 if the option is absent. */
    private static long time(String option, String text) {
        if (text.isEmpty()) {
            return 0;
        }
        Duration ago = TimeText.parse(text);
        try {
            Instant time = ago != null
                    ? Instant.now().minus(ago)
                    : OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
            return Math.max(1, time.toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    option + ": \"" + text
                            + "\" (expected: a duration such as 90m or 7d, or a time with its zone such as 2027-01-08T03:00:00Z)",
                    e);
        }
    }
}
