package dev.store.raft.watch;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyEvent;

/**
 * Encodes events in the wire format of a protocol. Each event caches its encoded forms by encoder identity, so there
 * must be one instance for each format. Any thread may call it.
 */
@FunctionalInterface
public interface EventEncoding {
    /** The encoding as {@code store.v1.Event}. */
    EventEncoding STORE = StoreEvents::encode;

    /**
     * Encodes an event.
     *
     * @param previous whether to include the previous key-value pair, if it is known
     */
    ByteString encode(KeyEvent event, boolean previous);
}
