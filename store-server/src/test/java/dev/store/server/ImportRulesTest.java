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

/** The build's own rules on sources that break them: one for each direction that is forbidden inside the server. */
@Timeout(120)
class ImportRulesTest {
    private static final Path RULES = Path.of("..", "config", "checkstyle");

    /** Importing package, and what it must not import. */
    private static final Map<String, String> FORBIDDEN = Map.ofEntries(
            Map.entry("settings", "edge.GrpcPort"),
            Map.entry("edge", "records.Records"),
            Map.entry("records", "face.Core"),
            Map.entry("member", "records.Records"),
            Map.entry("watch", "keys.KvModule"),
            Map.entry("snapshots", "maintenance.MaintenanceModule"),
            Map.entry("http", "etcd.EtcdModule"),
            Map.entry("face", "locks.LockModule"),
            Map.entry("keys", "maintenance.MaintenanceModule"),
            Map.entry("maintenance", "keys.KvModule"),
            Map.entry("discovery", "configuration.ConfigModule"),
            Map.entry("configuration", "locks.LockModule"),
            Map.entry("locks", "discovery.DiscoveryModule"),
            Map.entry("etcd", "discovery.DiscoveryModule"),
            Map.entry("etcd.json", "etcd.EtcdModule"),
            Map.entry("facethatisnew", "etcd.EtcdModule"));

    /** The same for what is allowed, so that the rules are not just strict with everything. */
    private static final Map<String, String> ALLOWED = Map.of(
            "facethatisneweither", "face.Core",
            "keys.of", "edge.Reads",
            "etcd.json.of", "http.Routes");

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
            Path folder = Files.createDirectories(sources.resolve(one.getKey()));
            Files.writeString(
                    folder.resolve("Importer.java"),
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
