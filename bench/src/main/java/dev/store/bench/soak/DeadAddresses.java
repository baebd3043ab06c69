package dev.store.bench.soak;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Gives each crashed replica an address, and counts those that callers receive after the replica's TTL. */
final class DeadAddresses {
    /** The TTL, and time for the expiry to reach all members. */
    static final Duration ALLOWED = StoreActivities.TTL.plusSeconds(2);

    private static final Pattern REPLICA = Pattern.compile("\\b127\\.[1-9]\\d*\\.\\d+\\.\\d+");

    /** The crash times of the replicas that callers may still receive. Only the crash loop's thread uses it. */
    private final Map<String, Long> crashNanos = new HashMap<>();

    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    /** Returns a loopback address outside 127.0.0.0/16, where the healthy instances are. */
    static String address(long replica) {
        return "127." + (1 + (replica >> 16)) + "." + ((replica >> 8) & 255) + "." + (replica & 255);
    }

    void crashed(long replica, long nowNanos) {
        crashNanos.put(address(replica), nowNanos);
    }

    /** Counts the dead addresses in the response to a request that was sent at {@code sentNanos}. */
    void count(String caller, long sentNanos, String response) {
        crashNanos.values().removeIf(crash -> sentNanos - crash > ALLOWED.toNanos());
        long dead = REPLICA.matcher(response)
                .results()
                .map(MatchResult::group)
                .distinct()
                .filter(address -> !crashNanos.containsKey(address))
                .count();
        counts.merge(caller, dead, Long::sum);
    }

    /** Returns the count of each caller since the start. */
    Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }
}
