package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.error.StoreException;
import java.util.ArrayList;
import java.util.List;

/** A subscriber of one configuration entry that records every update. */
final class RecordingSubscriber implements ConfigListener, AutoCloseable {
    private final List<Object> seen = new ArrayList<>();
    private final ConfigSubscriber subscriber;
    private long version;
    private long interruptions;

    RecordingSubscriber(StoreClient store, String entry) {
        this.subscriber = store.config().follow().entry(entry).start(this);
    }

    @Override
    public synchronized void onChange(ConfigChange change) {
        version = change.version().number();
        seen.add(List.of(change.kind().name(), version, change.version().text()));
    }

    @Override
    public synchronized void onInterrupted(StoreException cause) {
        interruptions++;
    }

    /** The last version received, or 0 before the first. */
    synchronized long version() {
        return version;
    }

    /** The kind, version and content of each update received. */
    synchronized List<Object> seen() {
        return List.copyOf(seen);
    }

    /** The number of times that the subscription lost its connection. */
    synchronized long interruptions() {
        return interruptions;
    }

    @Override
    public void close() {
        subscriber.close();
    }
}
