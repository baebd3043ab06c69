package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The counts of one comparison of source and target, with the first keys of each finding. */
final class Tally {
    private static final int EXAMPLES = 20;

    /** A difference, or a reason not to copy an entry. */
    enum Finding {
        MISSING("missing in Store"),
        DIFFERENT("different in Store"),
        EXTRA("only in Store"),
        SEQUENCE("with a lower sequence counter in Store"),
        EPHEMERAL("ephemeral, not copied"),
        OMITTED("cannot be copied");

        final String label;

        Finding(String label) {
            this.label = label;
        }
    }

    /** The entries of the source that can be copied. */
    long entries;

    long bytes;
    private final Map<Finding, Long> counts = new EnumMap<>(Finding.class);
    private final Map<Finding, List<String>> examples = new EnumMap<>(Finding.class);

    void add(Finding finding, ByteString key, String reason) {
        if (counts.merge(finding, 1L, Long::sum) <= EXAMPLES) {
            examples.computeIfAbsent(finding, first -> new ArrayList<>())
                    .add(Report.printable(key) + (reason.isEmpty() ? "" : ": " + reason));
        }
    }

    long count(Finding finding) {
        return counts.getOrDefault(finding, 0L);
    }

    List<String> examples(Finding finding) {
        return examples.getOrDefault(finding, List.of());
    }

    long differences() {
        return count(Finding.MISSING) + count(Finding.DIFFERENT) + count(Finding.EXTRA) + count(Finding.SEQUENCE);
    }
}
