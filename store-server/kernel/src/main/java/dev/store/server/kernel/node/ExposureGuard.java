package dev.store.server.kernel.node;

import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.consensus.recovery.FatalHandler;
import dev.store.server.kernel.auth.NetworkExposure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Stops a node that has {@linkplain NetworkExposure exposed ports} in a cluster without enforced access control.
 *
 * <p>The mode is replicated state, and this member's copy can be old: it may have been down when the mode changed, or have lost
 * unflushed state in a crash. So only a linearizable read decides. Until then the node is not ready, which keeps clients on
 * the other members and stops a rolling restart here.
 */
public final class ExposureGuard implements Runnable {
    public static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final NetworkExposure exposure;
    private final Replica replica;
    private final FatalHandler fatal;
    private final boolean needsAccessControl;
    private final AtomicBoolean reading = new AtomicBoolean();

    public ExposureGuard(NetworkExposure exposure, Replica replica, FatalHandler fatal) {
        this.exposure = exposure;
        this.replica = replica;
        this.fatal = fatal;
        this.needsAccessControl = exposure.deniesAll(AccessTable.empty());
    }

    public NetworkExposure exposure() {
        return exposure;
    }

    /** Whether this member's state says that the cluster is open. */
    public boolean looksOpen() {
        return needsAccessControl && holds(exposure::isOpen);
    }

    /** Whether the node serves no client, because its cluster looks open or its first administrator does not exist yet. */
    public boolean deniesAll() {
        return needsAccessControl && holds(exposure::deniesAll);
    }

    private boolean holds(Predicate<AccessTable> condition) {
        try {
            return condition.test(replica.access());
        } catch (StoreException e) {
            // A member without state serves nothing.
            return false;
        }
    }

    @Override
    public void run() {
        if (!looksOpen() || reading.getAndSet(true)) {
            return;
        }
        var _ = replica.fresh(ReadOptions.getDefaultInstance(), READ_TIMEOUT).whenComplete((_, failure) -> {
            if (failure == null && looksOpen()) {
                String reason = exposure.openRefusal();
                fatal.fatal(reason, new StartFailure(ExitCode.BAD_SETTINGS, reason));
            } else {
                reading.set(false);
            }
        });
    }
}
