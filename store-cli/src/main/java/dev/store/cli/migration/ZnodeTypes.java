package dev.store.cli.migration;

import dev.store.api.text.TimeText;
import dev.store.cli.command.Input;
import dev.store.cli.print.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The container and TTL znodes that the operator has named. ZooKeeper shows both types to clients as persistent. */
final class ZnodeTypes {
    private static final long MAX_TTL_MILLIS = (1L << 40) - 1;

    /** ZooKeeper looks for expired znodes once a minute. The rest allows for different clocks. */
    private static final long GRACE_MILLIS = 300_000;

    private final List<Rule> rules = new ArrayList<>();
    private final Map<Rule, Long> matched = new HashMap<>();
    private final Map<Rule, Long> overdue = new HashMap<>();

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
                count(rule, entry);
                return entry.with(rule.expiry);
            }
        }
        return entry;
    }

    /** Fails if the source would have deleted a znode with this TTL long ago. One that had children may just have lost the last. */
    private void count(Rule rule, Entry entry) {
        matched.merge(rule, 1L, Long::sum);
        EntryMetadata.Znode node = entry.metadata().znode();
        long lateMillis = System.currentTimeMillis() - node.mtime() - rule.expiry.ttlMillis();
        if (rule.expiry.ttlMillis() > 0 && lateMillis > 0) {
            overdue.merge(rule, 1L, Long::sum);
            if (lateMillis > GRACE_MILLIS && node.sequence() == 0) {
                throw new IllegalArgumentException(
                        rule.text + ": matches " + Report.printable(entry.key())
                                + ", which has outlived that TTL in the source, and which Store would delete (expected: only znodes with this TTL)");
            }
        }
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith("*") ? name.regionMatches(0, pattern, 0, pattern.length() - 1) : name.equals(pattern);
    }

    /** A sentence for each rule about its matches in the first scan. */
    Stream<String> notes() {
        return rules.stream().map(this::note);
    }

    private String note(Rule rule) {
        long count = matched.getOrDefault(rule, 0L);
        String text = rule.text + " matches " + (count == 0 ? "no znode" : Text.count(count, "znode", "znodes"));
        return overdue.containsKey(rule)
                ? "Warning: " + text + ", " + overdue.get(rule)
                        + " of them past the TTL. Store deletes those unless they have children."
                : (count == 0 ? "Warning: " : "") + text + ".";
    }
}
