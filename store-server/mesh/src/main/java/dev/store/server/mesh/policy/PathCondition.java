package dev.store.server.mesh.policy;

import dev.store.api.text.RegexText;
import dev.store.api.traffic.RequestPaths;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficValueMatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A condition on the normalized path of a request. */
public record PathCondition(Kind kind, String value) {
    /** Holds for every path. */
    public static final PathCondition ANY = new PathCondition(Kind.PREFIX, "/");

    private static final Pattern LITERAL_PREFIX = Pattern.compile("\\^?(/[A-Za-z0-9/_-]*)?\\.\\*\\$?");

    /** The kinds of conditions, from the most specific to the least specific. */
    public enum Kind {
        EXACT,
        REGEX,
        PREFIX
    }

    /** The conditions of which a path must meet one to meet the match. */
    static List<PathCondition> of(TrafficMatch match) {
        if (!match.getPathRegex().isEmpty()) {
            Matcher prefix = LITERAL_PREFIX.matcher(match.getPathRegex());
            return List.of(
                    prefix.matches() && !match.getPathRegex().contains("//")
                            ? prefix(Objects.requireNonNullElse(prefix.group(1), "/"))
                            : new PathCondition(Kind.REGEX, match.getPathRegex()));
        }
        if (!match.getPath().isEmpty()) {
            return RequestPaths.spellings(match.getPath(), false).stream()
                    .map(PathCondition::exact)
                    .toList();
        }
        return match.getPathPrefix().isEmpty()
                ? List.of(ANY)
                : RequestPaths.spellings(match.getPathPrefix(), true).stream()
                        .map(PathCondition::prefix)
                        .toList();
    }

    static PathCondition exact(String path) {
        return new PathCondition(Kind.EXACT, path);
    }

    static PathCondition prefix(String prefix) {
        return new PathCondition(Kind.PREFIX, prefix);
    }

    /** Whether a normalized path can meet the condition. A derived prefix such as {@code /./} cannot. */
    boolean isSatisfiable() {
        return kind == Kind.REGEX
                || RequestPaths.spellings(value, kind == Kind.PREFIX).contains(value);
    }

    boolean test(String path) {
        return switch (kind) {
            case EXACT -> value.equals(path);
            case PREFIX -> path.startsWith(value);
            case REGEX -> path.startsWith(literal()) && RegexText.matches(RegexText.compileBriefly(value), path);
        };
    }

    /** A prefix that every matching path has. For a regular expression it need not be the longest such prefix. */
    String literal() {
        if (kind != Kind.REGEX) {
            return value;
        }
        int start = value.startsWith("^") ? 1 : 0;
        int end = start;
        while (end < value.length() && isLiteral(value.charAt(end)) && !isRepeated(end + 1)) {
            end++;
        }
        return value.indexOf('|') >= 0 && ProxyRegex.hasAlternatives(value) ? "" : value.substring(start, end);
    }

    private static boolean isLiteral(char c) {
        return c < 0x80 && (Character.isLetterOrDigit(c) || "/_-".indexOf(c) >= 0);
    }

    /**
     * Whether a quantifier may follow at this position, possibly after inline flags such as {@code (?i)} or after an
     * empty quoted literal.
     */
    private boolean isRepeated(int at) {
        boolean flags = value.startsWith("(?", at) && !value.startsWith("(?:", at);
        return flags || value.startsWith("\\Q", at) || (at < value.length() && "*+?{".indexOf(value.charAt(at)) >= 0);
    }

    /** Whether this condition is known to hold whenever the other one does. */
    boolean covers(PathCondition other) {
        if (other.kind == Kind.EXACT) {
            return test(other.value);
        }
        return equals(other)
                || equals(ANY)
                || (kind == Kind.PREFIX && other.literal().startsWith(value));
    }

    /** Whether a path may meet both conditions. For regular expressions the result errs towards true. */
    boolean overlaps(PathCondition other) {
        if (kind == Kind.EXACT || other.kind == Kind.EXACT) {
            return kind == Kind.EXACT ? other.test(value) : test(other.value);
        }
        String own = literal();
        String others = other.literal();
        return own.startsWith(others) || others.startsWith(own);
    }

    /** The conjunction of conditions without the redundant ones, the most specific first; empty if no path meets all of them. */
    static List<PathCondition> and(List<PathCondition> first, List<PathCondition> second) {
        List<PathCondition> all = new ArrayList<>(first);
        for (PathCondition next : second) {
            if (!next.isSatisfiable() || !all.stream().allMatch(next::overlaps)) {
                return List.of();
            }
            if (all.stream().noneMatch(next::covers)) {
                all.removeIf(condition -> condition.covers(next));
                all.add(next);
            }
        }
        all.sort(Comparator.comparing(PathCondition::kind));
        return Collections.unmodifiableList(all);
    }

    /** This condition as one on the {@code :path} header, which includes the query. A route has room for only one path condition. */
    public TrafficValueMatch asHeader() {
        TrafficValueMatch.Builder header = TrafficValueMatch.newBuilder().setName(":path");
        if (kind == Kind.PREFIX) {
            return header.setPrefix(value).build();
        }
        String regex = kind == Kind.EXACT ? com.google.re2j.Pattern.quote(value) : value;
        boolean anchored = regex.endsWith("$") && !regex.endsWith("\\$");
        // A quotation that the expression leaves open would swallow the suffix.
        String body = (anchored ? regex.substring(0, regex.length() - 1) : regex)
                + (regex.lastIndexOf("\\Q") > regex.lastIndexOf("\\E") ? "\\E" : "");
        return header.setRegex("(?:" + body + ")(?:\\?.*)?").build();
    }

    @Override
    public String toString() {
        return switch (kind) {
            case EXACT -> "path " + value;
            case PREFIX -> "pathPrefix " + value;
            case REGEX -> "pathRegex " + value;
        };
    }
}
