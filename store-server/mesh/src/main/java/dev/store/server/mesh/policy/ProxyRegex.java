package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficValueMatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The limits that RE2 in Envoy and gRPC places on regular expressions, and that RE2/J does not check: nested repetition counts
 * must not multiply to more than 1,000, and the compiled program must fit RE2's memory budget.
 */
public final class ProxyRegex {
    private static final int MAX_REPETITIONS = 1_000;

    /** RE2's default budget of 8 MiB holds about 700,000 instructions. */
    private static final long MAX_INSTRUCTIONS = 500_000;

    /** Upper bounds for a Unicode class such as {@code \pL}, and for one character or range in UTF-8. */
    private static final int UNICODE_CLASS_INSTRUCTIONS = 1_700;

    private static final int WIDE_INSTRUCTIONS = 16;
    private static final Pattern REPETITION = Pattern.compile("\\{(0|[1-9][0-9]{0,8})(?:,(0|[1-9][0-9]{0,8})?)?}");

    /** The totals of an open group, and those of its last operand, to which a repetition applies. */
    private static final class Group {
        long size;
        long repetitions = 1;
        long lastSize;
        long lastRepetitions = 1;

        void add(long operandSize, long operandRepetitions) {
            size += operandSize;
            lastSize = operandSize;
            lastRepetitions = operandRepetitions;
            repetitions = Math.max(repetitions, operandRepetitions);
        }

        void repeat(long times) {
            size -= lastSize;
            add((lastSize + 1) * times, lastRepetitions * times);
        }
    }

    private final String regex;
    private final Deque<Group> open = new ArrayDeque<>();
    private Group group = new Group();
    private boolean alternatives;
    private int at;

    private ProxyRegex(String regex) {
        this.regex = regex;
        while (at < regex.length() && problem() == null) {
            scan();
        }
    }

    /** Why proxies reject an expression that RE2/J accepts; null if they accept it. */
    public static @Nullable String problem(String regex) {
        return new ProxyRegex(regex).problem();
    }

    /** The expressions of a match. */
    public static Stream<String> in(TrafficMatch match) {
        Stream<String> values = Stream.concat(match.getHeadersList().stream(), match.getQueryList().stream())
                .map(TrafficValueMatch::getRegex);
        return Stream.concat(Stream.of(match.getPathRegex()), values).filter(regex -> !regex.isEmpty());
    }

    /** Whether proxies accept all expressions of a match. */
    public static boolean accepts(TrafficMatch match) {
        return in(match).allMatch(regex -> problem(regex) == null);
    }

    /** An upper estimate of the instructions that the expressions of a match compile to. */
    static long instructions(TrafficMatch match) {
        return in(match).mapToLong(regex -> new ProxyRegex(regex).group.size).sum();
    }

    /** Whether the expression has a {@code |} outside all groups. */
    static boolean hasAlternatives(String regex) {
        ProxyRegex scanned = new ProxyRegex(regex);
        return scanned.alternatives || scanned.problem() != null;
    }

    private @Nullable String problem() {
        if (group.repetitions > MAX_REPETITIONS) {
            return "nested repetition counts multiply to more than " + MAX_REPETITIONS;
        }
        return group.size > MAX_INSTRUCTIONS ? "the compiled expression is too large for a proxy" : null;
    }

    private void scan() {
        switch (regex.charAt(at)) {
            case '(' -> openGroup();
            case ')' -> {
                Group closed = group;
                group = open.isEmpty() ? new Group() : open.pop();
                group.add(closed.size + 2, closed.repetitions);
                at++;
            }
            case '[' -> group.add(characterClass(), 1);
            case '{' -> repetition();
            case '*', '+', '?', '|' -> {
                alternatives |= regex.charAt(at++) == '|' && open.isEmpty();
                group.size++;
            }
            default -> {
                if (regex.startsWith("\\Q", at)) {
                    quoted();
                } else {
                    group.add(character(), 1);
                }
            }
        }
    }

    /** Flags such as {@code (?i)} are no operand: a repetition after them applies to the operand before them. */
    private void openGroup() {
        int end = at + 2;
        while (regex.startsWith("(?", at) && end < regex.length() && "imsU-".indexOf(regex.charAt(end)) >= 0) {
            end++;
        }
        if (regex.startsWith("(?", at) && regex.startsWith(")", end)) {
            at = end + 1;
            return;
        }
        open.push(group);
        group = new Group();
        at++;
    }

    private void quoted() {
        int end = regex.indexOf("\\E", at + 2);
        for (int i = at + 2; i < (end < 0 ? regex.length() : end); i++) {
            group.add(WIDE_INSTRUCTIONS, 1);
        }
        at = end < 0 ? regex.length() : end + 2;
    }

    private void repetition() {
        Matcher counts = REPETITION.matcher(regex).region(at, regex.length());
        if (counts.lookingAt()) {
            group.repeat(Math.max(1, Long.parseLong(counts.group(counts.group(2) == null ? 1 : 2))));
            at = counts.end();
        } else {
            group.add(character(), 1);
        }
    }

    /** Consumes a character class, and returns its size. */
    private long characterClass() {
        at += regex.startsWith("[^", at) ? 2 : 1;
        long size = WIDE_INSTRUCTIONS;
        // A closing bracket in the first position is a literal.
        for (boolean first = true; at < regex.length() && (first || regex.charAt(at) != ']'); first = false) {
            int named = regex.startsWith("[:", at) ? regex.indexOf(":]", at) : -1;
            if (named < 0) {
                size += character();
            } else {
                size += WIDE_INSTRUCTIONS;
                at = named + 2;
            }
        }
        at++;
        return size;
    }

    /** Consumes one character or escape, and returns its size. */
    private long character() {
        char c = regex.charAt(at++);
        if (c != '\\' || at == regex.length()) {
            return c == '.' || c > '~' ? WIDE_INSTRUCTIONS : 2;
        }
        char escape = regex.charAt(at++);
        boolean unicodeClass = escape == 'p' || escape == 'P';
        if ((unicodeClass || escape == 'x') && regex.startsWith("{", at)) {
            at = Math.max(at, regex.indexOf('}', at)) + 1;
        } else if (unicodeClass) {
            at++;
        }
        return unicodeClass ? UNICODE_CLASS_INSTRUCTIONS : WIDE_INSTRUCTIONS;
    }
}
