package dev.store.compat.differential.zookeeper;

import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real standalone ZooKeeper on loopback, with TTL nodes, the scheme x509 and all four-letter words enabled. */
public final class RealZooKeeper implements AutoCloseable {
    private final PeerProcess process;
    private final int port;

    private RealZooKeeper(PeerProcess process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Starts a ZooKeeper that deletes expired nodes promptly. */
    public static RealZooKeeper start(Path directory) {
        return start(directory, Timing.FAST);
    }

    /** Starts ZooKeeper with its files in a new directory, and waits until it serves requests. */
    static RealZooKeeper start(Path directory, Timing timing, String... jvmOptions) {
        int port = Ports.free();
        Path config = directory.resolve("zoo.cfg");
        try {
            Files.createDirectories(directory);
            Files.writeString(config, """
                    tickTime=200
                    dataDir=%s
                    clientPortAddress=127.0.0.1
                    clientPort=%d
                    minSessionTimeout=%d
                    maxSessionTimeout=%d
                    maxClientCnxns=0
                    forceSync=no
                    preAllocSize=1024
                    extendedTypesEnabled=true
                    authProvider.1=org.apache.zookeeper.server.auth.X509AuthenticationProvider
                    4lw.commands.whitelist=*
                    admin.enableServer=false
                    """.formatted(
                            directory.resolve("data"), port, timing.minSessionMillis(), timing.maxSessionMillis()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(PeerProcess.java(
                "zookeeper", "org.apache.zookeeper.server.ZooKeeperServerMain", List.of(config.toString())));
        command.add(1, "-Dznode.container.checkIntervalMs=" + timing.containerCheckMillis());
        command.addAll(1, List.of(jvmOptions));
        PeerProcess process = PeerProcess.start(command, Map.of(), directory.resolve("zookeeper.log"));
        return new RealZooKeeper(process.awaitReady(() -> isServing(port)), port);
    }

    static boolean isServing(int port) {
        return Connection.ask(port, "srvr").contains("Mode: ");
    }

    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    Server server() {
        return new Server(List.of(port));
    }

    @Override
    public void close() {
        process.close();
    }
}
