package dev.store.api.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.store.api.Internal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;

/**
 * Compiles RE2 regular expressions, which match in linear time. Nested repetitions multiply the compiled size, so a
 * short expression could exhaust the memory. The size is therefore estimated before compilation.
 */
@Internal
public final class RegexText {
    /** Maximum number of elements in an expression after its repetitions are expanded. */
    private static final long MOST_PARTS = 20_000;

    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("\\{([0-9]{1,9})(?:,([0-9]{0,9}))?}");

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

    private RegexText() {}

    /**
     * Compiles an expression.
     *
     * @throws PatternSyntaxException if it is invalid or too large
     */
    public static Pattern compile(String regex) {
        return compile(regex, 0);
    }

    /**
     * Compiles an expression with flags of {@link Pattern}.
     *
     * @throws PatternSyntaxException if it is invalid or too large
     */
    public static Pattern compile(String regex, int flags) {
        if (size(regex) > MOST_PARTS) {
            throw new PatternSyntaxException("repetitions stand for more than " + MOST_PARTS + " parts", regex);
        }
        return Pattern.compile(regex, flags);
    }

    private static long size(String regex) {
        Deque<Group> open = new ArrayDeque<>();
        Group group = new Group();
        Matcher repetition = REPETITION.matcher(regex);
        for (int i = 0; i < regex.length(); i++) {
            switch (regex.charAt(i)) {
                case '\\' -> {
                    i++;
                    group.part(1);
                }
                case '[' -> {
                    i = endOfClass(regex, i);
                    group.part(1);
                }
                case '(' -> {
                    open.push(group);
                    group = new Group();
                }
                case ')' -> {
                    long size = group.all + 2;
                    group = open.isEmpty() ? new Group() : open.pop();
                    group.part(size);
                }
                case '{' -> {
                    if (repetition.region(i, regex.length()).lookingAt()) {
                        String most = repetition.group(2);
                        group.repeat(Long.parseLong(most == null || most.isEmpty() ? repetition.group(1) : most));
                        i = repetition.end() - 1;
                    } else {
                        group.part(1);
                    }
                }
                case '*', '+', '?' -> group.all++;
                default -> group.part(1);
            }
            if (group.all > MOST_PARTS) {
                return group.all;
            }
        }
        return group.all;
    }

    /** The index of the bracket that closes a character class. */
    private static int endOfClass(String regex, int start) {
        int i = start + 1;
        if (i < regex.length() && regex.charAt(i) == '^') {
            i++;
        }
        // A bracket in the first position is a literal.
        for (i++; i < regex.length() && regex.charAt(i) != ']'; i++) {
            if (regex.charAt(i) == '\\') {
                i++;
            } else if (regex.startsWith("[:", i)) {
                int end = regex.indexOf(":]", i);
                i = end < 0 ? i : end + 1;
            }
        }
        return i;
    }
}
