package dev.store.server;

import java.time.Duration;

/** Lets tests in other packages advance a node's clock, which is not part of the server's public API. */
public final class NodeClock {
    private NodeClock() {}

    public static void advance(StoreServer server, Duration time) {
        server.trustedClock().observe();
        server.retentionClock().advance(time);
    }
}
