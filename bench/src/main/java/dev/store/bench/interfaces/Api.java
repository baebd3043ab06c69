package dev.store.bench.interfaces;

import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Another system's HTTP API, and its real server. */
sealed interface Api permits ConsulApi, EurekaApi, SpringApi {
    /** The APIs by the names of their resources. */
    static Map<String, Api> all() {
        return new TreeMap<>(Map.of("consul", new ConsulApi(), "eureka", new EurekaApi(), "spring", new SpringApi()));
    }

    /** What precedes the API's paths in Store. */
    String prefix();

    /** The headers that its usual clients send. */
    Map<String, String> headers();

    Target startPeer(Path directory);

    /** Adds what the data has more than before to both systems. */
    void seed(Target store, Target peer, DataSet before, DataSet data);

    /** Starts a server of {@code tests/compat/peers}, with the JVM's default compilers and collector. */
    static Target startJava(
            String name, String mainClass, String prefix, String readyPath, Path directory, String... options) {
        int port = Ports.free();
        List<String> command = new ArrayList<>(PeerProcess.java(name, mainClass, List.of(options)));
        command.removeIf(word -> word.startsWith("-X"));
        command.add(1, "-Xmx2g");
        command.addAll(List.of(
                "--server.address=127.0.0.1", "--server.port=" + port, "--server.tomcat.max-keep-alive-requests=-1"));
        PeerProcess process = PeerProcess.start(command, Map.of(), directory.resolve(name + ".log"));
        Target target = new Target(List.of("127.0.0.1:" + port), prefix, List.of(process.pid()), process::close);
        var _ = process.awaitReady(() -> {
            try (Driver driver = new Driver(target, Map.of())) {
                driver.sendToEach(new Script.Step("GET", readyPath, ""));
                return true;
            } catch (Exception notYet) {
                return false;
            }
        });
        return target;
    }
}
