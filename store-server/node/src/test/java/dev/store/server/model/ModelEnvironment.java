package dev.store.server.model;

import dev.store.api.client.StoreClient;
import dev.store.api.locks.LockSpec;
import dev.store.network.TcpProxy;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * The environment of a model test: an in-process server and two clients. One client has a reliable connection. For the
 * other client, the first endpoint in its list is faulty.
 */
final class ModelEnvironment implements AutoCloseable {
    /** A long timeout, so that a busy machine does not cause a false violation. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final boolean restarts;
    private final TestCluster cluster;
    private final TcpProxy door;
    private final TcpProxy nowhere;
    private final StoreClient steady;
    private final StoreClient shaken;
    private final Path directory;

    /**
     * @param restarts whether the server occasionally restarts, which takes seconds
     */
    ModelEnvironment(Path directory, boolean restarts) throws IOException {
        this.directory = directory;
        this.restarts = restarts;
        cluster = TestCluster.start(directory, 1, Map.of());
        String direct = cluster.node(0).clientEndpoint();
        int port = Integer.parseInt(direct.substring(direct.lastIndexOf(':') + 1));
        door = TcpProxy.to(port);
        nowhere = TcpProxy.to(port);
        nowhere.hang(true);
        steady = client(direct);
        shaken = StoreClient.builder()
                .endpoints(List.of(door.endpoint(), direct))
                .inOrder()
                .timeout(TIMEOUT)
                .build();
        // Keep the clients' leases alive throughout, so that lease expiry cannot hide a bug.
        keep(steady);
        keep(shaken);
    }

    private static StoreClient client(String endpoint) {
        return StoreClient.builder().endpoints(endpoint).timeout(TIMEOUT).build();
    }

    /** On a busy machine, the first lease may expire before it is renewed. */
    private static void keep(StoreClient client) {
        TestCluster.await(
                "a lock",
                () -> client.locks()
                        .lock(LockSpec.shared("kept"))
                        .handle((lock, failure) -> failure == null)
                        .join());
    }

    /** A new directory, which is deleted with this environment. */
    Path directory(String name) throws IOException {
        return Files.createTempDirectory(directory, name);
    }

    StoreClient steady() {
        return steady;
    }

    StoreClient shaken() {
        return shaken;
    }

    /** A new client, as another process would have. */
    StoreClient another() {
        return client(cluster.node(0).clientEndpoint());
    }

    /** A client that cannot reach the server. */
    StoreClient cutOff() {
        return StoreClient.connect(nowhere.endpoint());
    }

    /** Makes the faulty connection hang and break until the future completes. */
    void injectFaultsUntil(CompletableFuture<?> done, Random random) {
        while (!done.isDone()) {
            Model.pause(random, 400);
            perhapsRestart(random, 10);
            if (random.nextInt(3) == 0) {
                door.drop();
            } else {
                door.hang(random.nextBoolean());
            }
        }
        door.hang(false);
        done.join();
    }

    /** Closes all connections to the faulty endpoint. */
    void drop() {
        door.drop();
    }

    /** Restarts the server at random, if restarts are enabled. */
    void perhapsRestart(Random random, int oneIn) {
        if (random.nextInt(oneIn) == 0 && restarts) {
            restart();
        }
    }

    /** Stops the server gracefully, and restarts it on its data. */
    void restart() {
        cluster.node(0).stop();
        try {
            cluster.restart(cluster.node(0));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
        cluster.awaitReady();
    }

    @Override
    public void close() {
        steady.close();
        shaken.close();
        door.close();
        nowhere.close();
        cluster.close();
    }
}
