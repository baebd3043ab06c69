package dev.store.server.keys.kv;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.raft.HeapScale;
import dev.store.raft.Replica;
import dev.store.server.kernel.auth.LeaseAuthorizer;
import dev.store.server.kernel.memory.MemoryUse;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.settings.LimitsSettings;
import dev.store.server.keys.watch.WatchLimits;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The server module for keys, leases and watches. */
public final class KvModule implements ServerModule {
    /** The heap that the leader needs for one lease. */
    private static final long LEASE_BYTES = 320;

    private volatile @Nullable Replica replica;
    private volatile @Nullable WatchService watch;

    @Override
    public void open(ServerContext context, Ports ports) {
        replica = context.replica();
        LimitsSettings limits = context.settings().limits();
        WatchService watches = new WatchService(
                context.replica().watchHub(),
                new WatchLimits(
                        limits.watchesPerStream(),
                        limits.watchesPerMember(),
                        context.authorizer(),
                        context.quotas()::watch),
                context.threads().watches());
        watch = watches;
        RangeStreams ranges = new RangeStreams(
                context.reads(), context.headers(), context.threads().timer(), Limits.STREAM_LIFE);
        ports.grpc()
                .add(new KvService(
                        context.replica(),
                        context.reads(),
                        context.headers(),
                        ranges,
                        new WholeDeletions(context.authorizer()::recordAdminAction)))
                .add(watches)
                .add(new LeaseService(
                        context.replica(),
                        context.reads(),
                        context.headers(),
                        new LeaseAuthorizer(context.replica(), context.reads(), context.authorizer())));
    }

    @Override
    public List<MemoryUse> memory() {
        Replica open = replica;
        return open == null
                ? List.of()
                : List.of(leases(() -> open.leaseCounts().values().stream()
                        .mapToInt(Long::intValue)
                        .sum()));
    }

    static MemoryUse leases(IntSupplier count) {
        long held;
        try {
            held = count.getAsInt() * LEASE_BYTES;
        } catch (StoreException e) {
            // A member that is still being added has no keyspace yet.
            held = 0;
        }
        return new MemoryUse("leases", held, HeapScale.of(Limits.LEASES) * LEASE_BYTES);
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
