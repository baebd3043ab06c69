package dev.store.compat.differential.consul;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A seeded random sequence of requests about a few keys and sessions. It compares each response, and the keys after each write. */
final class RandomKeyRequests {
    static final List<String> KEYS = List.of("~a", "~ab", "~a/", "~a/x", "~a/y/z", "~b", "~b/x");
    private static final List<String> PREFIXES = List.of("~", "~a", "~a/", "~a/y", "~b/", "~c");
    private static final List<String> VERBS =
            List.of(("set set set cas lock lock unlock get get-tree get-tree check-index "
                            + "check-session check-not-exists delete delete-cas delete-tree")
                    .split(" "));

    private final KeyMirror mirror;
    private final Random random;
    private final List<String> sessions = new ArrayList<>();
    private int longDelays;

    RandomKeyRequests(KeyMirror mirror, long seed) {
        this.mirror = mirror;
        this.random = new Random(seed);
    }

    /** Stops at the first difference, after which the servers' states differ. */
    void run(int steps) {
        createSession();
        createSession();
        for (int step = 0; step < steps && step(); step++) {
            if (random.nextInt(15) == 0) {
                createSession();
            }
        }
    }

    private boolean step() {
        int kind = random.nextInt(20);
        if (kind < 3) {
            return mirror.get(read());
        }
        if (kind < 10) {
            String key = pick(KEYS);
            return write("PUT", "kv/" + key + "?" + pick(List.of("", "", "flags=7&")) + condition(key), value());
        }
        if (kind < 12) {
            String key = pick(KEYS);
            return write(
                    "DELETE", "kv/" + pick(List.of(key, key + "?cas=" + index(key), pick(PREFIXES) + "?recurse")), "");
        }
        if (kind == 12) {
            return write("PUT", "session/" + pick(List.of("destroy/", "destroy/", "renew/")) + session(), "");
        }
        String ops = IntStream.rangeClosed(0, random.nextInt(4))
                .mapToObj(i -> operation())
                .collect(Collectors.joining(",", "[", "]"));
        return write("PUT", "txn", ops);
    }

    private boolean write(String method, String path, String body) {
        return mirror.same(method, path, body) && mirror.sameKeys(method + " " + path + " " + body);
    }

    /** A lock delay is either none or longer than the sequence, so that no result depends on timing. */
    private void createSession() {
        boolean delays = random.nextInt(3) == 0 && longDelays++ < 2;
        sessions.add(mirror.session("{'LockDelay':'" + (delays ? "60s" : "0s") + "','Behavior':'"
                + pick(List.of("release", "delete")) + "'}"));
    }

    private String read() {
        return pick(List.of(
                "kv/" + pick(KEYS) + pick(List.of("", "?raw", "?consistent")),
                "kv/" + pick(PREFIXES)
                        + pick(List.of("?recurse", "?recurse&raw", "?keys", "?keys&separator=/", "?keys&separator=y/")),
                "session/info/" + session()));
    }

    private String condition(String key) {
        return pick(List.of(
                "", "", "cas=" + index(key), "acquire=" + session(), "acquire=" + session(), "release=" + session()));
    }

    private String operation() {
        String verb = pick(VERBS);
        String key = pick(verb.endsWith("tree") ? PREFIXES : KEYS);
        return "{'KV':{'Verb':'" + verb + "','Key':'" + key + "','Value':'" + pick(List.of("", "MQ==", "Mg=="))
                + "','Flags':" + pick(List.of(0, 0, 7)) + ",'Index':" + index(key) + ",'Session':'"
                + (random.nextInt(8) == 0 ? "" : session()) + "'}}";
    }

    private String index(String key) {
        return pick(List.of("0", "@I(" + key + ")", "@I(" + key + ")", "@O(" + key + ")"));
    }

    private String session() {
        return pick(sessions.subList(Math.max(0, sessions.size() - 3), sessions.size()));
    }

    private String value() {
        return pick(List.of("", "1", "1", "2"));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
