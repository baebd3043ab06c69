package dev.store.compat.differential.etcd;

import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real etcd cluster of one member, on loopback. */
public final class RealEtcd implements AutoCloseable {
    private final PeerProcess process;
    private final EtcdConnection connection;

    private RealEtcd(PeerProcess process, EtcdConnection connection) {
        this.process = process;
        this.connection = connection;
    }

    /** Starts etcd with its data and log in a directory, and waits until it serves requests. */
    public static RealEtcd start(Path directory, String... flags) {
        String endpoint = "127.0.0.1:" + Ports.free();
        String peerUrl = "http://127.0.0.1:" + Ports.free();
        List<String> command = new ArrayList<>(List.of(
                PeerProcess.program("etcd"),
                "--name=n1",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=http://" + endpoint,
                "--advertise-client-urls=http://" + endpoint,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=n1=" + peerUrl,
                "--unsafe-no-fsync",
                "--log-level=error"));
        command.addAll(List.of(flags));
        PeerProcess process = PeerProcess.start(command, Map.of(), directory.resolve("etcd.log"));
        EtcdConnection connection = new EtcdConnection(endpoint);
        process.awaitReady(connection::isHealthy);
        return new RealEtcd(process, connection);
    }

    public String endpoint() {
        return connection.endpoint();
    }

    EtcdConnection connection() {
        return connection;
    }

    @Override
    public void close() {
        connection.close();
        process.close();
    }
}
