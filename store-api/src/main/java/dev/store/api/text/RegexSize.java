package dev.store.api.text;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Estimates, from the text of a regular expression, what RE2/J needs to compile it. */
final class RegexSize {
    private static final long PART_BYTES = 100;
    private static final long PART_STEPS = 50;

    /** Each mention of a class such as {@code \pL} copies its table. */
    private static final long UNICODE_CLASS_BYTES = 6_000;

    /** Ignoring case, the compiler visits every character of a range. */
    private static final long FOLDED_RANGE_STEPS = 1_000_000;

    private static final Pattern REPETITION = Pattern.compile("\\{(0|[1-9][0-9]{0,8})(?:,(0|[1-9][0-9]{0,8})?)?}");
    private static final Pattern FLAGS = Pattern.compile("\\(\\?[imsU-]*+[:)]");

    /** The size of an open group, and of its last element, which a repetition would copy. */
    private static final class Group {
        long all;
        long last;

        void part(long size) {
            all += size;
            last = size;
        }

        void repeat(long times) {
            all += last * Math.max(0, times - 1);
            last *= Math.max(1, times);
        }
    }

    private final String regex;
    private final Deque<Group> open = new ArrayDeque<>();
    private Group group = new Group();
    private boolean ignoresCase;
    private long unicodeClasses;
    private long classSteps;

    /** Stops reading once the expression has more than {@code maxParts}. */
    RegexSize(String regex, boolean ignoresCase, long maxParts) {
        this.regex = regex;
        this.ignoresCase = ignoresCase;
        int at = 0;
        while (at < regex.length() && group.all <= maxParts) {
            at = scan(at);
        }
    }

    /** The number of elements after the repetitions are expanded. */
    long parts() {
        return group.all;
    }

    long bytes() {
        return PART_BYTES * parts() + UNICODE_CLASS_BYTES * unicodeClasses;
    }

    /** Parsing takes quadratic time in the worst case. */
    long steps() {
        long length = regex.length();
        return PART_STEPS * parts() + UNICODE_CLASS_BYTES * unicodeClasses + classSteps + length * length / 16;
    }

    /** Reads one token, and returns the index after it. */
    private int scan(int at) {
        switch (regex.charAt(at)) {
            case '\\' -> {
                if (regex.startsWith("\\Q", at)) {
                    return quotation(at + 2);
                }
                group.part(1);
                return escape(at);
            }
            case '[' -> {
                group.part(1);
                return characterClass(at);
            }
            case '(' -> {
                return openGroup(at);
            }
            case ')' -> {
                long size = group.all + 2;
                group = open.isEmpty() ? new Group() : open.pop();
                group.part(size);
            }
            case '{' -> {
                Matcher counts = REPETITION.matcher(regex).region(at, regex.length());
                if (counts.lookingAt()) {
                    group.repeat(Long.parseLong(counts.group(counts.group(2) == null ? 1 : 2)));
                    return counts.end();
                }
                group.part(1);
            }
            case '*', '+', '?' -> {
                group.all++;
                group.last++;
            }
            default -> group.part(1);
        }
        return at + 1;
    }

    private int quotation(int start) {
        int close = regex.indexOf("\\E", start);
        int end = close < 0 ? regex.length() : close;
        for (int i = start; i < end; i++) {
            group.part(1);
        }
        return end + 2;
    }

    private int escape(int at) {
        boolean unicode = regex.startsWith("\\p", at) || regex.startsWith("\\P", at);
        unicodeClasses += unicode ? 1 : 0;
        if ((unicode || regex.startsWith("\\x", at)) && regex.startsWith("{", at + 2)) {
            int close = regex.indexOf('}', at);
            return close < 0 ? regex.length() : close + 1;
        }
        return at + 2;
    }

    /** Flags such as {@code (?i)} are no element: a repetition after them applies to the element before them. */
    private int openGroup(int at) {
        Matcher flags = FLAGS.matcher(regex).region(at, regex.length());
        String prefix = flags.lookingAt() ? flags.group() : "(";
        ignoresCase |= prefix.contains("i");
        if (!prefix.endsWith(")")) {
            open.push(group);
            group = new Group();
        }
        return at + prefix.length();
    }

    private int characterClass(int start) {
        int first = start + (regex.startsWith("[^", start) ? 2 : 1);
        int at = first;
        // A bracket in the first position is a literal.
        while (at < regex.length() && (at == first || regex.charAt(at) != ']')) {
            int named = regex.startsWith("[:", at) ? regex.indexOf(":]", at) : -1;
            if (ignoresCase && regex.charAt(at) == '-' && isWide(at + 1)) {
                classSteps += FOLDED_RANGE_STEPS;
            }
            at = named >= 0 ? named + 2 : regex.charAt(at) == '\\' ? escape(at) : at + 1;
        }
        long length = (long) at - start;
        classSteps += length * length / 2;
        return at + 1;
    }

    private boolean isWide(int at) {
        return regex.startsWith("\\x{", at) || (at < regex.length() && regex.charAt(at) > 0x7ff);
    }
}
