package dev.store.server.regions;

import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that share two regions of one node each, with links both ways. Each test has its own namespace. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TwoRegions {

    private final AtomicInteger tests = new AtomicInteger();

    Region eu;
    Region us;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Map<String, String> settings = Map.of("dns.listen", TestCluster.OWN_PORT, "nacos.listen", TestCluster.OWN_PORT);
        eu = new Region(directory.resolve("eu"), "eu", 1, settings);
        us = new Region(directory.resolve("us"), "us", 1, settings);
        eu.linkTo(us);
        us.linkTo(eu);
    }

    @BeforeEach
    void chooseNamespace() {
        useNamespace("test-" + tests.incrementAndGet());
    }

    void useNamespace(String name) {
        eu.namespace = name;
        us.namespace = name;
    }

    /** Makes changes in the source while the link is cut, and waits until the copy has caught up. */
    void duringOutage(Runnable changes) {
        us.door.refuse(true);
        us.door.drop();
        try {
            eu.awaitError(us, "cannot be read");
            changes.run();
        } finally {
            us.door.refuse(false);
        }
        eu.awaitCurrent(us);
    }

    @AfterAll
    void stop() {
        eu.close();
        us.close();
    }
}
