package dev.store.server.mesh.policy;

import org.jspecify.annotations.Nullable;

/**
 * The change that a rewrite or a redirect makes to the path of a request.
 *
 * @param prefix the prefix that is replaced; empty if the whole path is replaced
 * @param replacement empty if the path is not changed
 */
public record PathChange(String prefix, String replacement) {
    static final PathChange NONE = new PathChange("", "");

    static PathChange whole(String replacement) {
        return new PathChange("", replacement);
    }

    /** Whether the path stays as it is. */
    public boolean isNone() {
        return replacement.isEmpty();
    }

    /** The new path, for a path that starts with the prefix. */
    public String apply(String path) {
        if (isNone()) {
            return path;
        }
        return prefix.isEmpty() ? replacement : replacement + path.substring(prefix.length());
    }

    /** This change followed by another, for paths to which both apply. */
    PathChange then(PathChange next) {
        if (isNone() || next.isNone()) {
            return isNone() ? next : this;
        }
        if (next.prefix.isEmpty()) {
            return next;
        }
        return replacement.startsWith(next.prefix)
                ? new PathChange(prefix, next.apply(replacement))
                : new PathChange(prefix + next.prefix.substring(replacement.length()), next.replacement);
    }

    /** Whether {@link #before} can translate a condition. It cannot if a regular expression looks into the replaced prefix. */
    boolean canTranslate(PathCondition after) {
        return prefix.isEmpty()
                || after.kind() != PathCondition.Kind.REGEX
                || after.literal().startsWith(replacement)
                || !replacement.startsWith(after.literal());
    }

    /** The condition on the original path under which the changed path meets a condition; null if it never does. */
    @Nullable
    PathCondition before(PathCondition after) {
        if (isNone()) {
            return after;
        }
        if (prefix.isEmpty()) {
            return after.test(replacement) ? PathCondition.ANY : null;
        }
        if (after.kind() == PathCondition.Kind.PREFIX && replacement.startsWith(after.value())) {
            return PathCondition.ANY;
        }
        if (!after.literal().startsWith(replacement)) {
            return null;
        }
        boolean regex = after.kind() == PathCondition.Kind.REGEX;
        String rest = after.value()
                .substring(replacement.length() + (regex && after.value().startsWith("^") ? 1 : 0));
        return new PathCondition(after.kind(), (regex ? com.google.re2j.Pattern.quote(prefix) : prefix) + rest);
    }
}
