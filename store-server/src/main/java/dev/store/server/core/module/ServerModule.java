package dev.store.server.core.module;

import dev.store.api.error.StoreException;
import dev.store.server.core.grpc.MemoryUse;
import dev.store.server.core.metrics.Figures;
import dev.store.server.core.records.RecordView;
import dev.store.server.settings.ServerSettings;
import java.io.IOException;
import java.util.List;

/**
 * One way to see and change the keyspace: services, locks, the protocol of another system. A node has a list of them and treats
 * all alike: it calls the methods below in their order, the two that end something perhaps without the ones before.
 */
public interface ServerModule {
    /** Whether the module runs on this node. A disabled module feeds no view and opens nothing: only {@link #close} is called. */
    default boolean isEnabled(ServerSettings settings) {
        return true;
    }

    /** Views in memory that it answers from. They are fed from the first applied change on, before {@link #open}. */
    default List<RecordView> views() {
        return List.of();
    }

    /**
     * Adds what it serves to the ports, which open afterwards, and starts its jobs.
     *
     * @throws IOException if it cannot open a port of its own that somebody chose
     */
    void open(Core core, Ports ports) throws IOException;

    /** What it holds of all clients together, the same on all members, beside its views. Asked for again and again. */
    default List<MemoryUse> memory() {
        return List.of();
    }

    /** Adds what Prometheus is told of it, see {@link dev.store.server.core.metrics.Measured}. */
    default void measure(Figures figures) {}

    /** What people must know of its present state, a line each, which the node's status shows. */
    default List<String> problems() {
        return List.of();
    }

    /**
     * The member has heard of no leader for a while: ends what waits for changes or follows them, for nothing new is shown here.
     * New calls are let in.
     *
     * @param cause what callers are told, who go on at another member
     */
    default void cutOff(StoreException cause) {}

    /** The node stops: ends calls that wait and streams, so that their callers go on at another member. */
    default void stop() {}

    /** Gives up what it holds; nobody calls it any more. */
    default void close() {}
}
