package dev.store.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One process of {@link BareServer}. Like a node under light load, it runs only code from the compiler C1. */
public final class BareCluster extends Cluster {

    private BareCluster() {
        super(1, 1);
    }

    /** Starts the process and waits until it listens. */
    public static BareCluster start() {
        return started(new BareCluster());
    }

    @Override
    NodeCommand command(int node, Path own) {
        return new NodeCommand(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dio.netty.leakDetection.level=disabled",
                        "-Dlogback.configurationFile=bench-logback.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BareServer.class.getName(),
                        Integer.toString(port(node, 0))),
                Map.of());
    }

    @Override
    Role role(int node) {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port(node, 0))) {
            return Role.LEADER;
        } catch (IOException e) {
            return Role.UNKNOWN;
        }
    }
}
