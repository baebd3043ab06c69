package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of each example on a cluster of its own, and compares their output with the page. Only the ports differ
 * from what a reader types.
 */
@Timeout(900)
class ExamplesIT {
    private static final Pattern PORT = Pattern.compile("\\b18\\d{3}\\b");

    /** The ports of a second region are 100 higher than those of the first. */
    private final int basePort = Ports.freeBlock(110);

    private final Map<String, String> ports = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** Three nodes, five real Envoys and Redis. */
    @Test
    void thePaymentExampleFailsNoRequest() throws IOException {
        run("docs/guides/payment-example.md", List.of(PeerProcess.program("envoy"), "redis-server", "node"), () -> {});
    }

    /** Two regions, a real nginx, and twelve instances of services in Spring, Python and Go. */
    @Test
    void theProductionExampleFailsNoRequestAndStopsEachBadCommitAtOneInstance()
            throws IOException, InterruptedException {
        String python = prepare("clients/python/environment", "test");
        String payouts = directory.resolve("programs/payouts").toString();
        prepare("go", "build", "-C", "clients/go", "-o", payouts, "./examples/payouts");
        String supervisor = MarkdownTable.root()
                .resolve("docs/examples/production/keep-running")
                .toAbsolutePath()
                .toString();
        run("docs/guides/production-example.md", List.of("nginx", "java", python, supervisor), () -> {
            // Each instance logs the values that it receives, so these counts do not rely on Store's own reports.
            List<Path> logs = files("logs");
            assertThat(logs).filteredOn(log -> holds(log, "received ")).hasSize(12);
            for (String bad : List.of("received limit many", "received batch 0", "/closed")) {
                assertThat(logs).filteredOn(log -> holds(log, bad)).as(bad).hasSize(1);
            }
            assertThat(logs).filteredOn(log -> holds(log, "divide by zero")).hasSize(1);
            assertThat(Stream.concat(logs.stream(), files("cluster").stream()))
                    .anyMatch(file -> holds(file, "proxy_next_upstream"))
                    .noneMatch(file -> holds(file, "first-password") || holds(file, "second-password"));
        });
    }

    private List<Path> files(String subdirectory) {
        try (Stream<Path> files = Files.walk(directory.resolve(subdirectory))) {
            return files.filter(Files::isRegularFile).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command in the checkout, and returns its output. */
    private static String prepare(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(MarkdownTable.root().toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(String.join(" ", command)).isZero();
        return output.strip();
    }

    private static boolean holds(Path file, String text) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param check runs before the cluster is destroyed */
    private void run(String page, List<String> servers, Runnable check) throws IOException {
        List<Snippet> blocks = Snippet.of(page).stream()
                .filter(block -> block.notRun().orElse("").startsWith("ExamplesIT runs"))
                .map(block -> block.withLines(this::withFreePorts))
                .toList();
        StoreCommand store = new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "PATH",
                        path(servers),
                        "STORE_CHECKOUT",
                        MarkdownTable.root().toAbsolutePath().normalize().toString(),
                        "STORE_NODE_WARM_UP",
                        "false",
                        "EXAMPLE",
                        MarkdownTable.root()
                                .resolve("docs/examples/payments")
                                .toAbsolutePath()
                                .toString(),
                        "PYTHONPATH",
                        MarkdownTable.root()
                                .resolve("clients/python/src")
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
            check.run();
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
                .replace(
                        "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420",
                        "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(basePort, basePort + 10, basePort + 20))
                .replace("start eu 127.0.0.1:7400", "start eu 127.0.0.1:" + basePort)
                .replace("start us 127.0.0.1:7500", "start us 127.0.0.1:" + (basePort + 100))
                .replace("cluster start", "cluster start --base-port " + basePort);
    }

    /** A PATH on which the page's servers exit with its shell, even if the shell is killed. */
    private String path(List<String> servers) throws IOException {
        Path wrappers = Files.createDirectory(directory.resolve("wrappers"));
        for (String program : servers) {
            Path wrapper = Files.writeString(
                    wrappers.resolve(Path.of(program).getFileName()),
                    "#!/bin/sh\nPATH=${PATH#*:}\nexec setpriv --pdeathsig TERM '" + program + "' \"$@\"\n");
            assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        }
        return wrappers
                + File.pathSeparator
                + directory.resolve("programs")
                + File.pathSeparator
                + Distribution.find().command().getParent()
                + File.pathSeparator
                + System.getenv("PATH");
    }
}
