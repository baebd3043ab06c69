package dev.store.raft.access;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeySelector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The half-open range of names {@code from <= name < to}, compared as unsigned bytes.
 *
 * @param to null for no upper bound
 */
public record NameRange(ByteString from, @Nullable ByteString to) {
    /** All names. */
    public static final NameRange ALL = new NameRange(ByteString.EMPTY, null);

    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    /** The range that holds exactly one name. */
    public static NameRange of(ByteString name) {
        return new NameRange(name, name.concat(ZERO));
    }

    /** The range that holds exactly one name. */
    public static NameRange of(String name) {
        return of(ByteString.copyFromUtf8(name));
    }

    /** The range of all names with a prefix. */
    public static NameRange prefix(ByteString prefix) {
        for (int i = prefix.size() - 1; i >= 0; i--) {
            int last = prefix.byteAt(i) & 0xff;
            if (last != 0xff) {
                return new NameRange(prefix, prefix.substring(0, i).concat(ByteString.copyFrom(new byte[] {
                    (byte) (last + 1)
                })));
            }
        }
        return new NameRange(prefix, null);
    }

    /** The range that a request's selector describes; all names if the selector is not set. */
    public static NameRange of(KeySelector names) {
        return switch (names.getKindCase()) {
            case KEY -> of(names.getKey());
            case PREFIX -> prefix(names.getPrefix());
            case SPAN ->
                new NameRange(
                        names.getSpan().getStart(),
                        names.getSpan().getEnd().isEmpty()
                                ? null
                                : names.getSpan().getEnd());
            case KIND_NOT_SET -> ALL;
        };
    }

    /** The names of all given ranges, as disjoint ranges in ascending order. */
    static List<NameRange> union(List<NameRange> ranges) {
        List<NameRange> merged = new ArrayList<>();
        for (NameRange next : ranges.stream()
                .sorted(Comparator.comparing(NameRange::from, ORDER))
                .toList()) {
            int last = merged.size() - 1;
            if (last < 0 || !merged.get(last).reaches(next.from)) {
                merged.add(next);
            } else if (!merged.get(last).reaches(next.to)) {
                merged.set(last, new NameRange(merged.get(last).from, next.to));
            }
        }
        return merged;
    }

    /** Whether this range contains all names of another range. */
    public boolean contains(NameRange other) {
        return ORDER.compare(from, other.from) <= 0 && reaches(other.to);
    }

    /** Whether this range contains a name. */
    public boolean contains(ByteString name) {
        return ORDER.compare(from, name) <= 0 && (to == null || ORDER.compare(name, to) < 0);
    }

    /** Whether the two ranges have a name in common. */
    public boolean overlaps(NameRange other) {
        return (other.to == null || ORDER.compare(from, other.to) < 0)
                && (to == null || ORDER.compare(other.from, to) < 0);
    }

    private boolean reaches(@Nullable ByteString end) {
        return to == null || (end != null && ORDER.compare(end, to) <= 0);
    }

    /** Whether the union of the other ranges contains this range. */
    boolean isCoveredBy(List<NameRange> others) {
        List<NameRange> ordered = others.stream()
                .sorted(Comparator.comparing(NameRange::from, ORDER))
                .toList();
        ByteString covered = from;
        for (NameRange next : ordered) {
            if (ORDER.compare(next.from, covered) > 0) {
                return false;
            }
            if (next.reaches(to)) {
                return true;
            }
            if (next.to != null && ORDER.compare(next.to, covered) > 0) {
                covered = next.to;
            }
        }
        return false;
    }
}
