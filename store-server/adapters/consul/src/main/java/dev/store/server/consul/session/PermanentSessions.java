package dev.store.server.consul.session;

import com.google.common.collect.Lists;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.lease.LeaseState;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.model.SessionRecord;
import dev.store.server.kernel.read.Reads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the Consul sessions that have no TTL. Their holders never renew them, but a lease lasts at most a year. Every
 * member runs this job, because the leader may run without this adapter.
 */
public final class PermanentSessions {
    /** How often {@link #renew} should be called. */
    public static final Duration INTERVAL = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(PermanentSessions.class);
    private static final int LEASES_PER_CALL = 500;

    private final Replica replica;
    private final Reads reads;

    public PermanentSessions(Replica replica, Reads reads) {
        this.replica = replica;
        this.reads = reads;
    }

    /** Renews the sessions of all namespaces. A failure is logged, not returned. */
    public CompletableFuture<?> renew() {
        if (!replica.info().ready()) {
            return CompletableFuture.completedFuture(null);
        }
        return reads.large(Reads.LOCAL, this::leasesByNamespace)
                .thenCompose(this::keepAlive)
                .exceptionally(failure -> {
                    LOG.debug("could not renew the Consul sessions without a TTL: {}", failure.toString());
                    return null;
                });
    }

    private CompletableFuture<Void> keepAlive(Map<String, List<Long>> leases) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (Map.Entry<String, List<Long>> namespace : leases.entrySet()) {
            for (List<Long> batch : Lists.partition(namespace.getValue(), LEASES_PER_CALL)) {
                done = done.thenCompose(previous -> replica.keepAlive(namespace.getKey(), batch))
                        .thenAccept(reply -> {});
            }
        }
        return done;
    }

    private Map<String, List<Long>> leasesByNamespace(KeyspaceView view) {
        return replica.leases().stream()
                .filter(PermanentSessions::isPermanent)
                .map(LeaseState::namespace)
                .distinct()
                .collect(Collectors.toMap(namespace -> namespace, namespace -> leases(view, namespace)));
    }

    private List<Long> leases(KeyspaceView view, String namespace) {
        List<Long> leases = new ArrayList<>();
        KeyRange sessions = KeyRange.prefix(Scope.user(namespace).key(CompanionKeys.SESSIONS));
        try (KeyspaceView.KeyCursor cursor = view.scan(sessions, 0)) {
            while (cursor.next()) {
                SessionId id = SessionId.ofKey(CompanionKeys.SESSIONS, ScopedKey.key(cursor.scopedKey()));
                if (id != null && id.lease() == cursor.keyRecord().leaseId() && hasPermanentLeases(id)) {
                    leases.add(id.lease());
                    leases.add(id.delayLease());
                }
            }
        }
        return leases;
    }

    /** A client can write a session key itself, and name another owner's lease as the second half of the id. */
    private boolean hasPermanentLeases(SessionId id) {
        LeaseState session = replica.lease(id.lease()).orElse(null);
        LeaseState delay = replica.lease(id.delayLease()).orElse(null);
        return session != null
                && delay != null
                && isPermanent(session)
                && isPermanent(delay)
                && Objects.equals(session.owner(), delay.owner());
    }

    private static boolean isPermanent(LeaseState lease) {
        return lease.ttlMs() >= SessionRecord.PERMANENT_LEASE_MS;
    }
}
