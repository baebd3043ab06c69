package dev.store.cli.locks;

import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.process.ProcessTree;
import dev.store.cli.process.UserLocale;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs a child process under a lock, and terminates the process if the lock is lost. */
final class ProcessUnderLock {
    private final Context context;
    private final HeldLock lock;
    private final long graceMillis;

    ProcessUnderLock(Context context, HeldLock lock, long graceMillis) {
        this.context = context;
        this.lock = lock;
        this.graceMillis = graceMillis;
    }

    /** Runs a command and returns its exit code, or {@link ExitCode#CONFLICT} if the lock was lost. */
    int run(List<String> command) throws IOException {
        context.out().flush();
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        UserLocale.restore(builder.environment());
        builder.environment().put("STORE_LOCK_NAME", lock.name());
        builder.environment().put("STORE_LOCK_TOKEN", Long.toString(lock.token()));
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            HoldingCommand.release(lock);
            throw e;
        }
        // On SIGINT or SIGTERM, terminate the child before releasing the lock.
        Thread hook = new Thread(
                () -> {
                    ProcessTree.terminate(process, graceMillis);
                    HoldingCommand.release(lock);
                },
                "end-process");
        Runtime.getRuntime().addShutdownHook(hook);
        AtomicReference<@Nullable StoreException> loss = new AtomicReference<>();
        var unused = lock.lost().thenAccept(cause -> {
            loss.set(cause);
            ProcessTree.terminate(process, graceMillis);
        });
        int exitCode = await(process);
        HoldingCommand.removeShutdownHook(hook);
        StoreException lost = loss.get();
        if (lost != null) {
            context.err().println("store: the command was terminated: " + lost.getMessage());
            return ExitCode.CONFLICT;
        }
        HoldingCommand.release(lock);
        return exitCode;
    }

    private int await(Process process) {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            ProcessTree.terminate(process, graceMillis);
            Thread.currentThread().interrupt();
            return ExitCode.FAILED;
        }
    }
}
