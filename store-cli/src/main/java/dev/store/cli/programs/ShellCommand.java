package dev.store.cli.programs;

import dev.store.cli.process.OrphanKiller;
import dev.store.cli.process.ProcessTree;
import dev.store.cli.process.UserEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The command of {@code --check}, {@code --reload}, {@code --ready} or {@code --gate}. The shell gets only what the user typed, and variables.
 *
 * @param role names it in messages
 */
public record ShellCommand(String role, String script, Duration timeout) {
    static final String FILE_VARIABLE = "STORE_FILE";

    private static final int MAX_OUTPUT_BYTES = 16 << 10;
    private static final long GRACE_MILLIS = 1_000;

    /** Runs a check, whose output becomes the details of the rejection. No process of it survives. */
    void check(Path file) throws IOException, InterruptedException {
        check(builder(script, file));
    }

    /** Runs a check with exactly these variables. */
    void check(Map<String, String> environment) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script);
        builder.environment().clear();
        builder.environment().putAll(environment);
        check(builder);
    }

    private void check(ProcessBuilder builder) throws IOException, InterruptedException {
        ProcessTree tree = start(builder.redirectErrorStream(true));
        CompletableFuture<String> output = new CompletableFuture<>();
        Thread reader = new Thread(() -> collect(tree.root().getInputStream(), output), "store-check-output");
        reader.setDaemon(true);
        reader.start();
        String failure;
        try (OrphanKiller killer = new OrphanKiller(tree)) {
            failure = await(tree);
            if (failure.isEmpty()) {
                tree.kill();
                return;
            }
        }
        String details = output.completeOnTimeout("", 5, TimeUnit.SECONDS).join();
        tree.kill();
        throw new Rejection(failure, details);
    }

    /** Runs a reload. It may start a daemon, which would hold a pipe open, so its output goes straight to standard error. */
    void reload(Path file) throws IOException, InterruptedException {
        String failure = await(start(builder("exec >&2; " + script, file)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.INHERIT)));
        if (!failure.isEmpty()) {
            throw new Rejection(failure, "");
        }
    }

    /** Runs the command with further variables and its output on standard error, and returns why it failed, or the empty string. */
    public String run(Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", "exec >&2; " + script)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.INHERIT);
        UserEnvironment.restore(builder.environment());
        builder.environment().putAll(variables);
        ProcessTree tree = start(builder);
        try (var _ = new OrphanKiller(tree)) {
            return await(tree);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the " + role + " was interrupted");
        }
    }

    private ProcessBuilder builder(String text, Path file) {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", text);
        UserEnvironment.restore(builder.environment());
        builder.environment().put(FILE_VARIABLE, file.toString());
        return builder;
    }

    private static ProcessTree start(ProcessBuilder builder) throws IOException {
        ProcessTree tree = new ProcessTree(builder);
        tree.root().getOutputStream().close();
        return tree;
    }

    /** Returns why the command failed, or the empty string. */
    private String await(ProcessTree tree) throws InterruptedException {
        try {
            if (!tree.root().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return "the " + role + " did not finish within " + timeout.toMillis() + " ms";
            }
        } finally {
            if (tree.root().isAlive()) {
                tree.terminate(GRACE_MILLIS, () -> false);
            }
        }
        int code = tree.root().exitValue();
        return code == 0 ? "" : "the " + role + " exited with code " + code;
    }

    private static void collect(InputStream stream, CompletableFuture<String> output) {
        try (stream) {
            output.complete(new String(stream.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8));
            stream.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            output.complete("");
        }
    }
}
