package dev.store.server.service.kv;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.raft.Replica;
import dev.store.server.core.auth.LeaseAuthorizer;
import dev.store.server.core.memory.MemoryUse;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.watch.WatchLimits;
import dev.store.server.settings.LimitsSettings;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The server module for keys, leases and watches. */
public final class KvModule implements ServerModule {
    /** The heap that the leader needs for one lease. */
    private static final long LEASE_BYTES = 400;

    private volatile @Nullable Replica replica;
    private volatile @Nullable WatchService watch;

    @Override
    public void open(ServerContext core, Ports ports) {
        replica = core.replica();
        LimitsSettings limits = core.settings().limits();
        WatchService watches = new WatchService(
                core.replica().watchHub(),
                new WatchLimits(
                        limits.watchesPerStream(), limits.watchesPerMember(), core.authorizer(), core.quotas()::watch),
                core.threads().watches());
        watch = watches;
        RangeStreams ranges =
                new RangeStreams(core.reads(), core.headers(), core.threads().timer(), Limits.STREAM_LIFE);
        ports.grpc()
                .add(new KvService(core.replica(), core.reads(), core.headers(), ranges))
                .add(watches)
                .add(new LeaseService(
                        core.replica(),
                        core.reads(),
                        core.headers(),
                        new LeaseAuthorizer(core.replica(), core.reads(), core.authorizer())));
    }

    @Override
    public List<MemoryUse> memory() {
        Replica open = replica;
        return open == null ? List.of() : List.of(leases(() -> open.leases().size()));
    }

    static MemoryUse leases(IntSupplier count) {
        long held;
        try {
            held = count.getAsInt() * LEASE_BYTES;
        } catch (StoreException e) {
            // A member that is still being added has no keyspace yet.
            held = 0;
        }
        return new MemoryUse("leases", held, Limits.LEASES * LEASE_BYTES);
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        stop();
    }

    /** Closes the watches after their pending events have been written. */
    @Override
    public void stop() {
        WatchService open = watch;
        if (open != null) {
            open.stop();
        }
    }
}
