package dev.store.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link HostProgram} in JVMs that are configured for another purpose. */
class HostJvmIT {
    @TempDir
    Path directory;

    @Test
    void parallelJvmsWithAnyHeapIgnoreTheirEnvironmentAndLeaveNothingBehind() throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("temporary files"));
        Path applicationLog = directory.resolve("application.log");
        Files.writeString(directory.resolve("logback.xml"), """
                <configuration>
                  <appender name="file" class="ch.qos.logback.core.FileAppender">
                    <file>%s</file>
                    <encoder><pattern>%%msg%%n</pattern></encoder>
                  </appender>
                  <root level="info"><appender-ref ref="file"/></root>
                </configuration>
                """.formatted(applicationLog));

        try (ServerSocket realCluster = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Process small = start("96m", 3, temporary, realCluster);
            Process large = start("32g", 1, temporary, realCluster);
            try {
                assertSucceeds(small, "96m");
                assertSucceeds(large, "32g");
            } finally {
                small.destroyForcibly();
                large.destroyForcibly();
            }
            realCluster.setSoTimeout(1);
            assertThatThrownBy(realCluster::accept).isInstanceOf(SocketTimeoutException.class);
        }

        assertThat(temporary).isEmptyDirectory();
        assertThat(applicationLog).doesNotExist();
    }

    private Process start(String heap, int nodes, Path temporary, ServerSocket realCluster) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap,
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-Dlogback.configurationFile=" + directory.resolve("logback.xml"),
                "-cp",
                System.getProperty("java.class.path"),
                HostProgram.class.getName(),
                Integer.toString(nodes));
        String endpoint = "127.0.0.1:" + realCluster.getLocalPort();
        builder.environment()
                .putAll(Map.of(
                        "STORE_ENDPOINTS",
                        endpoint,
                        "STORE_CLUSTER_MEMBERS",
                        "real=" + endpoint + "/" + endpoint,
                        "STORE_CONFIG",
                        directory.resolve("missing.yaml").toString(),
                        "STORE_CA",
                        directory.resolve("missing.pem").toString(),
                        "STORE_TLS_MODE",
                        "require",
                        "STORE_TOKEN",
                        "not-a-token"));
        return builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve(heap + ".out").toFile())
                .start();
    }

    private void assertSucceeds(Process process, String heap) throws IOException, InterruptedException {
        boolean exited = process.waitFor(5, TimeUnit.MINUTES);
        String output = Files.readString(directory.resolve(heap + ".out"));
        System.out.println(output);
        assertThat(exited).as(output).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
        assertThat(output).contains("serving on 127.0.0.1:");
    }
}
