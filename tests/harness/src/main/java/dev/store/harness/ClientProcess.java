package dev.store.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** A {@code store} command that runs as a separate client process, so that the nemesis can kill or pause it. */
public final class ClientProcess implements AutoCloseable {
    private final Process process;
    private final File output;
    private final String what;

    private ClientProcess(Process process, File output, String what) {
        this.process = process;
        this.output = output;
        this.what = what;
    }

    /** Starts the command with these arguments and the cluster's endpoints. Returns immediately. */
    public static ClientProcess start(Cluster cluster, String... arguments) {
        Path directory;
        try {
            directory = Files.createTempDirectory(cluster.directory(), "client-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a directory in " + cluster.directory(), e);
        }
        StoreCommand command = cluster.command(directory);
        File output = command.newOutput();
        return new ClientProcess(command.start(output, arguments), output, "store " + String.join(" ", arguments));
    }

    public long pid() {
        return process.pid();
    }

    public boolean isRunning() {
        return process.isAlive();
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        process.destroyForcibly();
        Await.until(Await.TIMEOUT, "the exit of " + this, () -> !process.isAlive());
    }

    /** Sends SIGSTOP and waits until all threads have stopped. */
    public void pause() {
        ChildProcesses.signal(pid(), "STOP");
        Await.until(Await.TIMEOUT, "all threads of " + this + " to stop", () -> ChildProcesses.isStopped(pid()));
    }

    /** Sends SIGCONT. */
    public void resume() {
        ChildProcesses.signal(pid(), "CONT");
    }

    /** Returns the standard output and standard error so far. The last line may be incomplete. */
    public List<String> lines() {
        try {
            return Files.readString(output.toPath()).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + output, e);
        }
    }

    /**
     * Waits until the client is ready for a fault to be injected.
     *
     * @throws IneffectiveFaultException with the client's output, if the client exits or the wait times out
     */
    public void await(Duration limit, String what, Supplier<Boolean> done) {
        try {
            Await.until(limit, what + " by " + this, () -> {
                if (!isRunning()) {
                    throw new HarnessException(this + " exited with code " + process.exitValue());
                }
                return done.get();
            });
        } catch (HarnessException e) {
            throw new IneffectiveFaultException(e.getMessage() + "; its output: " + String.join("\n", lines()));
        }
    }

    /** Kills the process if it is running. */
    @Override
    public void close() {
        process.destroyForcibly();
    }

    @Override
    public String toString() {
        return "`" + what + "` (process " + pid() + ")";
    }
}
