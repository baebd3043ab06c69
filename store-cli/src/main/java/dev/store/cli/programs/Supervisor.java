package dev.store.cli.programs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.cli.error.ExitCode;
import dev.store.cli.process.Signals;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command of {@code store exec}, one child at a time. The updater's thread starts and replaces children, while the main
 * thread waits for the end, and signal handlers may ask for it.
 */
final class Supervisor {
    /** Success, and the exit codes after SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGPIPE and SIGTERM on Linux. */
    private static final Set<Integer> ORDERLY_CODES = Set.of(0, 129, 130, 131, 138, 140, 141, 143);

    private final Function<Map<String, String>, ProcessBuilder> builder;
    private final Duration grace;

    /** Completes when the command has exited by itself, or must exit. */
    private final CompletableFuture<Integer> ending = new CompletableFuture<>();

    /** The newest child, which may have exited. */
    @GuardedBy("this")
    private @Nullable Child child;

    /** The child whose exit ends this process; null while a child is on trial or is being replaced. */
    @GuardedBy("this")
    private @Nullable Child watched;

    /** The exit code, if a failure of the watched child caused the end. */
    @GuardedBy("this")
    private OptionalInt crash = OptionalInt.empty();

    /** The last child that got SIGINT. Its exit is the user's wish, and says nothing about its values. */
    @GuardedBy("this")
    private @Nullable Child interrupted;

    /** Whether the newest child is being stopped for a restart. */
    @GuardedBy("this")
    private boolean replacing;

    Supervisor(Function<Map<String, String>, ProcessBuilder> builder, Duration grace) {
        this.builder = builder;
        this.grace = grace;
    }

    /**
     * Stops the current child, if there is one, and starts another.
     *
     * @return why it has failed to start. The caller must then start another child, or call {@link #end}.
     */
    Optional<Rejection> start(Map<String, String> variables, StartCheck check, BooleanSupplier withdrawn)
            throws IOException, InterruptedException {
        Child old;
        synchronized (this) {
            old = child;
            watched = null;
            replacing = true;
        }
        if (old != null) {
            old.stop(grace);
        }
        Child started;
        synchronized (this) {
            if (ending.isDone()) {
                throw new InterruptedException();
            }
            started = new Child(builder.apply(variables));
            child = started;
            replacing = false;
        }
        Optional<Rejection> failure = check.await(started, withdrawn);
        if (failure.isPresent()) {
            endIfInterrupted(started);
            if (ending.isDone()) {
                throw new InterruptedException();
            }
            return failure;
        }
        synchronized (this) {
            watched = started;
        }
        var _ = started.process().onExit().thenRun(() -> exited(started));
        return Optional.empty();
    }

    /** Ctrl-C can end the child before the handler here has run. */
    private synchronized void endIfInterrupted(Child failed) {
        if (!failed.process().isAlive()
                && (failed.equals(interrupted) || failed.process().exitValue() == 130)) {
            end(130);
        }
    }

    private synchronized void exited(Child which) {
        int code = which.process().exitValue();
        if (which.equals(watched)
                && ending.complete(code)
                && !which.equals(interrupted)
                && !ORDERLY_CODES.contains(code)) {
            crash = OptionalInt.of(code);
        }
    }

    synchronized OptionalInt crash() {
        return crash;
    }

    /** The exit code of the newest child; empty while it runs. */
    synchronized OptionalInt exitCode() {
        return child == null || child.process().isAlive()
                ? OptionalInt.empty()
                : OptionalInt.of(child.process().exitValue());
    }

    /** Waits until the current child passes or fails a check. It keeps running either way. */
    void await(StartCheck check) throws InterruptedException {
        var _ = check.await(Objects.requireNonNull(current()), () -> false);
    }

    /** Sends a signal to the command itself, and not to its children. Returns whether that succeeded. */
    boolean signal(String name) throws IOException, InterruptedException {
        Child current = current();
        return current != null && Signals.send(name, current.process().toHandle());
    }

    private synchronized @Nullable Child current() {
        return child;
    }

    /** Starts no more children, and lets {@link #awaitExit} stop the current one. The code applies if there is none. */
    synchronized void end(int code) {
        ending.complete(code);
    }

    /** Makes {@link #awaitExit} throw. */
    synchronized void fail(RuntimeException cause) {
        ending.completeExceptionally(cause);
    }

    /** Passes signals on. SIGTERM also ends this process, after the command. */
    void forward(Signals signals) {
        signals.forwardTo(() -> {
            Child current = current();
            return current == null ? null : current.process().toHandle();
        });
        signals.handle("TERM", () -> end(143));
        signals.handle("INT", this::interrupt);
    }

    /** The command decides what SIGINT means. At a prompt, it only cancels a line. */
    private synchronized void interrupt() {
        interrupted = child;
        if (child == null || replacing || !child.process().isAlive()) {
            end(130);
        } else if (!Signals.receivesCtrlC(child.process().toHandle())) {
            // Many programs take a second Ctrl-C as an order to exit without cleaning up.
            Signals.forward("INT", child.process().toHandle());
        }
    }

    /**
     * Waits for the end, stops all remaining processes, and returns the command's exit code.
     *
     * @param onCrash runs first, because the remaining processes can take the whole grace period
     */
    int awaitExit(Runnable onCrash) throws IOException, InterruptedException {
        int code;
        try {
            code = ending.get();
            if (crash().isPresent()) {
                onCrash.run();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } finally {
            end(ExitCode.FAILED);
            Child last = current();
            if (last != null) {
                last.stop(grace);
            }
        }
        Child last = current();
        return last == null ? code : last.process().waitFor();
    }
}
