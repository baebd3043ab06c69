package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.keyspace.znode.ZnodeException;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.ZnodeResult;
import dev.store.raft.v1.ZnodeTxnResult;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one connection in the order in which they were sent. Only the connection's event loop uses it.
 *
 * <p>At most one command is in flight, because commands that a follower forwards can overtake each other. The writes that have
 * queued up behind it share the next command.
 */
final class RequestQueue {
    /** The socket is not read while the queue holds this much. */
    private static final int QUEUE_BYTES = 256 << 10;

    /** After this time, the other connections of the event loop get their turn. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long RETRY_MS = 50;

    /** Clients split their watches into requests of about 128 KiB, so a request of this size may not be the last. */
    private static final int SPLIT_WATCHES_BYTES = 64 << 10;

    /** The operations whose responses consist mostly of the tree's own memory. */
    private static final Set<OpCode> SHARED_RESPONSES =
            EnumSet.of(OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2);

    private final Shared shared;
    private final Connection connection;
    private final ClientIdentity client;
    private final Outbox outbox;
    private final ConnectionMemory.Account memory;
    private final ArrayDeque<Request> queue = new ArrayDeque<>();
    private long queuedBytes;

    /** Whether the first request waits for a future. */
    private boolean waiting;

    /** Whether the first request has passed {@link ClientIdentity#authorize}. */
    private boolean authorized;

    /** This many of the first requests are sent one by one, because a command that they shared was refused. */
    private int unbatched;

    RequestQueue(
            Shared shared,
            Connection connection,
            ClientIdentity client,
            Outbox outbox,
            ConnectionMemory.Account memory) {
        this.shared = shared;
        this.connection = connection;
        this.client = client;
        this.outbox = outbox;
        this.memory = memory;
    }

    void add(Request request) {
        queue.add(request);
        queuedBytes += request.memoryBytes();
        memory.add(request.memoryBytes());
        if (queuedBytes >= QUEUE_BYTES) {
            connection.setReading(false);
        }
    }

    /** Serves requests until one has to wait, or the client has to read first. */
    void serve() {
        long startNanos = System.nanoTime();
        do {
            while (canServe()) {
                serve(queue.element());
                if (canServe() && System.nanoTime() - startNanos > TURN_NANOS) {
                    await(connection.delay(0), done -> {}, this::retry);
                }
            }
            outbox.flush();
        } while (canServe());
        connection.setReading(queuedBytes < QUEUE_BYTES);
    }

    private boolean canServe() {
        return !waiting && !queue.isEmpty() && outbox.hasRoom() && connection.isServing();
    }

    private void serve(Request request) {
        // The client cannot ping while its socket is not read.
        connection.touch();
        Session session = connection.holder().session();
        if (client.isRevoked()) {
            connection.lost("the credential is no longer valid");
        } else if (!session.isStored() && request.op() != OpCode.CLOSE_SESSION && client.mayOpenSession()) {
            store(session, () -> {});
        } else if (!authorized && !client.passes(check(request))) {
            authorize(request);
        } else if (request.body() instanceof Request.Write write && write.ops().isEmpty()) {
            // An empty multi needs no permission, so it must not reach the log.
            respond(ZnodeError.OK, new JuteWriter().writeMultiEnd().toByteString());
        } else if (request.body() instanceof Request.Write) {
            write(session);
        } else if (request.body() instanceof Request.Auth auth) {
            await(client.authenticate(auth), done -> authenticated(session), failure -> authFailed(auth, failure));
        } else {
            serveOther(request, session);
        }
    }

    /** Decides on a request that this member's permissions do not allow. A probe is not reported as a denial, in any mode. */
    private void authorize(Request request) {
        ZnodeError expected = StartupProbes.error(request, client, shared.tree());
        if (expected == null) {
            await(client.authorize(request.op().method(), check(request)), done -> authorized = true, this::denied);
        } else if (client.isEnforced()) {
            respond(expected, ByteString.EMPTY);
        } else {
            authorized = true;
        }
    }

