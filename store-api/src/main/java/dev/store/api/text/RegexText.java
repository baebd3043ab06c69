package dev.store.api.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.store.api.Internal;
import dev.store.api.internal.WorkBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Compiles and matches RE2 regular expressions within the current {@link WorkBudget}. Nested repetitions multiply the
 * compiled size, so a short expression could exhaust the memory. The size is therefore estimated before compilation. A
 * match takes up to that size for each character.
 */
@Internal
public final class RegexText {
    /** Maximum number of elements in an expression after its repetitions are expanded. */
    private static final long MOST_PARTS = 20_000;

    /** Earlier releases counted too few parts in some expressions, and those may be stored. */
    private static final long MOST_STORED_PARTS = 500_000;

    /** RE2/J recurses for each nested group, and for each element that can match the empty string. */
    private static final long DEEP_STACK_BYTES = 256L << 20;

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
        return compile(regex, flags, MOST_PARTS, /* kept= */ true);
    }

    private static Pattern compile(String regex, int flags, long maxParts, boolean kept) {
        RegexSize size = new RegexSize(regex, (flags & Pattern.CASE_INSENSITIVE) != 0, maxParts);
        if (size.parts() > maxParts) {
            throw new PatternSyntaxException("repetitions stand for more than " + maxParts + " parts", regex);
        }
        WorkBudget.hold(size.bytes());
        WorkBudget.spend(size.steps());
        Pattern pattern = onAnyStack(() -> Pattern.compile(regex, flags));
        WorkBudget.hold(kept ? 0 : -size.bytes());
        return pattern;
    }

    /** Compiles an expression that is stored, or that was derived from stored ones. */
    public static Pattern compileStored(String regex) {
        return compile(regex, 0, MOST_STORED_PARTS, /* kept= */ true);
    }

    /** Like {@link #compileStored}, for a pattern that the caller drops at once. */
    public static Pattern compileBriefly(String regex) {
        return compile(regex, 0, MOST_STORED_PARTS, /* kept= */ false);
    }

    /** Whether the pattern matches the whole text. */
    public static boolean matches(Pattern pattern, String text) {
        LongConsumer meter = WorkBudget.meter();
        return onAnyStack(
                () -> pattern.matcher(new MeteredText(text, pattern, meter)).matches());
    }

    /** Whether the pattern matches a part of the text. */
    public static boolean find(Pattern pattern, String text) {
        LongConsumer meter = WorkBudget.meter();
        return onAnyStack(
                () -> pattern.matcher(new MeteredText(text, pattern, meter)).find());
    }

    /** Repeats work on a thread with a large stack if it overflows this one, so that its result does not depend on the thread. */
    private static <T> T onAnyStack(Supplier<T> work) {
        try {
            return work.get();
        } catch (StackOverflowError overflow) {
            Thread.Builder deep =
                    Thread.ofPlatform().name("store-regex").daemon().stackSize(DEEP_STACK_BYTES);
            try {
                return CompletableFuture.supplyAsync(work, deep::start).join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        }
    }

    /** Charges for the characters that a match reaches, which also lets the budget interrupt the match. */
    private static final class MeteredText implements CharSequence {
        private final String text;
        private final long stepsPerCharacter;
        private final LongConsumer meter;
        private int reached = -1;

        MeteredText(String text, Pattern pattern, LongConsumer meter) {
            this.text = text;
            this.stepsPerCharacter = pattern.programSize();
            this.meter = meter;
            meter.accept(stepsPerCharacter);
        }

        @Override
        public char charAt(int index) {
            if (index > reached) {
                meter.accept(stepsPerCharacter * (index - reached));
                reached = index;
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
