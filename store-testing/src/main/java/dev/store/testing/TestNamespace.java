package dev.store.testing;

import dev.store.api.client.StoreClient;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A namespace of an {@link EmbeddedStore} that was empty when it was created. Keys, leases, configuration, services and locks
 * belong to a namespace. Users, roles, membership and the revision counter belong to the whole cluster. Thread-safe.
 */
public final class TestNamespace implements AutoCloseable {
    /** Longer than the client's default, so that a pause of a busy build machine does not fail a test. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final String endpoints;
    private final StoreClient client;
    private final Consumer<TestNamespace> onClose;

    TestNamespace(String name, String endpoints, Consumer<TestNamespace> onClose) {
        this.name = name;
        this.endpoints = endpoints;
        this.onClose = onClose;
        this.client = StoreClient.builder()
                .endpoints(endpoints)
                .namespace(name)
                .timeout(TIMEOUT)
                .build();
    }

    /** Returns the name of the namespace, for code that builds its own client. */
    public String name() {
        return name;
    }

    /** Returns the endpoints of the cluster, for code that builds its own client. */
    public String endpoints() {
        return endpoints;
    }

    /** Returns the client for this namespace, always the same one. Its calls time out after 30 seconds. */
    public StoreClient client() {
        return client;
    }

    /** Closes the client. The data stays until the cluster is closed, and the name is never used again. */
    @Override
    public void close() {
        client.close();
        onClose.accept(this);
    }

    @Override
    public String toString() {
        return name + " at " + endpoints;
    }
}
