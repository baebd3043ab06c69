package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.LiveConfig;
import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code config release rollback}. */
class ReleaseRollbackIT {
    @Test
    void releasesAreRolledBackOneAfterAnotherAndOnlyOnce(@TempDir Path home, @TempDir Path source) throws IOException {
        try (Cluster cluster = Cluster.start(1, Map.of());
                StoreClient client =
                        StoreClient.builder().endpoints(cluster.endpoints()).build();
                LiveConfig subscriber = client.config().follow().group("pay").open()) {
            subscriber.ready().join();
            InProcessCommand store = new InProcessCommand(
                    home,
                    Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s", "HOME", home.toString()));
            Path entry = Files.createDirectory(source.resolve("pay")).resolve("app.yaml");
            for (int fee = 1; fee <= 3; fee++) {
                Files.writeString(entry, "fee: " + fee);
                store.succeed("config apply " + source + " --stages 1 --soak 0s --yes");
            }
            assertThat(store.run("config release rollback 2").output()).contains("have been changed since");

            store.succeed("config release rollback 3");
            assertThat(store.run("config release rollback 3").output()).contains("has been rolled back already");
            store.succeed("config release rollback 2");

            assertThat(store.succeed("config get pay/app.yaml")).contains("fee: 1");
            assertThat(store.succeed("config release list").lines().filter(line -> line.contains("rolled back")))
                    .hasSize(2);
        }
    }
}
