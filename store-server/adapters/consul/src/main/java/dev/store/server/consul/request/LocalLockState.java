package dev.store.server.consul.request;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyState;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.model.TreeDeletion;
import dev.store.server.discovery.directory.ConsulSettings;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.RecordCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reads lock state directly from this member, for routes whose caller may not be allowed to read it. The routes use it only to build
 * calls, which are then authorized. Futures for a request complete on its event loop.
 */
public final class LocalLockState {
    public static final Caller JOB = Caller.job("consul");

    /**
     * A lock delay below this counts as no delay, because it is over before a client can send its next request to
     * Consul.
     */
    private static final Duration IMMEDIATE = Duration.ofMillis(20);

    private final ServerContext context;

    public LocalLockState(ServerContext context) {
        this.context = context;
    }

    ConsulSettings settings() {
        return context.settings().get(ConsulSettings.class);
    }

    /** The keys of a prefix that have a delay key. The scan is skipped for a caller whose deletion will be refused. */
    public CompletableFuture<List<TreeDeletion.Lock>> locks(
            ConsulRequest request, ConsulPermissions permissions, ByteString prefix) {
        String namespace = permissions.namespace();
        if (!permissions
                .enforced()
                .allows(RequiredPermission.write(
                        AccessKind.ACCESS_KIND_KEYS, namespace, NameRange.of(CompanionKeys.prefix(prefix))))) {
            return CompletableFuture.completedFuture(List.of());
        }
        Scope scope = Scope.user(namespace);
        return request.onEventLoop(context.reads().large(ReadOptions.getDefaultInstance(), view -> {
            List<TreeDeletion.Lock> locks = new ArrayList<>();
            try (KeyspaceView.KeyCursor cursor = view.scan(KeyRange.prefix(scope.key(prefix)), 0)) {
                // A deletion of more keys is refused in any case.
                for (int seen = 0; seen <= Limits.WRITE_KEYS && cursor.next(); seen++) {
                    ByteString found = ScopedKey.key(cursor.scopedKey());
                    if (CompanionKeys.isDelay(found) && CompanionKeys.of(found).startsWith(prefix)) {
                        ByteString key = CompanionKeys.of(found);
                        boolean held = view.get(scope.key(CompanionKeys.holder(key)), 0)
                                .isPresent();
                        if (locks.size() < ConsulKeys.TXN_OPERATIONS || (!held && locks.size() < Limits.LEASE_KEYS)) {
                            locks.add(new TreeDeletion.Lock(key, held));
                        }
                    }
                }
            }
            return locks;
        }));
    }

    /**
     * The revision after which a blocking query of one key must watch. If the key still has the client's index, the
     * client has seen all of the history, including the invalidation of a session at a later revision (see
     * {@link dev.store.server.consul.model.KvEntry#modifyIndex}).
     */
    public CompletableFuture<Long> seenRevision(ConsulRequest request, ByteString key, long index) {
        Scope scope = Scope.user(ConsulBackend.namespace(request));
        List<ByteString> keys = List.of(key, CompanionKeys.meta(key), CompanionKeys.holder(key));
        return request.onEventLoop(context.reads().newest(Lists.transform(keys, scope::key), Reads.LOCAL))
                .thenApply(found -> {
                    List<KeyValue> entries = new ArrayList<>();
                    for (int i = 0; i < keys.size(); i++) {
                        KeyRecord stored = found.get(i).keyRecord();
                        if (stored != null) {
                            entries.add(stored.toKeyValue(keys.get(i), true));
                        }
                    }
                    return new KeyState(key, entries).hasIndex(index)
                            ? found.getFirst().revision()
                            : index;
                });
    }

    /** The delay keys of the locks that a session holds, from a linearizable read. */
    public CompletableFuture<List<KeyValue>> delayKeys(String namespace, SessionId session) {
        Scope scope = Scope.user(namespace);
        ByteString name = ByteString.copyFromUtf8(session.text());
        return context.reads()
                .large(
                        ReadOptions.getDefaultInstance(),
                        view -> context.replica().leaseKeys(session.delayLease()).stream()
                                .filter(key -> key.startsWith(scope.prefix()) && CompanionKeys.isDelay(key))
                                .flatMap(key -> get(view, scope, ScopedKey.key(key)).stream())
                                .filter(delay -> delay.getValue().equals(name))
                                .toList());
    }

    /**
     * Revokes the lease of a lock delay that is shorter than the minimum lease TTL, once the delay has passed. If that
     * fails, the lease expires by itself. The future waits only for a delay that is too short for a client to notice.
     */
    public CompletableFuture<Void> expireShortDelay(String namespace, long lease, Duration delay) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        if (delay.compareTo(Limits.LEASE_TTL_MIN) < 0) {
            Runnable revoke = () -> {
                var _ = context.records()
                        .commit(RecordCommand.by(JOB.in(namespace))
                                .revoke(lease)
                                .build())
                        .whenComplete((result, failure) -> ended.complete(null));
            };
            var _ = context.threads().timer().schedule(revoke, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
        return delay.compareTo(IMMEDIATE) < 0 ? ended : CompletableFuture.completedFuture(null);
    }

    /** Computes something on the read pool, after a linearizable read of the services. */
    public <T> CompletableFuture<T> withFreshServices(ConsulRequest request, Supplier<T> compute) {
        return request.onEventLoop(context.records()
                .fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> context.reads().pool().submit(compute)));
    }

    /** The Raft state of this member, in the sections and with the names of {@code consul info}. */
    public Map<String, Map<String, String>> stats() {
        ReplicaInfo info = context.replica().info();
        String leader = info.members().stream()
                .filter(member -> member.name().equals(info.leader()))
                .map(ReplicaInfo.MemberAddress::raftEndpoint)
                .findFirst()
                .orElse("");
        long peers = info.members().stream()
                .filter(member -> !member.learner() && !member.name().equals(info.name()))
                .count();
        String role = info.role().name().substring("MEMBER_ROLE_".length());
        return Map.of(
                "consul",
                Map.of("leader", Boolean.toString(info.role() == MemberRole.MEMBER_ROLE_LEADER), "leader_addr", leader),
                "raft",
                Map.of(
                        "state", role.charAt(0) + role.substring(1).toLowerCase(Locale.ROOT),
                        "term", Long.toString(info.term()),
                        "commit_index", Long.toString(info.committedIndex()),
                        "applied_index", Long.toString(info.appliedIndex()),
                        "num_peers", Long.toString(peers)));
    }

    /** Whether a caller may see the state of the cluster. Any grant is enough. */
    public static boolean maySeeCluster(ConsulPermissions permissions) {
        return permissions.enforced().equals(PermissionSet.ALL)
                || !permissions.enforced().grants().isEmpty();
    }

    private static Optional<KeyValue> get(KeyspaceView view, Scope scope, ByteString key) {
        return view.get(scope.key(key), 0).map(stored -> stored.toKeyValue(key, true));
    }
}
