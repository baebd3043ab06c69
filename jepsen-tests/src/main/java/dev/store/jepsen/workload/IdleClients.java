package dev.store.jepsen.workload;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Event;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Many mostly idle clients, for {@code --clients}. Each has its own connection and watches its own key, which changes
 * occasionally. Despite all faults, each must eventually see the last change of its key, and never go back in time.
 */
public final class IdleClients implements AutoCloseable {
    private static final String PREFIX = "population/";
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final Duration EVERY = Duration.ofMillis(20);
    private static final int RETRY_MS = 500;
    /**
     * The number of clients that connect concurrently after a node fails. Each blocks a thread until it gets a
     * response.
     */
    private static final int CONNECTING = 16;

    private final List<Node> nodes;
    private final List<IdleClient> all = new ArrayList<>();
    private final ClientThreads writers = new ClientThreads();
    private final ScheduledExecutorService connectors =
            Executors.newScheduledThreadPool(CONNECTING, new DefaultThreadFactory("population", true));

    /** Creates this many clients, spread over the nodes. */
    public IdleClients(List<Node> nodes, int size) {
        this.nodes = nodes;
        for (int i = 0; i < size; i++) {
            all.add(new IdleClient(i));
        }
    }

    /** Connects the clients, and starts writing their keys one at a time. */
    public void start(Random random) {
        all.forEach(IdleClient::connect);
        if (!all.isEmpty()) {
            writers.start("population", 1, EVERY, random, mine -> () -> {
                IdleClient one = all.get(mine.nextInt(all.size()));
                boolean _ = change(one, nodes.get(mine.nextInt(nodes.size())));
            });
        }
    }

    /** Writes each key one final time, and waits until every client has seen that write. */
    public void finish(Duration limit) {
        writers.close();
        for (IdleClient one : all) {
            Node node = nodes.get(one.number % nodes.size());
            Await.until(limit, "the final write for " + one, () -> change(one, node));
        }
        for (IdleClient one : all) {
            Await.until(limit, "revision " + one.wanted + " at " + one, one::isUpToDate);
        }
    }

    @Override
    public void close() {
        writers.close();
        all.forEach(IdleClient::close);
        connectors.shutdownNow();
    }

    private static boolean change(IdleClient one, Node node) {
        Put put = Put.newBuilder().setKey(one.key).setValue(one.key).build();
        try {
            one.wants(node.client()
                    .kv(CALL)
                    .put(PutRequest.newBuilder().setPut(put).build())
                    .getHeader()
                    .getRevision());
            return true;
        } catch (StatusRuntimeException e) {
            // The outcome is unknown, so the client must not wait for this write.
            return false;
        }
    }

    private final class IdleClient {
        private final int number;
        private final ByteString key;
        private @Nullable NodeClient client;
        private int connections;
        private long seen;
        private long wanted;
        private boolean closed;
        private boolean backwards;

        IdleClient(int number) {
            this.number = number;
            this.key = ByteString.copyFromUtf8(PREFIX + number + "/");
        }

        synchronized void connect() {
            if (closed) {
                return;
            }
            if (client != null) {
                client.close();
            }
            Node node = nodes.get((number + connections) % nodes.size());
            client = node.connect();
            try {
                // The MVCC history may have been compacted, so read the current value to catch up.
                GetResponse now =
                        client.kv(CALL).get(GetRequest.newBuilder().setKey(key).build());
                seen = Math.max(seen, now.getEntry().getModRevision());
                WatchCreate create = WatchCreate.newBuilder()
                        .setWatchId(1)
                        .setKeys(KeySelector.newBuilder().setKey(key))
                        .setStartRevision(now.getHeader().getRevision() + 1)
                        .build();
                client.watch()
                        .watch(new Stream(connections))
                        .onNext(WatchRequest.newBuilder().setCreate(create).build());
            } catch (StatusRuntimeException e) {
                reconnect(connections);
            }
        }

        /**
         * Reconnects, at most once per connection: closing a connection fails its streams, which must not reconnect
         * again.
         */
        private synchronized void reconnect(int connection) {
            if (!closed && connection == connections) {
                connections++;
                var _ = connectors.schedule(this::connect, RETRY_MS, TimeUnit.MILLISECONDS);
            }
        }

        synchronized void wants(long revision) {
            wanted = Math.max(wanted, revision);
        }

        synchronized boolean isUpToDate() {
            if (backwards) {
                throw new HarnessException(this + " received events out of order");
            }
            return seen >= wanted;
        }

        private synchronized void saw(int connection, WatchResponse response) {
            if (connection != connections) {
                return;
            }
            if (response.hasCanceled()) {
                reconnect(connection);
            }
            for (Event event : response.getEventsList()) {
                long revision = event.getEntry().getModRevision();
                backwards |= revision <= seen;
                seen = revision;
            }
        }

        synchronized void close() {
            closed = true;
            if (client != null) {
                client.close();
            }
        }

        @Override
        public String toString() {
            return "idle client " + number;
        }

        private final class Stream implements StreamObserver<WatchResponse> {
            private final int connection;

            Stream(int connection) {
                this.connection = connection;
            }

            @Override
            public void onNext(WatchResponse response) {
                saw(connection, response);
            }

            @Override
            public void onError(Throwable failure) {
                reconnect(connection);
            }

            @Override
            public void onCompleted() {
                reconnect(connection);
            }
        }
    }
}
