package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * Where imports have interrupted the history. The marks are replicated state, in one row of bounded size. Both lists are in the order of
 * their revisions.
 */
public record ImportMarks(List<Jump> jumps, List<Prefix> prefixes) {
    public static final ImportMarks NONE = new ImportMarks(List.of(), List.of());

    private static final int MAX_MARKS = 256;
    private static final int MAX_PREFIX_BYTES = 256;

    /** A revision, and the number of revisions that were skipped before it. */
    public record Jump(long revision, long skipped) {}

    /** The last import that has changed a key under a scoped prefix. */
    public record Prefix(long revision, ByteString scoped) {}

    public ImportMarks {
        jumps = List.copyOf(jumps);
        prefixes = List.copyOf(prefixes);
    }

    /** Adds a jump. If there are too many, the oldest counts as part of the next, which can only keep more history. */
    public ImportMarks withJump(long revision, long skipped) {
        List<Jump> next = new ArrayList<>(jumps);
        next.add(new Jump(revision, skipped));
        if (next.size() > MAX_MARKS) {
            Jump oldest = next.remove(0);
            next.set(0, new Jump(next.get(0).revision, next.get(0).skipped + oldest.skipped));
        }
        return new ImportMarks(next, prefixes);
    }

    /** Adds an import under a prefix. If there are too many prefixes, the oldest is dropped. */
    public ImportMarks withPrefix(long revision, ByteString scoped) {
        ByteString kept = scoped.substring(0, Math.min(scoped.size(), MAX_PREFIX_BYTES));
        List<Prefix> next = new ArrayList<>(prefixes);
        next.removeIf(earlier -> earlier.scoped.startsWith(kept));
        next.add(new Prefix(revision, kept));
        return new ImportMarks(jumps, next.subList(Math.max(0, next.size() - MAX_MARKS), next.size()));
    }

    /** Counts back from the current revision, without the skipped ones. */
    public long revisionBefore(long current, long count) {
        long revision = current - count;
        for (int i = jumps.size() - 1; i >= 0 && jumps.get(i).revision > revision; i--) {
            revision -= jumps.get(i).skipped;
        }
        return revision;
    }

    /** The revision of the last import into a range, or 0. An earlier one may be a revision of the source, whose history is missing. */
    public long historyStart(KeyRange range) {
        return prefixes.stream()
                .filter(prefix -> KeyRange.prefix(prefix.scoped).overlaps(range))
                .mapToLong(Prefix::revision)
                .max()
                .orElse(0);
    }
}
