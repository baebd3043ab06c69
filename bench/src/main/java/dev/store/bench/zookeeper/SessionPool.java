package dev.store.bench.zookeeper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/** A pool of ZooKeeper sessions, each on its own connection, spread over the nodes. */
final class SessionPool implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;
    private static final long CONNECT_SECONDS = 60;

    private final List<ZooKeeper> handles = new ArrayList<>();
    private final CountDownLatch connected;

    /** Opens {@code count} sessions, assigned to the nodes round-robin, without waiting for them to connect. */
    SessionPool(List<String> endpoints, int count) {
        connected = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            handles.add(open(endpoints.get(i % endpoints.size())));
        }
    }

    /** Returns the session of a logical client. */
    ZooKeeper of(int client) {
        return handles.get(client % handles.size());
    }

    /** Returns all sessions. */
    List<ZooKeeper> all() {
        return List.copyOf(handles);
    }

    /** Waits until all sessions are connected. */
    void awaitConnected() {
        try {
            if (!connected.await(CONNECT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("sessions not connected after " + CONNECT_SECONDS + " s: "
                        + connected.getCount() + " of " + handles.size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while connecting sessions", e);
        }
    }

    @Override
    public void close() {
        // Close the sessions in parallel, because each close is a replicated write.
        handles.parallelStream().forEach(handle -> {
            try {
                handle.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private ZooKeeper open(String endpoint) {
        try {
            return new ZooKeeper(endpoint, SESSION_TIMEOUT_MILLIS, event -> {
                if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                    connected.countDown();
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a session with " + endpoint, e);
        }
    }
}
