package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that subscribers of a configuration entry get every version in order, without duplicates or gaps, and with the
 * content that was published.
 *
 * <p>All operations have the entry as their key. The argument of {@code publish} is the content, and that of
 * {@code roll-back} is a version. Both have the field {@code version} on success.
 *
 * <p>{@code subscription} returns the [kind, version, content] updates in the order in which they arrived. The kind is
 * {@code PRESENT} for the first update and after a reconnect that could not resume, {@code NEXT} for the next version,
 * and {@code GAP} if the versions in between are no longer retained.
 */
public final class VersionsChecker {
    /** Store retains 100 versions. This leaves a margin for versions that were published concurrently. */
    private static final long SURELY_KEPT = 80;

    /** Checks the publications and subscriptions in a history. */
    public Verdict check(List<Operation> calls) {
        List<String> problems = new ArrayList<>();
        Map<String, Map<Long, String>> contents = new HashMap<>();
        Map<String, Long> newest = new HashMap<>();
        published(calls, contents, newest, problems);
        for (Operation call : calls) {
            if (call.f().equals("subscription")) {
                subscribed(call, contents, newest, problems);
            }
        }
        return Verdict.of("versions", problems);
    }

    private static void published(
            List<Operation> calls,
            Map<String, Map<Long, String>> contents,
            Map<String, Long> newest,
            List<String> problems) {
        for (Operation call : calls) {
            boolean publishes = call.f().equals("publish");
            if ((publishes || call.f().equals("roll-back")) && call.outcome() == OpType.OK) {
                long version = call.number("version");
                newest.merge(call.key(), version, Math::max);
                if (publishes) {
                    String other = contents.computeIfAbsent(call.key(), key -> new HashMap<>())
                            .putIfAbsent(version, String.valueOf(call.argument()));
                    if (other != null) {
                        problems.add("two publications got the same version; the other one had " + other + ": " + call);
                    }
                }
            }
        }
    }

    private static void subscribed(
            Operation subscription,
            Map<String, Map<Long, String>> contents,
            Map<String, Long> newest,
            List<String> problems) {
        String entry = subscription.key();
        Map<Long, String> known = contents.getOrDefault(entry, Map.of());
        long last = 0;
        for (Object item : HistoryValues.list(subscription.result())) {
            List<?> parts = HistoryValues.list(item);
            String kind = String.valueOf(parts.get(0));
            long version = HistoryValues.number(parts.get(1));
            String content = String.valueOf(parts.get(2));
            if (version <= last) {
                problems.add(entry + ": version " + version + " after version " + last);
            } else if (kind.equals("NEXT") && last > 0 && version != last + 1) {
                problems.add(entry + ": version " + version + " arrived as the next version after " + last);
            }
            if (kind.equals("GAP") && version - last < SURELY_KEPT) {
                problems.add(entry + ": version " + version + " arrived after " + last
                        + " as a gap, although the versions in between were still retained");
            }
            if (!known.getOrDefault(version, content).equals(content)) {
                problems.add(entry + ": version " + version + " arrived with " + content + " (expected: "
                        + known.get(version) + ")");
            }
            last = Math.max(last, version);
        }
        if (last < newest.getOrDefault(entry, 0L)) {
            problems.add(
                    entry + ": a subscriber stopped at version " + last + " (expected: " + newest.get(entry) + ")");
        }
    }
}
