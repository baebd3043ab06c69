package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.e2e.docs.Machine.Job;
import dev.store.harness.StoreCommand.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stands in for systemctl on a {@link Machine}. It runs the installed units with their commands, variables and directories.
 * It applies no sandboxing, restarts nothing, and never fires a timer.
 */
final class FakeSystemd {
    private static final Map<String, String> DIRECTORIES =
            Map.of("StateDirectory", "/var/lib/", "CacheDirectory", "/var/cache/", "LogsDirectory", "/var/log/");

    private final Machine machine;
    private final Map<String, Job> running = new HashMap<>();

    FakeSystemd(Machine machine) {
        this.machine = machine;
    }

    /** Runs a line that begins with systemctl. */
    void execute(String line) throws IOException, InterruptedException {
        List<String> words = List.of(line.replace(" --now", "-now").split(" ", -1));
        for (String name : words.subList(2, words.size())) {
            String unit = name.contains(".") ? name : name + ".service";
            assertThat(file(unit)).exists();
            switch (words.get(1)) {
                case "start", "enable-now" -> start(unit);
                case "disable-now" -> stop(unit);
                default -> throw new AssertionError("unsupported command: " + line);
            }
        }
    }

    /** The services that have been started and not stopped. */
    List<Job> services() {
        return List.copyOf(running.values());
    }

    private void start(String unit) throws IOException, InterruptedException {
        if (unit.endsWith(".timer")) {
            assertThat(file(unit.replace(".timer", ".service"))).exists();
            return;
        }
        List<String> lines = Files.readAllLines(file(unit));
        StringBuilder script =
                new StringBuilder("umask " + values(lines, "UMask").get(0) + "\n");
        DIRECTORIES.forEach(
                (key, parent) -> values(lines, key).forEach(name -> script.append("mkdir -p " + parent + name + "\n")));
        script.append("exec ").append(values(lines, "ExecStart").get(0));
        Job job = machine.start(machine.localize(script.toString()), environment(lines));
        if (values(lines, "Type").contains("oneshot")) {
            Result result = job.finish();
            assertThat(result.exitCode()).as("%s: %s", unit, result.output()).isZero();
        } else {
            running.put(unit, job);
        }
    }

    private void stop(String unit) throws InterruptedException {
        Job job = running.remove(unit);
        if (job != null) {
            job.process().destroy();
            Result result = job.finish();
            assertThat(result.exitCode()).as("%s: %s", unit, result.output()).isZero();
        }
    }

    private Map<String, String> environment(List<String> lines) throws IOException {
        List<String> assignments = new ArrayList<>(values(lines, "Environment"));
        for (String file : values(lines, "EnvironmentFile")) {
            assignments.addAll(Files.readAllLines(machine.path(file.replaceFirst("^-", ""))));
        }
        Map<String, String> environment = new HashMap<>();
        for (String assignment : assignments) {
            if (!assignment.isBlank() && !assignment.startsWith("#")) {
                String[] parts = assignment.split("=", 2);
                environment.put(parts[0], machine.localize(parts[1]));
            }
        }
        return environment;
    }

    private Path file(String unit) {
        return machine.path("/etc/systemd/system/" + unit);
    }

    private static List<String> values(List<String> lines, String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }
}
