package dev.store.compat.migration;

import com.google.common.net.HostAndPort;
import dev.store.harness.Await;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Debian's ClickHouse server on loopback. A later server in the same directory has the same tables. */
final class ClickHouse implements AutoCloseable {
    private final int port = Ports.free();
    private final PeerProcess process;

    /** The name of the directory is the macro {@code {replica}}. */
    ClickHouse(Path directory, String zooKeeper) throws IOException {
        HostAndPort coordinator = HostAndPort.fromString(zooKeeper);
        Path config = Files.writeString(Files.createDirectories(directory).resolve("config.xml"), """
                <yandex>
                  <logger><level>information</level><console>1</console></logger>
                  <listen_host>127.0.0.1</listen_host>
                  <http_port>%d</http_port>
                  <tcp_port>%d</tcp_port>
                  <interserver_http_host>127.0.0.1</interserver_http_host>
                  <interserver_http_port>%d</interserver_http_port>
                  <keep_alive_timeout>1</keep_alive_timeout>
                  <path>%s/</path>
                  <timezone>UTC</timezone>
                  <mark_cache_size>10000000</mark_cache_size>
                  <macros><replica>%s</replica></macros>
                  <zookeeper>
                    <node><host>%s</host><port>%d</port></node>
                    <operation_timeout_ms>30000</operation_timeout_ms>
                  </zookeeper>
                  <profiles><default/></profiles>
                  <quotas><default/></quotas>
                  <users><default>
                    <password/><networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota>
                  </default></users>
                </yandex>
                """.formatted(
                        port,
                        Ports.free(),
                        Ports.free(),
                        directory.toAbsolutePath(),
                        directory.getFileName(),
                        coordinator.getHost(),
                        coordinator.getPort()));
        process = PeerProcess.start(
                        List.of("/usr/sbin/clickhouse-server", "--config-file=" + config.toAbsolutePath()),
                        Map.of(),
                        directory.resolve("clickhouse.log"))
                .awaitReady(() -> Shell.succeeds(curl("SELECT 1")));
    }

    String query(String sql) {
        return Shell.run(curl(sql)).strip();
    }

    void await(String sql, String result) {
        Await.until(Await.TIMEOUT, result + " from " + sql, () -> query(sql).equals(result));
    }

    void awaitWritable() {
        await("SELECT sum(is_readonly) FROM system.replicas", "0");
    }

    /** Stops the server as an operator does, which ends its session. */
    void stop() {
        process.terminate(Await.TIMEOUT).join();
    }

    private String[] curl(String sql) {
        return new String[] {
            "curl", "-sS", "--fail-with-body", "--noproxy", "*", "--data-binary", sql, "http://127.0.0.1:" + port
        };
    }

    @Override
    public void close() {
        process.close();
    }
}
