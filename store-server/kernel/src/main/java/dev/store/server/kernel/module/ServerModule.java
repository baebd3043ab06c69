package dev.store.server.kernel.module;

import dev.store.api.error.StoreException;
import dev.store.server.kernel.memory.MemoryUse;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.settings.ServerSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A running part of a {@link Feature}: a service such as discovery or locks, or a protocol adapter for another system. The node treats
 * all its modules alike, and calls the methods in the order in which they are declared. {@link #stop} and
 * {@link #close} may be called without the earlier methods.
 */
public interface ServerModule {

    /** The module's in-memory views. They are fed from the first applied change, before {@link #open} is called. */
    default List<RecordView> views() {
        return List.of();
    }

    /** Evidence outside the members that this cluster has existed, such as its backup. Asked before an empty node founds one; it may block. */
    default Optional<String> earlierCluster(ServerSettings settings) {
        return Optional.empty();
    }

    /** Whether the module reads the Raft log, whose purged entries must then stay on disk for a while. */
    default boolean readsLog(ServerSettings settings) {
        return false;
    }

    /**
     * Registers the module's services and routes, and starts its jobs. The ports open afterwards.
     *
     * @throws IOException if the module cannot open an explicitly configured port of its own
     */
    void open(ServerContext context, Ports ports) throws IOException;

    /**
     * Opens the module's own ports, if they call the services of other modules. All modules are open by now.
     *
     * @throws IOException if an address cannot be bound
     */
    default void listen() throws IOException {}

    /**
     * The memory that the module holds for replicated data, apart from its views. It is the same on all members. Called
     * periodically.
     */
    default List<MemoryUse> memory() {
        return List.of();
    }

    /** Saves what the module needs from the history up to a revision. This member proposes its compaction only if that succeeds. */
    default CompletableFuture<?> beforeCompaction(long revision) {
        return CompletableFuture.completedFuture(null);
    }

    /** Adds the module's Prometheus metrics, see {@link dev.store.server.kernel.metrics.MetricsSource}. */
    default void measure(MetricsCollector metrics) {}

    /** Warnings for operators, one line each, which appear in the node's status. */
    default List<String> problems() {
        return List.of();
    }

    /**
     * Closes blocking queries and subscriptions, because this member has had no contact with a leader for a while and
     * receives no changes. New calls are still accepted.
     *
     * @param cause the error for the clients, which then retry on another member
     */
    default void onLeaderLost(StoreException cause) {}

    /** Closes waiting calls and streams at shutdown, so that their clients move to another member. */
    default void stop() {}

    /** Releases the module's resources. No calls arrive after this. */
    default void close() {}
}
