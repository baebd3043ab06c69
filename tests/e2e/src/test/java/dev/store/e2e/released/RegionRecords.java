package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A backward-compatibility fixture with the records of feature level 14: a link, an import with a copied service and group, a failover, a
 * standby and an evacuation.
 */
final class RegionRecords {
    /** The recorded node's region. It is Consul's default datacenter, so that the other records stay the same. */
    static final String REGION = "dc1";

    private static final String IN = " -n regions";
    private static final int READ_ONLY_COPY = 5;

    private RegionRecords() {}

    private static Path file(Release release) {
        return release.directory().resolve("linked-region.txt");
    }

    static void record(Release release, InProcessCommand store, Path scratch) throws IOException {
        try (Cluster us = Cluster.start(1, Map.of("cluster.region", "us"))) {
            InProcessCommand source = Release.inProcess(scratch, us.leader());
            source.succeed("service register pay 10.2.0.1:80 --node us-1" + IN);
            source.succeed("config publish shared/pay.yaml 'limit: 1'" + IN);
            store.succeed("region add us " + us.leader().clientEndpoint() + " --plaintext");
            store.succeed("region import us --service 'pay*' --group shared" + IN);
            store.succeed("service policy basic --standby-for pay" + IN);
            store.succeed("service policy pay --failover us,service:basic --failover-return 1m" + IN);
            Await.until(
                    Await.TIMEOUT,
                    "a failover",
                    () -> store.run("service resolve pay" + IN).output().contains("10.2.0.1"));
            store.succeed("region evacuate");
        }
        // Otherwise the leader would write this later, and change the revision that the recorded commands print.
        Await.until(
                Duration.ofMinutes(2),
                "stale copies",
                () -> !store.run("region status -o json")
                        .output()
                        .toLowerCase(Locale.ROOT)
                        .contains("fresh"));
        Files.writeString(file(release), "us\n");
    }

    /**
     * Returns how a recorded output changes after a start. A new leader rewrites one record for each of the two copies, so the
     * cluster's revision is two higher.
     */
    static UnaryOperator<JsonElement> afterStart(Release release, InProcessCommand store, Cluster cluster) {
        if (!Files.exists(file(release))) {
            return UnaryOperator.identity();
        }
        Await.until(
                Await.TIMEOUT,
                "both copies to try their source",
                () -> !store.run("region status -o json").output().contains("\"error\":\"\""));
        long now = cluster.revision();
        JsonPrimitive recorded = new JsonPrimitive(now - 2);
        return output -> {
            JsonElement shifted = output.deepCopy();
            for (String field : List.of("revision", "header_revision")) {
                if (shifted instanceof JsonObject object && recorded.equals(object.get(field))) {
                    object.addProperty(field, now);
                }
            }
            return shifted;
        };
    }

    /** Checks the records, if the release has them. The source no longer exists. */
    static void check(Release release, InProcessCommand store) {
        if (!Files.exists(file(release))) {
            return;
        }
        assertThat(store.succeed("service resolve pay" + IN)).contains("10.2.0.1:80");
        assertThat(store.succeed("service resolve pay --from-region us" + IN)).contains("10.2.0.1:80");
        assertThat(store.run("region status -o json").output()).contains("\"evacuated\":true", "pay*", "service:basic");
        assertThat(store.run("config publish shared/pay.yaml 'limit: 2'" + IN).exitCode())
                .isEqualTo(READ_ONLY_COPY);
        store.succeed("region detach us --yes" + IN);
        assertThat(store.succeed("config get shared/pay.yaml" + IN)).contains("limit: 1");
        store.succeed("config publish shared/pay.yaml 'limit: 2'" + IN);
    }
}
