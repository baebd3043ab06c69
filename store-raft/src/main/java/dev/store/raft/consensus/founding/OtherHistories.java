package dev.store.raft.consensus.founding;

import dev.store.raft.FoundingId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers and logs the members of other histories that this member has met recently. */
final class OtherHistories {
    private static final Logger LOG = LoggerFactory.getLogger(OtherHistories.class);

    /** Each member calls the voters every three seconds. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_MEMBERS = 32;
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

    private static final String ADVICE =
            "the cluster was founded twice, and the two histories exchange no data. Keep all data"
                    + " directories, and back up each side with `store snapshot save FILE --stale`, or with `--from-data DIR` on a"
                    + " stopped member, which needs no login (\"Two histories\" in docs/operations/cluster.md)";

    /** By member name. Guarded by this. */
    private final Map<String, Meeting> meetings = new TreeMap<>();

    private record Meeting(String problem, long atNanos) {}

    synchronized void met(String member, FoundingId theirs, FoundingId ours) {
        expire();
        String name = NAME.matcher(member).matches() ? member : "?";
        if (meetings.size() == MAX_MEMBERS && !meetings.containsKey(name)) {
            return;
        }
        String problem = "member \"" + name + "\" belongs to another history of this cluster (its founding id: "
                + theirs.describe() + "; this member's: " + ours.describe() + ")";
        if (meetings.put(name, new Meeting(problem, System.nanoTime())) == null) {
            LOG.error("{}: {}", problem, ADVICE);
        }
    }

    synchronized List<String> problems() {
        expire();
        return meetings.isEmpty()
                ? List.of()
                : List.of(meetings.values().stream()
                        .map(Meeting::problem)
                        .collect(Collectors.joining(", ", "", ": " + ADVICE)));
    }

    private void expire() {
        meetings.values().removeIf(meeting -> System.nanoTime() - meeting.atNanos > EXPIRY_NANOS);
    }
}
