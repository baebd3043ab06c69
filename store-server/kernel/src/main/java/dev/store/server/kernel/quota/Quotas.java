package dev.store.server.kernel.quota;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ImportLimit;
import dev.store.api.v1.Quota;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.imports.ImportEquivalent;
import dev.store.raft.v1.Command;
import dev.store.server.kernel.read.Reads;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces namespace quotas. Each member tracks usage itself, without asking the leader. A namespace without a quota
 * costs one map lookup.
 */
public final class Quotas implements AppliedListener {
    private static final Logger LOG = LoggerFactory.getLogger(Quotas.class);

    private final Replica replica;
    private final Reads reads;
    private final Executor background;
    private final LongSupplier nanoClock;

    /** The namespaces that have a quota. Copy-on-write. */
    private volatile Map<String, Tenant> tenants = Map.of();

    /**
     * Creates an enforcer without any quotas.
     *
     * @param background computes the usage of a namespace when it gets a quota
     */
    public Quotas(Replica replica, Reads reads, Executor background, LongSupplier nanoClock) {
        this.replica = replica;
        this.reads = reads;
        this.background = background;
        this.nanoClock = nanoClock;
    }

    /** Replaces all quotas. */
    synchronized void limit(Map<String, Quota> quotas) {
        Map<String, Tenant> before = tenants;
        Map<String, Tenant> after = new TreeMap<>();
        List<Tenant> added = new ArrayList<>();
        quotas.forEach((namespace, quota) -> {
            Tenant known = before.get(namespace);
            if (known == null) {
                known = new Tenant(namespace, quota, nanoClock);
                added.add(known);
            }
            known.limit(quota);
            after.put(namespace, known);
        });
        tenants = after;
        // The new tenants already receive changes, so none is missed while their usage is counted.
        added.forEach(this::count);
    }

    Collection<Tenant> tenants() {
        return tenants.values();
    }

    /**
     * Counts a watch against a namespace's quota, and returns the action that releases it. Fails if the quota is
     * exceeded.
     */
    public Runnable watch(String namespace) {
        Tenant tenant = tenants.get(namespace);
        return tenant == null ? () -> {} : tenant.watch();
    }

    /** Counts the current gRPC call as a watch of a namespace until the call closes. Fails if the quota is exceeded. */
    public void countCallAsWatch(String namespace) {
        Runnable release = watch(namespace);
        Context.current().addListener(ended -> release.run(), Runnable::run);
    }

