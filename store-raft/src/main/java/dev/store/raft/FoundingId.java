package dev.store.raft;

import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the history that a member's data belongs to. A history begins when a cluster is founded or restored. Two
 * histories can have the same cluster name, members, terms and log indexes, but never the same id (ADR 0035).
 *
 * @param origin how the history got its id: {@code new}, {@code upgraded}, or {@code restored} and the backup's log
 *     index; empty if nothing is known
 * @param random 32 hexadecimal digits; empty while only the origin is known
 * @param committed whether the member knows a committed entry of this history. Until then another founder's id may win
 */
public record FoundingId(String origin, String random, boolean committed) {
    /** An empty data directory, or a member of a version that sends no id. */
    public static final FoundingId UNKNOWN = new FoundingId("", "", false);

    /** Data that was written before the cluster had an id. */
    public static final FoundingId UPGRADED = new FoundingId("upgraded", "", true);

    private static final String NEW = "new";
    private static final Pattern TEXT = Pattern.compile("(new|upgraded|restored[0-9]{1,19})(?:-([0-9a-f]{32}))?(\\?)?");

    /** Restored data whose cluster has not had a leader yet. */
    public static FoundingId restored(long index) {
        return new FoundingId("restored" + index, "", false);
    }

    /** The inverse of {@link #toString}; {@link #UNKNOWN} for any other text. */
    public static FoundingId parse(@Nullable String text) {
        Matcher parts = TEXT.matcher(Objects.requireNonNullElse(text, ""));
        return parts.matches()
                ? new FoundingId(parts.group(1), Objects.requireNonNullElse(parts.group(2), ""), parts.group(3) == null)
                : UNKNOWN;
    }

    /** Draws an id for data of this origin. */
    public FoundingId draw() {
        return new FoundingId(
                isKnown() ? origin : NEW, UUID.randomUUID().toString().replace("-", ""), true);
    }

    /** This id, as a member holds it that has not seen it committed. */
    public FoundingId proposed() {
        return new FoundingId(origin, random, false);
    }

    public boolean isKnown() {
        return !origin.isEmpty();
    }

    /** Whether this id is complete and never changes. */
    public boolean isFinal() {
        return committed && !random.isEmpty();
    }

    /** Whether the member's log has only the first entries of a new cluster, and so no data. */
    public boolean isForming() {
        return !committed && origin.equals(NEW);
    }

    /** Whether the member's history exists, so that no other one may be founded beside it. */
    public boolean exists() {
        return isKnown() && !isForming();
    }

    public boolean isRestored() {
        return origin.startsWith("restored");
    }

    /** Whether the member has a restored state, and has not heard from any leader since. */
    public boolean isJustRestored() {
        return isRestored() && random.isEmpty();
    }

    public boolean isUpgraded() {
        return origin.equals(UPGRADED.origin);
    }

    /** Whether two members certainly have different histories. Raft itself chooses between two proposed ids. */
    public boolean differsFrom(FoundingId other) {
        if (!isKnown() || !other.isKnown()) {
            return false;
        }
        boolean comparable = !random.isEmpty() && !other.random.isEmpty() && (committed || other.committed);
        return !origin.equals(other.origin) || (comparable && !random.equals(other.random));
    }

    /** Whether this id lost its cluster's first election to another one, which a leader may therefore put in its place. */
    public boolean yieldsTo(FoundingId other) {
        // The first leader of a restored cluster assigns no id if it runs an older version.
        return !committed && other.committed && (isForming() || origin.equals(other.origin) || other.isUpgraded());
    }

    /** The id for a message. */
    public String describe() {
        return equals(UPGRADED) ? "none, the data is from an older version" : toString();
    }

    @Override
    public String toString() {
        return origin + (random.isEmpty() ? "" : "-" + random) + (committed || !isKnown() ? "" : "?");
    }
}
