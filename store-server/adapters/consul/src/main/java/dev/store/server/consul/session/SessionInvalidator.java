package dev.store.server.consul.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Txn;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.GrantLease;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyWrites;
import dev.store.server.consul.model.NodeHealth;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.model.SessionRecord;
import dev.store.server.consul.request.LocalLockState;
import dev.store.server.discovery.directory.Aspect;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.Reads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invalidates the Consul sessions whose health checks are critical or deregistered, with a command in the Raft log.
 *
 * <p>Any member may do this, even with a stale view. The checks are read at a revision at which the session already
 * exists, and a session must be invalidated if a check is critical at any time of its life. A valid session is not evaluated again
 * until something on its node changes, because every write to the catalog waits for a pass.
 */
public final class SessionInvalidator {
    private static final Logger LOG = LoggerFactory.getLogger(SessionInvalidator.class);
    private static final int SESSIONS_IN_FLIGHT = 32;
    private static final int MAX_REMEMBERED = 50_000;

    private final ServerContext context;
    private final ServiceDirectory services;
    private final LocalLockState lockState;

    /** The sessions that the last pass of each namespace found valid, by key. */
    private final Cache<String, Map<ByteString, Examination>> valid = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MAX_REMEMBERED)
            .weigher((String _, Map<ByteString, Examination> sessions) -> sessions.size())
            .build();

    /** @param nodeRevision it was read before the node's checks */
    private record Examination(long modRevision, Aspect node, long nodeRevision) {}

    private record Watched(SessionId id, SessionRecord session, long createRevision) {}

    private record Failed(Watched watched, String reason) {}

    public SessionInvalidator(ServerContext context, ServiceDirectory services, LocalLockState lockState) {
        this.context = context;
        this.services = services;
        this.lockState = lockState;
    }

    CompletableFuture<Void> run(String namespace) {
        // The steps of a pass use it one after the other.
        Map<ByteString, Examination> examined = new HashMap<>();
        return context.reads()
                .large(Reads.LOCAL, view -> outdated(view, namespace, examined))
                .thenCompose(sessions -> {
                    if (sessions.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    long newest = sessions.stream()
                            .mapToLong(Watched::createRevision)
                            .max()
                            .orElseThrow();
                    return context.records()
                            .fresh(Reads.LOCAL.toBuilder()
                                    .setAtLeastRevision(newest)
                                    .build())
                            .thenCompose(revision -> context.reads().pool().submit(() -> failed(namespace, sessions)))
                            .thenCompose(failed -> {
                                failed.forEach(one -> examined.remove(one.watched.id.watchedKey()));
                                return invalidateAll(namespace, failed);
                            });
                })
                .thenRun(() -> valid.asMap().compute(namespace, (_, _) -> examined.isEmpty() ? null : examined));
    }

    /** Returns the sessions that must be evaluated, and notes all sessions in {@code examined}. */
    private List<Watched> outdated(KeyspaceView view, String namespace, Map<ByteString, Examination> examined) {
        Map<ByteString, Examination> before = Objects.requireNonNullElse(valid.getIfPresent(namespace), Map.of());
        List<Watched> sessions = new ArrayList<>();
        KeyRange range = KeyRange.prefix(Scope.user(namespace).key(SessionId.WATCHED));
        try (KeyspaceView.KeyCursor cursor = view.scan(range, 0)) {
            while (cursor.next()) {
                KeyValue entry = cursor.keyRecord().toKeyValue(ScopedKey.key(cursor.scopedKey()), true);
                Examination last = before.get(entry.getKey());
                if (last != null
                        && last.modRevision == entry.getModRevision()
                        && last.nodeRevision == services.revision(namespace, last.node)) {
                    examined.put(entry.getKey(), last);
                    continue;
                }
                SessionId id = SessionId.ofKey(SessionId.WATCHED, entry.getKey());
                SessionRecord session = SessionRecord.parse(id, entry);
                if (id != null && session != null) {
                    Aspect node = Aspect.ofHost(session.node());
                    examined.put(
                            id.watchedKey(),
                            new Examination(entry.getModRevision(), node, services.revision(namespace, node)));
                    sessions.add(new Watched(id, session, entry.getCreateRevision()));
                }
            }
        }
        return sessions;
    }

    private List<Failed> failed(String namespace, List<Watched> sessions) {
        NodeHealth health = new NodeHealth(services, namespace, service -> true);
        List<Failed> failed = new ArrayList<>();
        sessions.forEach(watched ->
                health.problem(watched.session).ifPresent(reason -> failed.add(new Failed(watched, reason))));
        return failed;
    }

    private CompletableFuture<Void> invalidateAll(String namespace, List<Failed> failed) {
        CompletableFuture<Void> invalidated = CompletableFuture.completedFuture(null);
        for (int from = 0; from < failed.size(); from += SESSIONS_IN_FLIGHT) {
            List<Failed> batch = failed.subList(from, Math.min(failed.size(), from + SESSIONS_IN_FLIGHT));
            invalidated = invalidated.thenCompose(before -> CompletableFuture.allOf(
                    batch.stream().map(one -> invalidate(namespace, one)).toArray(CompletableFuture<?>[]::new)));
        }
        return invalidated;
    }

    /** The lock delay starts now, so the delay keys move to a new lease. The last command also revokes the session's leases. */
    private CompletableFuture<Void> invalidate(String namespace, Failed failed) {
        Watched watched = failed.watched;
        long delayLease = SessionId.randomLease();
        return lockState.delayKeys(namespace, watched.id).thenCompose(keys -> {
            CompletableFuture<Boolean> applied = CompletableFuture.completedFuture(true);
            for (Command command : commands(namespace, watched, keys, delayLease)) {
                applied = applied.thenCompose(exists -> exists
                        ? context.records()
                                .commit(command)
                                .thenApply(result -> result.getTxn().getSucceeded())
                        : CompletableFuture.completedFuture(false));
            }
            return applied.thenCompose(invalidated -> {
                if (invalidated) {
                    LOG.info(
                            "Consul session invalidated by a health check: namespace={} session={} reason={}",
                            namespace,
                            watched.id.text(),
                            failed.reason);
                }
                return invalidated && !keys.isEmpty()
                        ? lockState.expireShortDelay(namespace, delayLease, watched.session.effectiveLockDelay())
                        : CompletableFuture.completedFuture(null);
            });
        });
    }

    private List<Command> commands(String namespace, Watched watched, List<KeyValue> keys, long delayLease) {
        List<Command> commands = new ArrayList<>();
        for (int from = 0; from == 0 || from < keys.size(); from += SessionDestruction.KEYS_PER_TXN) {
            int to = Math.min(keys.size(), from + SessionDestruction.KEYS_PER_TXN);
            Command.Builder command = LocalLockState.JOB.in(namespace).command();
            Txn.Builder txn = command.getTxnBuilder()
                    .addCompares(KeyWrites.exists(CompanionKeys.only(watched.id.watchedKey()), true));
            keys.subList(from, to).forEach(key -> txn.addThen(KeyWrites.moveDelay(key, delayLease)));
            if (from == 0 && to > 0) {
                command.addGrants(
                        GrantLease.newBuilder().setLeaseId(delayLease).setTtlMs(watched.session.lockDelayLeaseMs()));
            }
            if (to == keys.size()) {
                command.addRevokes(watched.id.lease());
                if (ownsDelayLease(watched.id, keys.size())) {
                    command.addRevokes(watched.id.delayLease());
                }
            }
            commands.add(command.build());
        }
        return commands;
    }

    /**
     * Whether the delay lease in a session's id really belongs to that session. A client can write a session key
     * itself, and name any lease as the second half of the id. Such a lease must not be revoked with the session.
     */
    private boolean ownsDelayLease(SessionId id, int delayKeys) {
        LeaseState session = context.replica().lease(id.lease()).orElse(null);
        LeaseState delay = context.replica().lease(id.delayLease()).orElse(null);
        return session != null
                && delay != null
                && Objects.equals(session.owner(), delay.owner())
                && delay.attachedKeys() <= delayKeys;
    }
}
