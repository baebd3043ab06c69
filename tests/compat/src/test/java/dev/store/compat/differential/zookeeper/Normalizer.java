package dev.store.compat.differential.zookeeper;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.zookeeper.data.Stat;

/**
 * Replaces the zxids, times and session ids of one server by names that are equal on two servers which behave alike.
 *
 * <ul>
 *   <li>A zxid is named after the step in which it first appears. If a higher one is already known, the name also has the next higher
 *       one. So two servers get equal names only if their zxids have the same order and the same equalities.
 *   <li>A time is {@code ok} if it is within the run, and all Stats have the same time for its zxid.
 *   <li>A session id is the session's name.
 * </ul>
 */
final class Normalizer {
    /** How far a server's clock may seem to be from the test's. Both use this machine's clock, which may be adjusted. */
    static final long CLOCK_TOLERANCE_MILLIS = 1_000;

    private final long startMillis = System.currentTimeMillis();
    private final NavigableMap<Long, String> zxids = new TreeMap<>();
    private final Map<Long, Long> times = new HashMap<>();
    private final Map<Long, String> sessions = new HashMap<>(Map.of(0L, "0"));
    private int step;
    private int namedInStep;

    void nextStep() {
        step++;
        namedInStep = 0;
    }

    void nameSession(long id, String name) {
        sessions.putIfAbsent(id, name);
    }

    String session(long id) {
        return sessions.getOrDefault(id, "unknown session " + id);
    }

    String zxid(long zxid) {
        if (zxid <= 0) {
            return Long.toString(zxid);
        }
        String name = zxids.get(zxid);
        if (name != null) {
            return name;
        }
        name = "z" + step + "." + namedInStep++;
        zxids.put(zxid, name);
        Map.Entry<Long, String> higher = zxids.higherEntry(zxid);
        return higher == null ? name : name + "<" + higher.getValue();
    }

    String stat(Stat stat) {
        return "{czxid=%s mzxid=%s pzxid=%s ctime=%s mtime=%s version=%d cversion=%d aversion=%d owner=%s length=%d children=%d}"
                .formatted(
                        zxid(stat.getCzxid()),
                        zxid(stat.getMzxid()),
                        zxid(stat.getPzxid()),
                        time(stat.getCzxid(), stat.getCtime()),
                        time(stat.getMzxid(), stat.getMtime()),
                        stat.getVersion(),
                        stat.getCversion(),
                        stat.getAversion(),
                        session(stat.getEphemeralOwner()),
                        stat.getDataLength(),
                        stat.getNumChildren());
    }

    private String time(long zxid, long millis) {
        if (millis == 0) {
            return "0";
        }
        long first = times.computeIfAbsent(zxid, key -> millis);
        if (first != millis) {
            return millis + ", but " + first + " before";
        }
        boolean plausible = millis >= startMillis - CLOCK_TOLERANCE_MILLIS
                && millis <= System.currentTimeMillis() + CLOCK_TOLERANCE_MILLIS;
        return plausible ? "ok" : Long.toString(millis);
    }
}
