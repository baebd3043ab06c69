package dev.store.cli.migration;

import dev.store.api.v1.ConfigEntry;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state of a Nacos entry from which a version in Store was copied. It is the comment of that version, and so is written
 * atomically with it. Any other client's write replaces it, so this migration needs no {@link Checkpoint}. Nacos 1 and 2 report
 * the time of the last change as the creation time too, so only the id tells an entry from its successor.
 *
 * @param id the row in Nacos' database; an entry that is created again gets another one
 */
record NacosStamp(String address, String namespace, long id, long modifiedMillis) {
    /** The author of all versions and deletions that the migration writes. */
    static final String AUTHOR = "store migrate";

    private static final Pattern COPY = Pattern.compile(
            "copied from Nacos at (\\S+), namespace (\\S+), id (-?\\d{1,19}), modified at (-?\\d{1,19})");
    private static final Pattern DELETION =
            Pattern.compile("deleted in Nacos; the copy has had up to (\\d{1,18}) entries(.*)", Pattern.DOTALL);

    /** Returns null unless the version is a copy. */
    static @Nullable NacosStamp of(ConfigEntry version) {
        Matcher copy = COPY.matcher(version.getComment());
        try {
            return version.getAuthor().equals(AUTHOR) && !version.getDeleted() && copy.matches()
                    ? new NacosStamp(
                            copy.group(1), copy.group(2), Long.parseLong(copy.group(3)), Long.parseLong(copy.group(4)))
                    : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    String comment() {
        return "copied from Nacos at " + address + ", namespace " + namespace + ", id " + id + ", modified at "
                + modifiedMillis;
    }

    /** @param peak the largest size of the copy under this prefix since the operator last allowed deletions */
    static String deletionComment(long peak, String prefix) {
        return "deleted in Nacos; the copy has had up to " + peak + " entries" + scope(prefix);
    }

    /** Whether a version is a deletion that the migration has copied. */
    static boolean isDeletion(ConfigEntry version) {
        return version.getDeleted()
                && version.getAuthor().equals(AUTHOR)
                && DELETION.matcher(version.getComment()).matches();
    }

    /** Returns the peak that a deletion has recorded for a prefix, or 0. */
    static long peak(ConfigEntry version, String prefix) {
        Matcher deletion = DELETION.matcher(version.getComment());
        return isDeletion(version) && deletion.matches() && deletion.group(2).equals(scope(prefix))
                ? Long.parseLong(deletion.group(1))
                : 0;
    }

    private static String scope(String prefix) {
        return prefix.isEmpty() ? "" : " under " + prefix;
    }

    /** Whether this is the same row as an earlier one, unchanged or changed since. */
    boolean continues(NacosStamp earlier) {
        return namespace.equals(earlier.namespace) && id == earlier.id && modifiedMillis >= earlier.modifiedMillis;
    }

    /** Whether this shows that the source is the cluster of an earlier stamp. Two clusters can have the same ids. */
    boolean identifies(NacosStamp earlier) {
        return continues(earlier) && (address.equals(earlier.address) || modifiedMillis == earlier.modifiedMillis);
    }
}
