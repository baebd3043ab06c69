package dev.store.kubernetes;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.WatchServicesResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Watches Store's services, and reports the names of those that change. Add the listeners before starting it. */
final class ServiceChanges implements AutoCloseable {
    private final String cluster;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Set<String> imported = ConcurrentHashMap.newKeySet();
    private final List<Consumer<String>> listeners = new ArrayList<>();
    private final StoreStream<?, ?> stream;
    /** Services that were known before the stream restarted, and that its snapshot has not included yet. */
    private final Set<String> unconfirmed = ConcurrentHashMap.newKeySet();

    private volatile boolean listed;

    ServiceChanges(SyncContext context) {
        cluster = context.ownership().cluster();
        stream = context.store().watchServices(this::received, this::interrupted);
    }

    void onChange(Consumer<String> listener) {
        listeners.add(listener);
    }

    void start() {
        stream.open();
    }

    boolean listed() {
        return listed;
    }

    Set<String> names() {
        return names;
    }

    /** The services that have had an instance with this cluster's name as its node. */
    Set<String> imported() {
        return imported;
    }

    private void interrupted() {
        listed = false;
        unconfirmed.addAll(names);
    }

    private void received(WatchServicesResponse message) {
        Set<String> changed = new HashSet<>();
        for (InstanceState state : message.getInstancesList()) {
            Instance instance = state.getInstance();
            changed.add(instance.getService());
            if (instance.getNode().equals(cluster)) {
                imported.add(instance.getService());
            }
        }
        message.getRemovedList().forEach(instance -> changed.add(instance.getService()));
        message.getServicesList().forEach(service -> changed.add(service.getService()));
        names.addAll(changed);
        changed.forEach(unconfirmed::remove);
        Set<String> removed = new HashSet<>(message.getServicesRemovedList());
        if (message.getComplete()) {
            removed.addAll(unconfirmed);
            unconfirmed.clear();
        }
        changed.addAll(removed);
        listeners.forEach(changed::forEach);
        removed.forEach(names::remove);
        removed.forEach(imported::remove);
        if (message.getComplete()) {
            listed = true;
        }
    }

    @Override
    public void close() {
        stream.close();
    }
}
