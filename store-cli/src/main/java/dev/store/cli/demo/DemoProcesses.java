package dev.store.cli.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Manages the demo's child processes, and always stops them, by process id, when the demo finishes. */
final class DemoProcesses implements AutoCloseable {
    private final List<String> command;
    private final Map<String, String> variables;
    private final Map<String, Process> processes = new LinkedHashMap<>();

    /**
     * Creates the manager without starting a process.
     *
     * @param endpoints the endpoints of the cluster
     * @param namespace the namespace of the demo
     * @param variables the connection settings; passed in the environment, because other local users can see arguments
     */
    DemoProcesses(String endpoints, String namespace, Map<String, String> variables) {
        this.variables = variables;
        String java = System.getProperty("java.home") + "/bin/java";
        command = List.of(
                java,
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                PaymentsProcess.class.getName(),
                endpoints,
                namespace);
    }

    /** Starts an instance; {@link #awaitReady} waits for it. */
    void start(String name, String zone, String entry) throws IOException {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of(name, zone, entry));
        ProcessBuilder builder = new ProcessBuilder(all).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().removeIf(variable -> variable.startsWith("STORE_"));
        builder.environment().putAll(variables);
        processes.put(name, builder.start());
    }

    /** Waits until all instances are serving and registered, and returns their ports by name. */
    Map<String, Integer> awaitReady() throws IOException {
        Map<String, Integer> ports = new LinkedHashMap<>();
        for (Map.Entry<String, Process> started : processes.entrySet()) {
            BufferedReader output = new BufferedReader(
                    new InputStreamReader(started.getValue().getInputStream(), StandardCharsets.UTF_8));
            String line = output.readLine();
            while (line != null && !line.startsWith("ready ")) {
                line = output.readLine();
            }
            if (line == null) {
                throw new IOException("instance " + started.getKey()
                        + " exited before it was ready (expected: a line \"ready\"); see its output above");
            }
            ports.put(started.getKey(), Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)));
        }
        return ports;
    }

    long pid(String name) {
        return process(name).pid();
    }

    /** Kills an instance with SIGKILL, so that it cannot deregister. */
    void kill(String name) {
        process(name).destroyForcibly();
    }

    private Process process(String name) {
        Process process = processes.get(name);
        if (process == null) {
            throw new IllegalArgumentException("instance: " + name + " (expected: one that was started)");
        }
        return process;
    }

    @Override
    public void close() {
        for (Process process : processes.values()) {
            try {
                process.getOutputStream().close();
                if (!process.waitFor(3, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                }
            } catch (IOException e) {
                process.destroyForcibly();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                process.destroyForcibly();
            }
        }
    }
}
