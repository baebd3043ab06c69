package dev.store.harness;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A process that runs {@link UpgradeLoad} with the previous release's client, which is among the jars of that release's server. */
public final class UpgradeLoadProcess implements AutoCloseable {
    private static final int ROUNDS_PER_STEP = 5;

    private final Path stop;
    private final PeerProcess process;

    /** @param environment the client's variables, such as {@code STORE_ENDPOINTS} */
    public UpgradeLoadProcess(Path directory, Map<String, String> environment) {
        stop = directory.resolve("stop");
        List<String> command = PeerProcess.java("store-release", UpgradeLoad.class.getName(), List.of(stop.toString()));
        var harness = UpgradeLoad.class.getProtectionDomain().getCodeSource().getLocation();
        int classPath = command.indexOf("-cp") + 1;
        command.set(classPath, command.get(classPath) + File.pathSeparator + Path.of(URI.create(harness.toString())));
        process = PeerProcess.start(command, environment, directory.resolve("load.log"));
    }

    /**
     * Waits for some more rounds, and fails if a call has failed.
     *
     * @param check runs while waiting, and ends the wait by throwing a {@link HarnessException}
     */
    public void awaitProgress(Runnable check) {
        long wanted = rounds() + ROUNDS_PER_STEP;
        Await.until(Await.TIMEOUT, "round " + wanted + " of the load", () -> {
            check.run();
            process.requireRunning();
            return rounds() >= wanted;
        });
    }

    /** Ends the load, and fails unless its final checks pass. */
    public void finish() throws IOException {
        Files.createFile(stop);
        Await.until(Await.TIMEOUT, "the final checks of the load", () -> !process.isAlive());
        if (!process.log().contains(UpgradeLoad.PASSED)) {
            throw new HarnessException("the load has failed:\n" + process.logTail());
        }
    }

    @Override
    public void close() {
        process.close();
    }

    private long rounds() {
        return process.log().lines().filter(UpgradeLoad.ROUND::equals).count();
    }
}
