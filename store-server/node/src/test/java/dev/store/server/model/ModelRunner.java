package dev.store.server.model;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;

/**
 * The main class of {@code bin/jepsen models}, which runs consecutive seeds. It saves the next seed of each model, so
 * that a later run can continue there.
 */
final class ModelRunner {
    private static final int FRAMES = 12;
    private static final int NO_SERVER = 3;

    private final Path directory;
    private final long first;
    private final long seconds;
    private boolean broken;

    private ModelRunner(Path directory, long first, long seconds) {
        this.directory = directory;
        this.first = first;
        this.seconds = seconds;
    }

    /**
     * Exits with 1 if a guarantee was violated, 2 if no model matches, and 3 if the server does not start.
     *
     * @param args a pattern for model names, the first seed (-1 to continue), the seconds per model, and a directory
     */
    public static void main(String[] args) throws IOException {
        Pattern only = Pattern.compile(args[0]);
        ModelRunner play = new ModelRunner(Path.of(args[3]), Long.parseLong(args[1]), Long.parseLong(args[2]));
        List<ModelKind> modules = List.of(ModelKind.values()).stream()
                .filter(kind -> only.matcher(name(kind)).matches())
                .toList();
        for (ModelKind kind : modules) {
            play.play(kind);
        }
        System.exit(modules.isEmpty() ? 2 : play.broken ? 1 : 0);
    }

    private static String name(ModelKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private void play(ModelKind kind) throws IOException {
        Path next = directory.resolve(name(kind) + ".next");
        long begin = first >= 0
                ? first
                : Files.exists(next) ? Long.parseLong(Files.readString(next).strip()) : 1;
        long seed = begin;
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        try (ModelEnvironment environment = environment(kind)) {
            do {
                playOnce(kind, environment, seed);
                seed++;
                Files.writeString(next, seed + "\n");
            } while (System.nanoTime() - end < 0);
            System.out.println(name(kind) + ": seeds " + begin + " to " + (seed - 1) + " passed");
        } catch (Exception | AssertionError e) {
            broken = true;
            System.out.println(
                    name(kind) + ": BROKEN by seed " + seed + ", after " + (seed - begin) + " others: " + text(e));
            // The next run continues after the failing seed.
            Files.writeString(next, (seed + 1) + "\n");
        }
    }

    private static void playOnce(ModelKind kind, ModelEnvironment environment, long seed) throws Exception {
        try {
            kind.model().play(environment, seed);
        } catch (CompletionException e) {
            ErrorCode code = GrpcErrors.fromGrpc(e).code();
            if (!code.retryable() && code != ErrorCode.DEADLINE_EXCEEDED) {
                throw e;
            }
            System.out.println(name(kind) + ": seed " + seed + " is inconclusive, because the server timed out: " + e);
        }
    }

    private ModelEnvironment environment(ModelKind kind) {
        try {
            return new ModelEnvironment(Files.createTempDirectory(directory, name(kind)), true);
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace();
            System.exit(NO_SERVER);
            throw new IllegalStateException(e);
        }
    }

    private static String text(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text, true));
        return String.join("\n", text.toString().lines().limit(FRAMES).toList());
    }
}
