package dev.store.cli.migration;

import dev.store.api.text.TimeText;
import dev.store.cli.command.Input;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The container and TTL znodes that the operator has named. ZooKeeper shows both types to clients as persistent. */
final class ZnodeTypes {
    private static final long MAX_TTL_MILLIS = (1L << 40) - 1;

    private final List<Rule> rules = new ArrayList<>();
    private final Set<Rule> matched = new HashSet<>();

    /** @param names the pattern of each name in a path */
    private record Rule(String text, List<String> names, Expiry expiry) {}

    ZnodeTypes(List<String> ttls, List<String> containers) {
        for (String text : ttls) {
            int equals = text.lastIndexOf('=');
            Duration ttl = equals < 0 ? null : TimeText.parse(text.substring(equals + 1));
            if (ttl == null
                    || ttl.compareTo(Duration.ofMillis(1)) < 0
                    || ttl.compareTo(Duration.ofMillis(MAX_TTL_MILLIS)) > 0) {
                throw new IllegalArgumentException(
                        "--ttl: invalid (expected: PATH=DURATION of 1ms to 12725d, such as '/tokens/*=60s')");
            }
            add("--ttl", text.substring(0, equals), ttl.toMillis());
        }
        containers.forEach(path -> add("--container", path, 0));
    }

    private void add(String flag, String path, long ttlMillis) {
        List<String> names = List.of(path.split("/", -1));
        if (!path.startsWith("/") || !names.stream().skip(1).allMatch(name -> name.matches("[^*]+|[^*]*\\*"))) {
            throw new IllegalArgumentException(
                    flag + ": invalid path (expected: one such as /locks/*, with * only at the end of a name)");
        }
        rules.add(new Rule(flag + " " + Report.printable(Input.bytes(path)), names, Expiry.ofZnode(ttlMillis)));
    }

    /** Gives an entry the type of the first rule that matches it. The root is always persistent. */
    Entry apply(Entry entry) {
        if (rules.isEmpty() || entry.key().size() == 1) {
            return entry;
        }
        String[] names = entry.key().toStringUtf8().split("/", -1);
        for (Rule rule : rules) {
            if (rule.names.size() == names.length
                    && IntStream.range(0, names.length).allMatch(i -> matches(rule.names.get(i), names[i]))) {
                matched.add(rule);
                return entry.with(rule.expiry);
            }
        }
        return entry;
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith("*") ? name.regionMatches(0, pattern, 0, pattern.length() - 1) : name.equals(pattern);
    }

    /** A warning for each rule that has matched nothing. */
    Stream<String> warnings() {
        return rules.stream()
                .filter(rule -> !matched.contains(rule))
                .map(rule -> "Warning: " + rule.text + " matches no znode.");
    }
}
