package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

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
        OMITTED("cannot be copied"),
        LOST_LEASE("on a lease that cannot be copied"),
        LOCKED("locked by a session, copied without the lock"),
        CHANGED("changed in Store by another client, and kept"),
        LOCAL("created in Store by another client, and kept");

        final String label;

        Finding(String label) {
            this.label = label;
        }
    }

    /** The entries of the source that can be copied. */
    long entries;

    long bytes;

    /** The entries that are only in Store, and that a run that follows has not deleted. */
    long deferred;

    /** The same counts for the nodes, services and checks of Consul's catalog; null if it is not compared. */
    @Nullable
    Tally catalog;

    private final Map<Finding, Long> counts = new EnumMap<>(Finding.class);
    private final Map<Finding, List<String>> examples = new EnumMap<>(Finding.class);

    /** Counts keys that only Store has, or had until this run deleted them. */
    void addDeleted(List<ByteString> keys) {
        keys.forEach(key -> add(Finding.EXTRA, key, ""));
    }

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

    /** Sums a count over the entries and the catalog. */
    long withCatalog(ToLongFunction<Tally> count) {
        return count.applyAsLong(this) + (catalog == null ? 0 : count.applyAsLong(catalog));
    }

    long differences() {
        return count(Finding.MISSING) + count(Finding.DIFFERENT) + count(Finding.EXTRA) + count(Finding.SEQUENCE);
    }

    /** The entries that differ because other clients have written them in Store. */
    long kept() {
        return count(Finding.CHANGED) + count(Finding.LOCAL);
    }
}
