package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the payment example with three nodes, five real Envoys and Redis, and compares their output with the
 * page. Only the ports differ from what a reader types.
 */
@Timeout(900)
class PaymentExampleIT {
    private static final String PAGE = "docs/guides/payment-example.md";
    private static final Pattern PORT = Pattern.compile("\\b18\\d{3}\\b");

    private final int basePort = StoreCommand.freeBasePort();
    private final Map<String, String> ports = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void everyCommandDoesWhatThePageSaysAndNoRequestFails() throws IOException {
        List<Snippet> blocks = Snippet.of(PAGE).stream()
                .filter(block -> block.notRun().orElse("").startsWith("PaymentExampleIT runs"))
                .map(block -> block.withLines(this::withFreePorts))
                .toList();
        StoreCommand store = new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "PATH",
                        path(),
                        "EXAMPLE",
                        MarkdownTable.root()
                                .resolve("docs/examples/payments")
                                .toAbsolutePath()
                                .toString(),
                        "no_proxy",
                        "*",
                        "STORE_CONTEXTS_FILE",
                        directory + "/contexts.yaml",
                        // The nodes run too briefly to gain from the optimizing compiler.
                        "STORE_SERVER_JVM_OPTS",
                        "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"));
        try {
            PageScript.withOwnCluster(blocks).run(store);
        } finally {
            Files.deleteIfExists(directory.resolve("running"));
            store.run("cluster", "destroy", "--yes", "--dir", "cluster");
        }

        assertThat(Files.readAllLines(directory.resolve("statuses")))
                .hasSizeGreaterThan(10)
                .containsOnly("200");
    }

    private String withFreePorts(String line) {
        return PORT.matcher(line)
                .replaceAll(port -> ports.computeIfAbsent(port.group(), written -> Integer.toString(Ports.free())))
                .replace("cluster start", "cluster start --base-port " + basePort);
    }

    /** A PATH on which the page's servers exit with its shell, even if the shell is killed. */
    private String path() throws IOException {
        Path wrappers = Files.createDirectory(directory.resolve("wrappers"));
        for (String program : List.of(PeerProcess.program("envoy"), "redis-server", "node")) {
            Path wrapper = Files.writeString(
                    wrappers.resolve(Path.of(program).getFileName()),
                    "#!/bin/sh\nPATH=${PATH#*:}\nexec setpriv --pdeathsig KILL '" + program + "' \"$@\"\n");
            assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        }
        return wrappers
                + File.pathSeparator
                + Distribution.find().command().getParent()
                + File.pathSeparator
                + System.getenv("PATH");
    }
}
