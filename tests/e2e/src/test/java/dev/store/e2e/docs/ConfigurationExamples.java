package dev.store.e2e.docs;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import java.nio.file.Path;
import java.time.Duration;

/** The Java example of docs/guides/configuration.md. The page's Java block must be an excerpt of this file. */
final class ConfigurationExamples {
    private ConfigurationExamples() {}

    /** Runs the example. */
    static void run(String endpoints, Path directory) throws InterruptedException {
        try (StoreClient store = StoreClient.connect(endpoints)) {
            store.config()
                    .publish(Draft.of("shop/limits.yaml", "max: 250").as(ConfigFormat.YAML))
                    .join();
            try (LiveConfig config = store.config()
                    .follow()
                    .entry("shop/limits.yaml")
                    .as(Identity.ofApplication().label("zone", "b"))
                    .cachedIn(directory)
                    .open(Duration.ofSeconds(10))) {
                config.onKey("shop/limits.yaml", "max", (before, now) -> System.out.println(before + " -> " + now));
                long max = config.values("shop/limits.yaml").integer("max", 100);
                System.out.println("at most " + max);
            }
        }
    }
}
