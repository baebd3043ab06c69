package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand;
import dev.store.harness.ExternalCommand.Result;
import dev.store.harness.ExternalCommand.Running;
import dev.store.harness.HarnessException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A container of a pod, run as a plain process. The process has a mount namespace in which {@code /var} holds its volumes. It shares
 * the test's network namespace, so an address of its own replaces {@code 0.0.0.0}.
 */
final class ContainerProcess implements AutoCloseable {
    private static final AtomicInteger ADDRESSES = new AtomicInteger();
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    private final String address = ControlPlane.POD_NETWORK + ADDRESSES.incrementAndGet();
    private final Map<String, String> environment = new HashMap<>();
    private final Manifest container;
    private final ExternalCommand inside;
    private final Running main;

    /** @param directory holds the file {@code hosts}, which replaces DNS, and a directory for each claim */
    ContainerProcess(Manifest pod, Manifest container, Path directory) throws IOException {
        this.container = container;
        Path root = Files.createDirectory(directory.resolve(pod.text("metadata.name") + "@" + address));
        new PodVolumes(pod, address).mount(container, root, directory);
        URI api = URI.create(ControlPlane.shared().api().url());
        environment.put("KUBERNETES_SERVICE_HOST", api.getHost());
        environment.put("KUBERNETES_SERVICE_PORT", String.valueOf(api.getPort()));
        environment.put("HOME", root.toString());
        environment.put("PATH", Distribution.find().layout().resolve("bin") + ":" + System.getenv("PATH"));
        // These processes run too briefly to gain from the warm-up or the optimizing compiler.
        environment.put("STORE_NODE_WARM_UP", "false");
        environment.put(
                "JAVA_TOOL_OPTIONS",
                "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + directory.resolve("hosts") + " -Duser.home=" + root);
        if (container.text("image").endsWith(":" + PreviousRelease.TAG)) {
            environment.putAll(PreviousRelease.in(directory).environment());
        }
        for (Manifest variable : container.list("env")) {
            environment.put(
                    variable.text("name"),
                    variable.has("value")
                            ? expand(variable.text("value"))
                            : pod.text(variable.text("valueFrom.fieldRef.fieldPath")));
        }
        String enter = "mount -n --bind var /var && unset KUBECONFIG && exec \"$@\"";
        inside = new ExternalCommand(List.of("unshare", "--mount", "sh", "-c", enter, "sh"), root, environment);
        main = inside.start(Stream.concat(container.list("command").stream(), container.list("args").stream())
                .map(word -> expand(word.json().getAsString()))
                .toArray(String[]::new));
    }

    /** The output of a command that must have succeeded, without the JVM's note about its options. */
    static String succeeded(Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output().replaceAll("(?m)^Picked up .*\n", "").strip();
    }

    String address() {
        return address;
    }

    String log() {
        return main.printed();
    }

    /** Runs a shell script in the container, like {@code kubectl exec}. */
    Result tryExec(String script) {
        return inside.run("bash", "-ec", "export STORE_TIMEOUT=2m\n" + script);
    }

    String exec(String script) {
        return succeeded(tryExec(script));
    }

    void requireRunning() {
        if (!main.process().isAlive()) {
            throw new HarnessException("the container has exited:\n" + log());
        }
    }

    /** Repeats a script until it succeeds. Fails if the container exits first. */
    void awaitSuccess(String script) {
        Await.until(Await.TIMEOUT, script + "; see " + main.output(), () -> {
            requireRunning();
            boolean done = tryExec(script).exitCode() == 0;
            if (!done) {
                // Each attempt starts several processes.
                Await.sleep(Duration.ofMillis(300));
            }
            return done;
        });
    }

    /** Sends an HTTPS request to the client port, and returns the body followed by {@code HTTP STATUS}. */
    String request(String path, String... curlFlags) {
        Stream<String> curl = Stream.of(
                "curl", "-sSk", "--noproxy", "*", "-w", "\nHTTP %{http_code}", "https://" + address + ":7400" + path);
        return succeeded(inside.run(Stream.concat(curl, Stream.of(curlFlags)).toArray(String[]::new)));
    }

    /** The script for a probe, such as {@code readinessProbe}. Like a kubelet, it does not verify the certificate. */
    String probe(String name) {
        Manifest get = container.at(name + ".httpGet");
        Manifest port = container.list("ports").stream()
                .filter(each -> each.text("name").equals(get.text("port")))
                .findFirst()
                .orElseThrow();
        return "curl -fsSk --noproxy '*' %s://%s:%s%s"
                .formatted(get.text("scheme"), address, port.text("containerPort"), get.text("path"));
    }

    void awaitProbe(String name) {
        awaitSuccess(probe(name));
    }

    /** Waits until the container has exited with code 0. */
    void awaitCompletion() {
        succeeded(main.end());
    }

    /** Sends SIGTERM, and expects a graceful shutdown. */
    void stop() {
        main.process().destroy();
        awaitCompletion();
    }

    @Override
    public void close() {
        main.process().descendants().forEach(ProcessHandle::destroyForcibly);
        inside.close();
        main.process().onExit().join();
    }

    private String expand(String text) {
        return REFERENCE
                .matcher(text.replace("0.0.0.0", address))
                .replaceAll(reference ->
                        Matcher.quoteReplacement(environment.getOrDefault(reference.group(1), reference.group())));
    }
}
