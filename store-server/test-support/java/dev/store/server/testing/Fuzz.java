package dev.store.server.testing;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A mutation fuzzer, which feeds a parser with randomly damaged copies of valid inputs. Any exception that escapes the
 * parser is a failure, and so is an input that takes a second. A failure reports its seed, and the smallest input that
 * fails in the same way.
 *
 * <p>By default it tries 200 inputs with consecutive seeds, starting from the one that {@link Seeds} gives.
 * {@code -Dfuzz.minutes=10} runs that long with new seeds, and {@code -Dfuzz.seed=…} repeats one input.
 */
public final class Fuzz {
    private static final int USUAL = 200;
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_LENGTH = 4_000;
    private static final List<String> ODD = List.of(
            "\0",
            "\uFEFF",
            "\r\n",
            "\r",
            "\t",
            "\u00A0",
            "\u2028",
            "é",
            "𝄞",
            "\"",
            "'",
            "\\",
            "${",
            "}",
            "{{",
            "[[",
            "&a ",
            "*a",
            "<<: *a",
            "!!int ",
            "0x",
            "1e999999999",
            "-",
            "9".repeat(400),
            ":",
            "=",
            "#",
            "%",
            "_",
            ".",
            "//",
            "\\u",
            "1w",
            "~");

    private final List<String> samples;
    private final Parser parser;

    private Fuzz(List<String> samples, Parser parser) {
        this.samples = samples;
        this.parser = parser;
    }

    /** The parser under test. It must catch the exceptions with which it rejects invalid input. */
    @FunctionalInterface
    public interface Parser {
        /** Parses the input and checks the result. */
        void read(String text) throws Exception;
    }

    /** Fuzzes a parser with mutations of valid samples. */
    public static void damage(List<String> samples, Parser parser) {
        Fuzz fuzz = new Fuzz(samples, parser);
        Long seed = Long.getLong("fuzz.seed");
        Integer minutes = Integer.getInteger("fuzz.minutes");
        if (seed != null) {
            fuzz.once(seed);
        } else if (minutes == null) {
            long first = Seeds.orElse(0);
            for (int i = 0; i < USUAL; i++) {
                fuzz.once(first + i);
            }
        } else {
            long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
            while (System.nanoTime() < end) {
                fuzz.once(ThreadLocalRandom.current().nextLong());
            }
        }
    }

    private void once(long seed) {
        String text = damaged(new Random(seed));
        Throwable failure = failure(text);
        if (failure != null) {
            String smallest = smallest(text, failure);
            throw new AssertionError(
                    "repeat with -Dfuzz.seed=" + seed + " or -Dstore.seed=" + seed + ", smallest text: \""
                            + escaped(smallest) + "\"",
                    failure(smallest));
        }
    }

    private String damaged(Random random) {
        StringBuilder text = new StringBuilder(samples.get(random.nextInt(samples.size())));
        for (int edits = 1 + random.nextInt(6); edits > 0; edits--) {
            int from = random.nextInt(text.length() + 1);
            int to = Math.min(text.length(), from + random.nextInt(12));
            String piece = text.substring(from, to);
            switch (random.nextInt(5)) {
                case 0 -> text.delete(from, to);
                case 1 -> text.insert(from, piece.repeat(1 + random.nextInt(60)));
                case 2 -> text.insert(random.nextInt(text.length() + 1), piece);
                case 3 -> text.replace(from, to, ODD.get(random.nextInt(ODD.size())));
                default -> text.insert(from, ODD.get(random.nextInt(ODD.size())));
            }
        }
        text.setLength(Math.min(MAX_LENGTH, text.length()));
        return text.toString();
    }

    /** The failure that an input causes, or null. */
    private @Nullable Throwable failure(String text) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadCpuTime();
        try {
            parser.read(text);
        } catch (Exception | AssertionError | StackOverflowError e) {
            return e;
        }
        long took = threads.getCurrentThreadCpuTime() - before;
        return took < SLOW_NANOS ? null : new AssertionError("took " + TimeUnit.NANOSECONDS.toMillis(took) + " ms");
    }

    /** Shrinks a failing input by removing ever smaller pieces, as long as it fails in the same way. */
    private String smallest(String text, Throwable failure) {
        String least = text;
        for (int piece = Math.max(1, text.length() / 2); piece > 0; piece /= 2) {
            for (int at = 0; at + piece <= least.length(); ) {
                String shorter = least.substring(0, at) + least.substring(at + piece);
                Throwable still = failure(shorter);
                if (still != null && Objects.equals(still.getClass(), failure.getClass())) {
                    least = shorter;
                } else {
                    at += piece;
                }
            }
        }
        return least;
    }

    private static String escaped(String text) {
        StringBuilder out = new StringBuilder();
        text.chars()
                .forEach(c -> out.append(
                        c >= ' ' && c < 127 && c != '"' && c != '\\' ? "" + (char) c : "\\u%04x".formatted(c)));
        return out.toString();
    }
}
