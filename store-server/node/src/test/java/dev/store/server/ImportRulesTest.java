package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the build's import rules on sources that violate them, with one source for each forbidden dependency inside the
 * server.
 */
@Timeout(120)
class ImportRulesTest {
    private static final Path RULES = Path.of("..", "config", "checkstyle");

    /** An importing package, and a class that it must not import. */
    private static final Map<String, String> FORBIDDEN = Map.ofEntries(
            Map.entry("settings", "service.kv.KvModule"),
            Map.entry("core.http", "compat.etcd.EtcdModule"),
            Map.entry("core.module", "service.locks.LockModule"),
            Map.entry("core.records", "StoreServer"),
            Map.entry("service.kv", "service.maintenance.MaintenanceModule"),
            Map.entry("service.discovery.checks", "service.configuration.ConfigModule"),
            Map.entry("service.locks", "compat.dns.DnsModule"),
            Map.entry("service.added", "service.quota.QuotaModule"),
            Map.entry("compat.etcd", "service.discovery.DiscoveryModule"),
            Map.entry("compat.eureka", "compat.consul.ConsulModule"),
            Map.entry("compat.spring", "process.training.Training"),
            Map.entry("console", "service.access.AccessModule"));

    /** An importing package, and a class that it may import. */
    private static final Map<String, String> ALLOWED = Map.of(
            "service.other", "core.module.ServerModule",
            "service.kv.ranges", "service.kv.KvService",
            "compat.etcd.json", "core.http.Routes");

    @TempDir
    Path sources;

    @Test
    void eachForbiddenDirectionFailsTheBuild() throws Exception {
        write(FORBIDDEN);
        write(ALLOWED);

        Process process =
                new ProcessBuilder(command()).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isNotZero();
        List<String> refused = said.lines()
                .filter(line -> line.contains("[ImportControl]"))
                .map(line -> line.replaceAll(".*Disallowed import - dev\\.store\\.server\\.(.*)\\. \\[.*", "$1"))
                .toList();
        assertThat(refused).containsExactlyInAnyOrderElementsOf(FORBIDDEN.values());
    }

    private void write(Map<String, String> imports) throws IOException {
        for (Map.Entry<String, String> one : imports.entrySet()) {
            Path directory = Files.createDirectories(sources.resolve(one.getKey()));
            Files.writeString(
                    directory.resolve("Importer.java"),
                    "package dev.store.server." + one.getKey() + ";\n\nimport dev.store.server." + one.getValue()
                            + ";\n\n/** Imports. */\nclass Importer {}\n");
        }
    }

    private List<String> command() throws IOException {
        Path properties = Files.writeString(
                sources.resolve("checkstyle.properties"),
                "config.dir=" + RULES.toRealPath().toString().replace("\\", "/") + "\n");
        return new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                Objects.requireNonNull(System.getProperty("java.class.path")),
                "com.puppycrawl.tools.checkstyle.Main",
                "-c",
                RULES.resolve("checkstyle.xml").toString(),
                "-p",
                properties.toString(),
                sources.toString()));
    }
}