    /**
     * Checks a command before it is proposed; see {@link Replica#guard}. Returns null if the command is allowed
     * immediately.
     */
    public @Nullable CompletableFuture<Void> check(Command command) {
        Map<String, Tenant> limited = tenants;
        if (limited.isEmpty() || command.getPurge() || command.getPrincipal().startsWith(AccessTable.SYSTEM_PREFIX)) {
            return null;
        }
        String namespace = command.getNamespace().isEmpty() ? ScopedKey.DEFAULT_NAMESPACE : command.getNamespace();
        Tenant tenant = limited.get(namespace);
        if (tenant == null) {
            return null;
        }
        try {
            return check(tenant, new UsageGrowth(namespace, ImportEquivalent.of(command)));
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private @Nullable CompletableFuture<Void> check(Tenant tenant, UsageGrowth growth) {
        long writes = growth.writes();
        if (writes == 0) {
            return null;
        }
        tenant.requireWithinRate(writes);
        if (growth.leases() > 0 && tenant.quota().getLeases() > 0) {
            tenant.requireRoomForLeases(leases(tenant.namespace()), growth.leases());
        }
        if (tenant.hasRoom(growth.atMost())) {
            return null;
        }
        // The keys that the command replaces or deletes may offset those that it adds. The read must outlive a
        // disconnected caller, because some commands clean up after such callers.
        return reads.open(Reads.LOCAL)
                .thenCompose(view ->
                        reads.pool().submit(() -> growth.net(view)).whenComplete((net, failure) -> view.close()))
                .thenAccept(tenant::requireRoom);
    }

    /** Whether a namespace has a quota of keys or bytes. */
    public boolean limitsStorage(String namespace) {
        Tenant tenant = tenants.get(namespace);
        return tenant != null && (tenant.quota().getKeys() > 0 || tenant.quota().getBytes() > 0);
    }

    /** Fails if the quota would refuse one of some transactions of records, which write different keys and run in order. It blocks. */
    public void requireRoom(String namespace, List<List<TxnOp>> transactions, KeyspaceView view) {
        Tenant tenant = tenants.get(namespace);
        if (tenant == null) {
            return;
        }
        StorageUsage sum = StorageUsage.NONE;
        StorageUsage peak = StorageUsage.NONE;
        for (List<TxnOp> operations : transactions) {
            StorageUsage effect = UsageGrowth.effect(namespace, operations, view);
            sum = sum.plus(effect);
            // A limit is checked only for a transaction that adds to it.
            peak = peak.max(new StorageUsage(effect.keys() > 0 ? sum.keys() : 0, effect.bytes() > 0 ? sum.bytes() : 0));
            sum = sum.plus(UsageGrowth.revived(namespace, operations, view));
        }
        tenant.requireRoom(peak);
    }

    /** The quotas of a namespace that an import of this size counts against. */
    public List<ImportLimit> limits(String namespace, long keys, long bytes, long newLeases) {
        Tenant tenant = tenants.get(namespace);
        if (tenant == null) {
            return List.of();
        }
        StorageUsage used = tenant.size();
        if (used == null) {
            throw new StoreException(ErrorCode.NOT_READY, "this member is counting the usage of the namespace");
        }
        Quota quota = tenant.quota();
        String of = " in the quota of namespace " + namespace;
        return Stream.of(
                        room("keys" + of, keys, used.keys(), quota.getKeys()),
                        room("bytes" + of, bytes, used.bytes(), quota.getBytes()),
                        room("leases" + of, newLeases, leases(namespace), quota.getLeases()))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<ImportLimit> room(String name, long needed, long used, long max) {
        return max == 0
                ? Optional.empty()
                : Optional.of(ImportLimit.newBuilder()
                        .setName(name)
                        .setNeeded(needed)
                        .setFree(max - used)
                        .build());
    }

    /** The number of leases per namespace. Namespaces without leases are omitted. */
    Map<String, Long> leases() {
        return replica.leaseCounts();
    }

    private long leases(String namespace) {
        return leases().getOrDefault(namespace, 0L);
    }

    @Override
    public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {
        Map<String, Tenant> limited = tenants;
        if (limited.isEmpty()) {
            return;
        }
        for (RevisionEvents revision : revisions) {
            Tenant tenant = null;
            for (KeyEvent event : revision.events()) {
                // A transaction stays within one namespace, but one expiry can delete keys in several.
                tenant = limited.get(ScopedKey.namespace(event.scopedKey()));
                if (tenant != null) {
                    tenant.changed(event);
                }
            }
            if (tenant != null && !revision.isDeliverable()) {
                // An incomplete revision lacks the sizes of the values that it replaced, so count again.
                count(tenant);
            }
        }
    }

    @Override
    public void onSnapshotInstalled(long currentRevision, long compactRevision) {
        tenants.values().forEach(this::count);
    }

    private void count(Tenant tenant) {
        tenant.resetUsage();
        background.execute(() -> {
            try (KeyspaceView view = replica.view()) {
                tenant.counted(StorageUsage.of(tenant.namespace(), view), view.revision());
            } catch (StoreException e) {
                // The keyspace is missing or being replaced. Installing the next snapshot triggers another count.
                LOG.debug("could not count the usage of namespace {}: {}", tenant.namespace(), e.toString());
            }
        });
    }
}
