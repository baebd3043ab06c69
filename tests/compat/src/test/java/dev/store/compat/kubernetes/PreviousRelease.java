package dev.store.compat.kubernetes;

import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The chart and the image of the previous release. The image has that release's launcher, server and Java, but no client.
 *
 * @param home the directory of both
 */
record PreviousRelease(Path home) {
    /** The image tag that selects this release. Every other tag means this build. */
    static final String TAG = "previous";

    private static final String PEER = "store-release";

    static PreviousRelease in(Path directory) {
        return new PreviousRelease(directory.resolve(TAG));
    }

    static String commit() throws IOException {
        return Files.readString(PeerProcess.directory(PEER).resolve("installed"))
                .strip();
    }

    /** Takes the chart and the launcher from the git history, and returns the chart. */
    String unpack() throws IOException {
        Path lib = Files.createDirectories(home.resolve("lib"));
        Files.createSymbolicLink(
                lib.resolve("server"), PeerProcess.directory(PEER).resolve("lib"));
        String checkout = Distribution.find().home().toString();
        String archive = home.resolve("source.tar").toString();
        Shell.run("git", "-C", checkout, "archive", "-o", archive, commit(), "deploy", "bin/store");
        Shell.run("tar", "-xf", archive, "-C", home.toString(), "--no-same-owner");
        return home.resolve("deploy/helm").toString();
    }

    /** The variables that make a container run this release. Training would write to the directory of its jars. */
    Map<String, String> environment() {
        return Map.of(
                "PATH",
                home.resolve("bin") + ":" + System.getenv("PATH"),
                "JAVA_HOME",
                PeerProcess.directory(PEER).resolve("jvm").toString(),
                "STORE_TRAINING",
                "off");
    }
}
