package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.node.ExitCode;
import dev.store.server.node.runtime.ProcessLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output and exit codes of {@code store server}. */
class ServerMainTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    /**
     * Removes the JVM-wide handlers with which a node exits on a fatal error, because this JVM runs other tests too.
     */
    @AfterEach
    void removeProcessHandlers() {
        Thread.setDefaultUncaughtExceptionHandler(null);
        ProcessLog.open("info", error -> {});
    }

    @Test
    void helpNamesEveryFlagAndExitCode() {
        assertThat(run("server", "--help")).isEqualTo(ExitCode.OK);

        assertThat(text(out)).contains("Usage: store server", "--client.listen=", "Exit codes:", "70");
    }

    @Test
    void theVersionComesWithTheCommit() {
        assertThat(run("server", "--version")).isEqualTo(ExitCode.OK);

        assertThat(text(out))
                .matches("store \\d+\\.\\d+\\.\\d+\\S* \\(Java .+\\) commit \\S+\n")
                .doesNotContain("${");
    }

    @Test
    void printConfigPrintsToStandardOutput() {
        assertThat(run("server", "--print-config", "--node.name=x")).isEqualTo(ExitCode.OK);

        assertThat(text(out)).contains("name: x  # --node.name");
        assertThat(text(err)).isEmpty();
    }

    @Test
    void aBadConfigurationIsReportedInFullWithItsExitCode() {
        assertThat(run("server", "--node.nam=x", "--log.level=loud")).isEqualTo(ExitCode.BAD_SETTINGS);

        assertThat(text(err)).contains("--node.nam: unknown flag; did you mean --node.name?", "log.level: \"loud\"");
    }

    @Test
    void aPortInUseIsReportedWithItsProcess() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();

            assertThat(run("server", "--client.listen=127.0.0.1:" + port, "--node.data=" + directory))
                    .isEqualTo(ExitCode.ADDRESS_UNAVAILABLE);

            assertThat(text(err)).contains("client.listen: 127.0.0.1:" + port + ": the port is in use");
            if (Files.isReadable(Path.of("/proc/net/tcp"))) {
                assertThat(text(err))
                        .contains("by process " + ProcessHandle.current().pid());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft.listen", "http.listen", "dns.listen"})
    void eachListenerNamesItsOwnSettingBeforeAnyDataIsWritten(String key) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();

            assertThat(startWith(key, address)).isEqualTo(ExitCode.ADDRESS_UNAVAILABLE);

            assertThat(text(err))
                    .startsWith("store server: " + key + ": " + address + ": the port is in use")
                    .contains("stop that process or set " + key);
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void theDnsPortMustAlsoBeFreeForUdp() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();

            assertThat(startWith("dns.listen", address)).isEqualTo(ExitCode.ADDRESS_UNAVAILABLE);

            assertThat(text(err))
                    .startsWith("store server: dns.listen: " + address)
                    .contains("port is in use");
            assertThat(directory).isEmptyDirectory();
        }
    }

    private ExitCode startWith(String key, String address) {
        Map<String, String> flags = new HashMap<>(Map.of("client.listen", "127.0.0.1:0", "raft.listen", "127.0.0.1:0"));
        flags.put("node.data", directory.toString());
        flags.put(key, address);
        return run(flags.entrySet().stream()
                .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
                .toArray(String[]::new));
    }

    @Test
    void anAddressThatIsNotOursIsRefused() {
        assertThat(run("server", "--client.listen=192.0.2.1:7400", "--node.data=" + directory))
                .isEqualTo(ExitCode.ADDRESS_UNAVAILABLE);

        assertThat(text(err)).contains("client.listen: 192.0.2.1:7400", "(expected: an address of this machine)");
    }

    @Test
    void aDataDirectoryThatIsAFileIsRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "x");

        assertThat(run("server", "--client.listen=127.0.0.1:0", "--raft.listen=127.0.0.1:0", "--node.data=" + file))
                .isEqualTo(ExitCode.DATA_UNWRITABLE);

        assertThat(text(err)).contains("node.data: " + file + " is a file (expected: a directory)");
    }

    @Test
    void aDataDirectoryThatCannotBeCreatedIsRefused() {
        Path below = Path.of("/proc/store-data");

        assertThat(run("server", "--client.listen=127.0.0.1:0", "--raft.listen=127.0.0.1:0", "--node.data=" + below))
                .isEqualTo(ExitCode.DATA_UNWRITABLE);

        assertThat(text(err)).contains("node.data: " + below + " cannot be created");
    }

    private ExitCode run(String... arguments) {
        return new ServerMain(print(out), print(err), Map.of()).run(List.of(arguments));
    }

    private static PrintStream print(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
