package dev.store.cli.snapshots;

import dev.store.api.internal.Sha256;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Text;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of the server's {@code SnapshotTool}, in a private scratch directory that is deleted afterwards, also on Ctrl-C. */
final class SnapshotToolRun implements Closeable {
    private static final long PROGRESS_SECONDS = 3;

    private final Context context;
    private final Path scratch;
    private final Properties result = new Properties();
    private final Thread hook = new Thread(this::cleanUp);
    private volatile @Nullable Process process;

    SnapshotToolRun(Context context, Path parent) throws IOException {
        this.context = context;
        try {
            this.scratch = Files.createTempDirectory(parent, "store-snapshot-").toAbsolutePath();
        } catch (IOException e) {
            throw new IOException("cannot create a temporary directory in " + parent + ": " + e, e);
        }
        Runtime.getRuntime().addShutdownHook(hook);
    }

    static Path temporaryDirectory(Context context) {
        String named = context.environment().getOrDefault("TMPDIR", "");
        return Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
    }

    /** The backup in the scratch directory. */
    Path snapshot() {
        return scratch.resolve("snapshot");
    }

    Path file(String name) {
        return scratch.resolve(name);
    }

    /** Runs the tool, and throws its error. {@code damaged} converts a description of damage. */
    void run(String action, Path source, Function<String, LocalFailure> damaged) throws IOException {
        String launcher = context.environment().getOrDefault("STORE_LAUNCHER", "");
        if (launcher.isBlank()) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "STORE_LAUNCHER is not set",
                    "Run this command through bin/store.",
                    ExitCode.FAILED);
        }
        Path output = scratch.resolve("output");
        Process started = new ProcessBuilder(
                        launcher, "internal", "snapshot-tool", action, source.toString(), scratch.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process = started;
        while (!started.onExit()
                .thenApply(exited -> true)
                .completeOnTimeout(false, PROGRESS_SECONDS, TimeUnit.SECONDS)
                .join()) {
            showProgress();
        }
        int code = started.exitValue();
        if (code != 0) {
            try (InputStream in = Files.newInputStream(output)) {
                throw new IOException("the process that reads the state exited with " + code + ": "
                        + new String(in.readNBytes(4_096), StandardCharsets.UTF_8).strip());
            }
        }
        try (InputStream in = Files.newInputStream(scratch.resolve("result"))) {
            result.load(in);
        }
        String message = result.getProperty("message", "");
        switch (result.getProperty("error", "")) {
            case "" -> {}
            case "damaged" -> throw damaged.apply(message);
            case "invalid" -> throw new IllegalArgumentException(message);
            case "in-use" ->
                throw new LocalFailure(
                        "DATA_IN_USE",
                        message,
                        "Stop the member first, or save the snapshot without --from-data.",
                        ExitCode.CONFLICT);
            case "not-empty" ->
                throw new LocalFailure(
                        "DATA_NOT_EMPTY",
                        message,
                        "Nothing was changed. Stop the node and move its data aside, or select a part with --namespace, --group or --prefix.",
                        ExitCode.CONFLICT);
            case "BACKUP_DAMAGED", "BACKUP_NOT_FOUND" ->
                throw new LocalFailure(result("error"), message, "Nothing was changed.", ExitCode.NO);
            case "BACKUP_AMBIGUOUS", "BACKUP_OTHER_CLUSTER", "BACKUP_TOO_NEW", "BACKUP_WRONG_KEY" ->
                throw new LocalFailure(result("error"), message, "Nothing was changed.", ExitCode.CONFLICT);
            // An IOException that mentions a broken pipe would count as success.
            default -> throw new LocalFailure("LOCAL_FAILURE", message, "", ExitCode.FAILED);
        }
    }

    /** The tool replaces the one line of this file, so the line can be incomplete. */
    private void showProgress() throws IOException {
        Path file = file("progress");
        String line = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        if (line.endsWith("\n")) {
            context.err().println("store: " + Text.escapeControls(line.strip()));
        }
    }

    String result(String name) {
        return result.getProperty(name, "");
    }

    long revision() {
        return Long.parseLong(result.getProperty("revision", "0"));
    }

    List<String> warnings() {
        return result.getProperty("warnings", "").lines().toList();
    }

    /** Returns the SHA-256 of a file, and copies the file to a target if there is one. */
    static String digest(Path file, @Nullable SnapshotTarget target) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        try (InputStream in = Files.newInputStream(file)) {
            for (byte[] chunk = in.readNBytes(1 << 18); chunk.length > 0; chunk = in.readNBytes(1 << 18)) {
                digest.update(chunk);
                if (target != null) {
                    target.write(chunk);
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    @Override
    public void close() {
        cleanUp();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already exiting.
        }
    }

    private synchronized void cleanUp() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
        if (Files.notExists(scratch)) {
            return;
        }
        try (Stream<Path> files = Files.walk(scratch)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            context.err().println("store: cannot delete " + scratch + ": " + e);
        }
    }
}
