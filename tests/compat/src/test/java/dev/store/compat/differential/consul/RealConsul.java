package dev.store.compat.differential.consul;

import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A real Consul server in development mode, which keeps its state in memory and listens on free loopback ports. */
public final class RealConsul implements AutoCloseable {
    /** The name that Store gives to the node of a caller on loopback. With it, both servers report the same node. */
    public static final String LOOPBACK_NODE = "127.0.0.1";

    private final PeerProcess process;
    private final ConsulHttp http;
    private final int dnsPort;

    private RealConsul(PeerProcess process, ConsulHttp http, int dnsPort) {
        this.process = process;
        this.http = http;
        this.dnsPort = dnsPort;
    }

    /** Starts a server and waits until its own node is in the catalog. Its log is {@code consul.log} in the directory. */
    public static RealConsul start(Path directory, String nodeName) {
        int httpPort = Ports.free();
        int dnsPort = Ports.free();
        List<String> command = List.of(
                PeerProcess.program("consul"),
                "agent",
                "-dev",
                "-node=" + nodeName,
                "-bind=127.0.0.1",
                "-client=127.0.0.1",
                "-log-level=warn",
                "-http-port=" + httpPort,
                "-dns-port=" + dnsPort,
                "-server-port=" + Ports.free(),
                "-serf-lan-port=" + Ports.free(),
                "-serf-wan-port=-1",
                "-grpc-port=-1",
                "-hcl=disable_update_check = true",
                "-hcl=connect { enabled = false }");
        ConsulHttp http = new ConsulHttp("127.0.0.1:" + httpPort);
        PeerProcess process = PeerProcess.start(
                        command, Map.of("CHECKPOINT_DISABLE", "1"), directory.resolve("consul.log"))
                .awaitReady(() -> http.get("health/node/" + nodeName).body().contains("serfHealth")
                        && http.get("catalog/node/" + nodeName).body().contains("\"wan\""));
        return new RealConsul(process, http, dnsPort);
    }

    public ConsulHttp http() {
        return http;
    }

    /** The port of the DNS interface on 127.0.0.1, for UDP and TCP. */
    public int dnsPort() {
        return dnsPort;
    }

    @Override
    public void close() {
        process.close();
    }
}
