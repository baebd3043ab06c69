package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Bytes;
import dev.store.api.client.Op;
import dev.store.api.client.StoreClient;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A backward-compatibility fixture with the checkpoints of two migrations that a quota has interrupted. Each checkpoint has a sum, and
 * in the first format also hashes in doubt. A second cluster of Store acts as the etcd and the Consul to copy from.
 */
final class InterruptedMigrations implements AutoCloseable {
    private static final List<String> SYSTEMS = List.of("etcd", "consul");
    private static final String FLAGS = "from-consul/kept\0consul/meta";

    private final Cluster cluster = Cluster.start(1, Map.of("cluster.name", "source"));
    private final StoreClient source = connect(cluster.endpoints());
    private final StoreClient target;
    private final StoreCommand store;
    private final Release release;

    InterruptedMigrations(Release release, Path directory, Node node) {
        this.release = release;
        target = connect(node.clientEndpoint());
        store = Release.command(directory, node);
    }

    void record() throws IOException {
        fillSource();
        SYSTEMS.forEach(system -> migrate(system, 0));
        changeSource();
        run(0, "namespace quota default --keys 1");
        SYSTEMS.forEach(system -> assertThat(migrate(system, 5)).contains("quota"));
        run(0, "namespace quota default --keys 0");
        Files.writeString(release.migrationSource(), cluster.endpoints() + "\n");
    }

    void resume() throws IOException {
        fillSource();
        changeSource();
        for (String system : SYSTEMS) {
            String prefix = "from-" + system + "/";
            readdress(system + "/default/" + prefix);
            assertThat(target.kv().get(prefix + "changed").join().utf8()).hasValue("old");

            target.kv().put(prefix + "foreign", "x").join();
            assertThat(migrate(system, 5)).contains("since the migration wrote it");
            target.kv().delete(prefix + "foreign").join();

            assertThat(migrate(system, 0)).contains("verified");
            assertThat(List.of("kept", "changed", "added"))
                    .map(key -> target.kv().get(prefix + key).join().utf8().orElseThrow())
                    .containsExactly("old", "new", "new");
        }
        assertThat(target.kv().get(FLAGS).join().utf8()).hasValue("42 0");
    }

    /** A checkpoint names its source, whose port differs in each run. All other bytes stay as they were recorded. */
    private void readdress(String key) throws IOException {
        String recorded = Files.readString(release.migrationSource()).strip();
        assertThat(cluster.endpoints()).hasSameSizeAs(recorded);
        var checkpoints = target.namespace("migrations").kv();
        byte[] before =
                checkpoints.get(key).join().entry().orElseThrow().value().toByteArray();
        byte[] after = new String(before, StandardCharsets.ISO_8859_1)
                .replace(recorded, cluster.endpoints())
                .getBytes(StandardCharsets.ISO_8859_1);
        checkpoints.put(Op.put(Bytes.of(key), Bytes.of(after))).join();
    }

    private void fillSource() {
        put("kept", "old");
        put("changed", "old");
        source.kv().put(FLAGS, "42 0").join();
    }

    private void changeSource() {
        put("changed", "new");
        put("added", "new");
    }

    private void put(String key, String value) {
        SYSTEMS.forEach(
                system -> source.kv().put("from-" + system + "/" + key, value).join());
    }

    private String migrate(String system, int exitCode) {
        return run(exitCode, "migrate from " + system + " " + cluster.endpoints() + " --prefix from-" + system + "/");
    }

    private String run(int exitCode, String line) {
        StoreCommand.Result result = store.run(line.split(" ", -1));
        assertThat(result.exitCode()).as("%s: %s", line, result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private static StoreClient connect(String endpoint) {
        return StoreClient.connect(endpoint).timeout(Duration.ofMinutes(1));
    }

    @Override
    public void close() {
        source.close();
        target.close();
        cluster.close();
    }
}