    private Consumer<ZnodePermissions> check(Request request) {
        return permissions -> {
            request.check(permissions);
            shared.services().check(request, permissions);
        };
    }

    private void store(Session session, Runnable then) {
        waiting = true;
        connection.store(session, () -> {
            waiting = false;
            then.run();
        });
    }

    /** A client that is told of its authentication must be able to resume its session. */
    private void authenticated(Session session) {
        if (!session.isStored() && client.mayOpenSession()) {
            store(session, () -> respond(ZnodeError.OK, ByteString.EMPTY));
        } else {
            respond(ZnodeError.OK, ByteString.EMPTY);
        }
    }

    private void serveOther(Request request, Session session) {
        switch (request.op()) {
            case PING -> respond(ZnodeError.OK, ByteString.EMPTY);
            case WHO_AM_I -> respond(ZnodeError.OK, whoAmI());
            case SYNC -> {
                ByteString path = new JuteWriter()
                        .writeString(((Request.Read) request.body()).path())
                        .toByteString();
                await(shared.store().sync(), done -> respond(ZnodeError.OK, path), this::retry);
            }
            case CLOSE_SESSION -> close(session);
            case RECONFIG -> refuse(ZnodeError.RECONFIG_DISABLED, "refused reconfig", "use \"store member\" instead");
            case SASL -> {
                refuse(ZnodeError.AUTH_FAILED, "refused SASL", "use a client certificate or a token instead");
                connection.finish();
            }
            case UNKNOWN -> {
                refuse(ZnodeError.UNIMPLEMENTED, "refused an operation", "its code is unknown");
                connection.finish();
            }
            default -> read(request);
        }
    }

    private void read(Request request) {
        shared.tree().serve((nodes, watches) -> {
            try {
                ByteString body = new TreeReader(nodes, watches, connection.holder(), client).read(request.body());
                respond(ZnodeError.OK, body);
            } catch (ZnodeException e) {
                if (e.error() == ZnodeError.NO_AUTH && request.body() instanceof Request.Read read) {
                    logAclDenial(request, read.path());
                }
                respond(e.error(), ByteString.EMPTY);
            } catch (StoreException e) {
                disconnectIfSettingWatches(e);
                refuse(ZnodeError.QUOTA_EXCEEDED, "refused a watch", e.getMessage());
            }
        });
    }

    private ByteString whoAmI() {
        JuteWriter out = new JuteWriter().writeInt(client.identities().size());
        client.identities()
                .forEach(identity -> out.writeString(identity.getScheme()).writeString(AclRequests.user(identity)));
        return out.toByteString();
    }

    private void close(Session session) {
        connection.beginClosing();
        CompletableFuture<?> closed = session.isStored()
                ? shared.store().commit(client.caller(), session.command().setClose(true))
                : CompletableFuture.completedFuture(null);
        connection.after(closed, done -> {
            respond(ZnodeError.OK, ByteString.EMPTY);
            connection.finish();
        });
    }

    private void write(Session session) {
        WriteBatch batch = new WriteBatch(queue, client, unbatched > 0, request -> client.passes(check(request)));
        if (batch.size() > 1) {
            outbox.holdEventsAfter(shared.tree().zxid());
        }
        await(
                batch.commit(session, shared.store(), shared.context().authorizer()),
                result -> {
                    result.getTxnsList().forEach(this::written);
                    outbox.releaseEvents();
                },
                failure -> {
                    outbox.releaseEvents();
                    switch (batch.recovery(failure)) {
                        case RETRY -> retry(failure);
                        case SPLIT -> unbatched = batch.size();
                        case DENY -> denied(failure);
                        case REFUSE -> refuse(ZnodeError.QUOTA_EXCEEDED, "refused a write", failure.getMessage());
                        case DISCONNECT -> throw failure;
                    }
                });
    }

    private void written(ZnodeTxnResult result) {
        Request request = queue.element();
        if (result.getError() == ZnodeError.NO_AUTH.code() && request.body() instanceof Request.Write write) {
            logAclDenial(request, write.txn().getOps(result.getOpsCount()).getZnode());
        }
        long zxid = Math.min(result.getRevision(), shared.tree().zxid());
        outbox.holdEventsAfter(zxid);
        respond(zxid, WriteResponses.error(request, result), WriteResponses.body(request, result));
    }

