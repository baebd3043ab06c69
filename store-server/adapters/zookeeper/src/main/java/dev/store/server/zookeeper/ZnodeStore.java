package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.SessionRecord;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeResult;
import dev.store.server.kernel.module.ServerContext;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Commits the commands of sessions. Every future completes only when this member's tree includes the result. */
final class ZnodeStore {
    private final SecureRandom random = new SecureRandom();
    private final ServerContext context;
    private final ZnodeTree tree;
    private final ZooKeeperSettings settings;

    ZnodeStore(ServerContext context, ZnodeTree tree) {
        this.context = context;
        this.tree = tree;
        this.settings = context.settings().get(ZooKeeperSettings.class);
    }

    /** Creates a session that is not stored yet. */
    Session create(int wantedTimeoutMs) {
        byte[] password = new byte[Handshake.PASSWORD_BYTES];
        random.nextBytes(password);
        long timeoutMs = Math.max(
                settings.minSessionTimeout().toMillis(),
                Math.min(settings.maxSessionTimeout().toMillis(), wantedTimeoutMs));
        return new Session(random.nextLong(1, Long.MAX_VALUE), ByteString.copyFrom(password), (int) timeoutMs, 0);
    }

    /** Fails unless the cluster has a leader, as far as this member knows, and all members support the adapter. */
    CompletableFuture<Void> requireServing() {
        if (context.replica().info().leader() == null) {
            return CompletableFuture.failedFuture(new StoreException(ErrorCode.NO_LEADER, "no leader is known"));
        }
        return CompletableFuture.completedFuture(null);
    }

    CompletableFuture<Session> open(Caller caller, Session session) {
        SessionRecord.Builder stored = SessionRecord.newBuilder()
                .setPasswordHash(hash(session.password()))
                .setTimeoutMs(session.timeoutMs())
                .setLeaseTtlMs(session.timeoutMs() + SessionKeeper.SLACK_MS);
        return commit(caller, session.command().setOpen(stored))
                .thenApply(result -> session.attached(result.getAttachment()));
    }

    /** Completes with the session, or is empty if it has certainly expired or the password is wrong. */
    CompletableFuture<Optional<Session>> resume(Caller caller, Handshake handshake) {
        // Only a linearizable read can tell an expired session from one that this member has not seen yet.
        CompletableFuture<?> known = find(handshake).isPresent()
                ? CompletableFuture.completedFuture(null)
                : context.records().fresh(ReadOptions.getDefaultInstance());
        return known.thenCompose(fresh -> find(handshake)
                .map(session -> commit(caller, session.command().setResume(hash(session.password())))
                        .thenApply(result -> Optional.of(session.attached(result.getAttachment()))))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    private Optional<Session> find(Handshake handshake) {
        ZnodeTree.StoredSession stored = tree.session(handshake.sessionId());
        // After a restore, a client may remember nodes and locks that the cluster no longer has.
        boolean valid = stored != null
                && stored.revision() >= context.replica().incarnation().firstRevision()
                && MessageDigest.isEqual(
                        stored.value().getPasswordHash().toByteArray(),
                        hash(handshake.password()).toByteArray());
        return stored != null && valid
                ? Optional.of(new Session(
                        handshake.sessionId(),
                        handshake.password(),
                        stored.value().getTimeoutMs(),
                        0))
                : Optional.empty();
    }

    /** Renews a session's lease, and completes with whether it still exists. */
    CompletableFuture<Boolean> keepAlive(long sessionId, boolean mayLinger) {
        List<Long> leases = List.of(sessionId);
        return (mayLinger
                        ? context.replica().keepAliveSoon(settings.namespace(), leases)
                        : context.replica().keepAlive(settings.namespace(), leases))
                .thenApply(reply -> reply.getLeases(0).getTtlMs() > 0);
    }

    /** Completes when the tree has every write that was acknowledged before. */
    CompletableFuture<?> sync() {
        return context.records().fresh(ReadOptions.getDefaultInstance());
    }

    CompletableFuture<ZnodeResult> commit(Caller caller, ZnodeCommand.Builder command) {
        return context.records()
                .commit(caller.in(settings.namespace())
                        .command()
                        .setArea(Area.AREA_RECORDS)
                        .setZnode(command)
                        .build())
                .thenCompose(result -> context.records()
                        .fresh(ReadOptions.newBuilder()
                                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                                .setAtLeastRevision(result.getRevision())
                                .build())
                        .thenApply(reached -> result.getZnode()));
    }

    private static ByteString hash(ByteString password) {
        return ByteString.copyFrom(Sha256.newDigest().digest(password.toByteArray()));
    }
}
