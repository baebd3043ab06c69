package dev.store.bench.interfaces;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The servers of one API's benchmark, which stop together. */
final class Testbed implements AutoCloseable {
    static final int NODES = 3;

    private final Path home;
    private final List<Cluster> clusters = new ArrayList<>();
    private final List<PeerProcess> servers = new ArrayList<>();

    Testbed(Path home) {
        this.home = home;
    }

    /** The root of the checkout. */
    Path home() {
        return home;
    }

    <C extends Cluster> C add(C cluster) {
        clusters.add(cluster);
        return cluster;
    }

    /** Starts Store with its defaults. */
    LocalCluster startStore() {
        return add(LocalCluster.start(home, NODES, ""));
    }

    /** Starts Store with its defaults and the ports of Nacos. */
    LocalCluster startStoreWithNacos() {
        return add(LocalCluster.startWithNacos(new Distribution(home).layout(), NODES, 0, false));
    }

    /** A server of {@code tests/compat/peers}. It is ready when it serves the path. */
    record JavaServer(String name, String mainClass, String readyPath, List<String> options) {}

    /** Starts a server with the JVM's default compilers and collector. */
    Target start(JavaServer server, Path directory, String prefix, Map<String, String> headers) {
        int port = Ports.free();
        List<String> command = new ArrayList<>(PeerProcess.java(server.name, server.mainClass, server.options));
        command.removeIf(word -> word.startsWith("-X"));
        command.add(1, "-Xmx2g");
        command.addAll(List.of(
                "--server.address=127.0.0.1", "--server.port=" + port, "--server.tomcat.max-keep-alive-requests=-1"));
        PeerProcess process = PeerProcess.start(command, Map.of(), directory.resolve(server.name + ".log"));
        servers.add(process);
        Target target = Target.http(server.name, List.of("127.0.0.1:" + port), List.of(process.pid()), prefix, headers);
        var _ = process.awaitReady(() -> {
            try (Driver driver = new Driver(target, 1)) {
                driver.sendAll(List.of(new Script.Step("GET", server.readyPath, "")));
                return true;
            } catch (Exception notYet) {
                return false;
            }
        });
        return target;
    }

    void checkAlive() {
        clusters.forEach(Cluster::checkAlive);
    }

    @Override
    public void close() {
        servers.forEach(PeerProcess::close);
        clusters.forEach(Cluster::close);
    }
}