    private void logAclDenial(Request request, String path) {
        String reason = request.op().title() + " of " + path + " is not allowed by the ACL of the node or its parent"
                + "; to present a digest with a token, use " + ClientIdentity.TOKEN_USER + "TOKEN:USER:PASSWORD";
        shared.refusals().log("denied a request by an ACL", client.caller(), reason);
    }

    /** Serves the first request again after a pause, if it was refused only because of the load. */
    private void retry(StoreException failure) {
        if (failure.code() != ErrorCode.OVERLOADED && failure.code() != ErrorCode.QUOTA_RATE) {
            throw failure;
        }
        String after = failure.details().get("retry_after_ms");
        await(connection.delay(after == null ? RETRY_MS : Long.parseLong(after)), done -> {}, this::retry);
    }

    private void denied(StoreException failure) {
        if (failure.code() != ErrorCode.PERMISSION_DENIED) {
            throw failure;
        }
        disconnectIfSettingWatches(failure);
        String hint = client.caller().principal().isEmpty()
                ? "; authenticate with a client certificate, or with the digest " + ClientIdentity.TOKEN_USER + "TOKEN"
                : "";
        refuse(ZnodeError.NO_AUTH, "denied a request", failure.getMessage() + hint);
    }

    /** Clients ignore the result of setWatches, and would silently lack watches. */
    private void disconnectIfSettingWatches(StoreException refusal) {
        if (queue.element().body() instanceof Request.SetWatches) {
            throw refusal;
        }
    }

    /** A client gives up for good after this error, so any other failure only closes the connection. */
    private void authFailed(Request.Auth auth, StoreException failure) {
        if (failure.code() != ErrorCode.UNAUTHENTICATED) {
            throw failure;
        }
        Session session = connection.holder().session();
        // Some clients reconnect for ever with a revoked token. Each handshake would renew the session, and so keep its
        // locks.
        boolean abandon = session.isStored() && ClientIdentity.isToken(auth);
        connection.beginClosing();
        connection.after(
                abandon
                        ? shared.store()
                                .commit(client.caller(), session.command().setAbandon(true))
                        : CompletableFuture.completedFuture(ZnodeResult.getDefaultInstance()),
                done -> {
                    refuse(ZnodeError.AUTH_FAILED, "refused a credential", failure.getMessage());
                    connection.finish();
                });
    }

    private <T> void await(CompletableFuture<T> future, Consumer<T> success, Consumer<StoreException> failure) {
        waiting = true;
        connection.after(
                future,
                result -> {
                    waiting = false;
                    success.accept(result);
                },
                thrown -> {
                    waiting = false;
                    failure.accept(thrown);
                });
    }

    private void refuse(ZnodeError error, String what, @Nullable String reason) {
        shared.refusals().log(what, client.caller(), reason);
        respond(error, ByteString.EMPTY);
    }

    private void respond(ZnodeError error, ByteString body) {
        // Until its last setWatches is served, a client must keep the zxid of its previous connection.
        Request request = queue.element();
        boolean watchesMayFollow = request.op() == OpCode.AUTH
                || (request.body() instanceof Request.SetWatches && request.memoryBytes() >= SPLIT_WATCHES_BYTES);
        boolean hasZxid = connection.holder().session().isStored() && !watchesMayFollow;
        respond(hasZxid ? shared.tree().zxid() : 0, error, body);
    }

    /** Completes the first request. */
    private void respond(long zxid, ZnodeError error, ByteString body) {
        Request request = queue.remove();
        queuedBytes -= request.memoryBytes();
        memory.add(-request.memoryBytes());
        authorized = false;
        unbatched = Math.max(0, unbatched - 1);
        outbox.add(JuteWriter.response(request.xid(), zxid, error, body), SHARED_RESPONSES.contains(request.op()));
        shared.metrics().count(request.op(), error);
    }
}
