package dev.store.server.zookeeper;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.admission.WorkClass;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a ZooKeeper client: its handshake, and the life of its session on this member. Only its event loop uses
 * it. Clients know an unknown outcome only as a lost connection, so every unexpected failure closes it.
 *
 * <p>A client presents its token only after the handshake. So if access control gives a client no permissions yet, its session
 * exists only here until it has some. An anonymous client therefore cannot write to the log.
 */
final class Connection extends SimpleChannelInboundHandler<ByteBuf> implements Outbox.Owner, SessionKeeper.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** The time for the handshake, and for reading the last response. */
    private static final long TIMEOUT_MS = 10_000;

    private final Shared shared;
    private final Channel channel;
    private final ConnectionMemory.Account memory;
    private final ClientIdentity client;
    private final Outbox outbox;
    private final WatchTable.Watcher watcher;
    private final RequestQueue requests;

    private boolean greeted;
    private boolean finishing;
    private ZnodeTree.@Nullable Holder holder;

    /** Null until the session is stored. */
    private @Nullable SessionKeeper keeper;

    /** Closes a connection that has no keeper if it stays silent. */
    private @Nullable Future<?> timeout;

    Connection(Shared shared, Channel channel, ConnectionMemory.Account memory) {
        this.shared = shared;
        this.channel = channel;
        this.memory = memory;
        this.client = new ClientIdentity(shared.context().authorizer(), channel, shared.namespace());
        this.outbox = new Outbox(channel, memory, this);
        this.watcher = new WatchTable.Watcher(outbox::add, shared::admitWatch);
        this.requests = new RequestQueue(shared, this, client, outbox, memory);
        closeAfter(TIMEOUT_MS);
    }

    ClientIdentity client() {
        return client;
    }

    ZnodeTree.Holder holder() {
        return Objects.requireNonNull(holder);
    }

    /** Whether requests may be served. */
    boolean isServing() {
        return holder != null && !finishing && channel.isActive();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        if (!greeted) {
            greeted = true;
            Handshake handshake = Handshake.decode(frame);
            after(
                    client.authenticateCertificate()
                            .thenCompose(done -> shared.store().requireServing()),
                    serving -> start(handshake));
        } else if (!finishing && channel.isActive()) {
            requests.add(RequestDecoder.decode(frame));
            touch();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        requests.serve();
    }

    private void start(Handshake handshake) {
        if (handshake.sessionId() != 0) {
            admit(WorkClass.HEARTBEAT);
            after(shared.store().resume(client.caller(), handshake), resumed -> {
                outbox.add(resumed.map(handshake::accepted).orElseGet(handshake::expired));
                resumed.ifPresentOrElse(session -> attach(session).touch(), this::finish);
            });
            return;
        }
        Session session = shared.store().create(handshake.timeoutMs());
        if (client.mayOpenSession()) {
            store(session, () -> outbox.add(handshake.accepted(session)));
        } else {
            holder = new ZnodeTree.Holder(session, watcher, this::closeSoon);
            outbox.add(handshake.accepted(session));
            touch();
        }
    }

    /** Stores a new session, and then runs an action. */
    void store(Session session, Runnable then) {
        admit(WorkClass.CHANGE);
        long proposedNanos = System.nanoTime();
        after(shared.store().open(client.caller(), session), stored -> {
            SessionKeeper started = attach(stored);
            started.granted(proposedNanos);
            started.touch();
            then.run();
        });
    }

    /** Counts the connection as active, so that it is not closed to make room. Fails if the member is full. */
    private void admit(WorkClass work) {
        shared.connectionTable().begin(channel, work, ConnectionTable.Protocol.ZOOKEEPER);
        channel.closeFuture().addListener(closed -> shared.connectionTable().end(channel));
    }

    private SessionKeeper attach(Session session) {
        holder = new ZnodeTree.Holder(session, watcher, this::closeSoon);
        if (!shared.tree().attach(holder)) {
            throw new StoreException(ErrorCode.STALE_OPERATION, "the session has ended or moved");
        }
        cancelTimeout();
        keeper = new SessionKeeper(
                channel.eventLoop(),
                System::nanoTime,
                session.timeoutMs(),
                mayLinger -> shared.store().keepAlive(session.id(), mayLinger),
                this);
        return keeper;
    }

    /** Records that the client is active. */
    void touch() {
        if (keeper != null) {
            keeper.touch();
        } else if (holder != null) {
            closeAfter(holder.session().timeoutMs());
        }
    }

    /** Stops serving, because the session is being closed. The connection stays open for the last response. */
    void beginClosing() {
        finishing = true;
        if (keeper != null) {
            keeper.stop();
        }
        closeAfter(TIMEOUT_MS);
    }

    /** Sends the queued responses, and closes the connection. */
    void finish() {
        beginClosing();
        outbox.finish();
    }

    /** Continues on the event loop when a future completes, unless the connection was closed. A failure closes it. */
    <T> void after(CompletableFuture<T> future, Consumer<T> success) {
        after(future, success, failure -> {
            throw failure;
        });
    }

    /** Like the other overload, with a handler that throws the failures which it does not expect. */
    <T> void after(CompletableFuture<T> future, Consumer<T> success, Consumer<StoreException> failure) {
        var _ = future.whenCompleteAsync(
                (result, thrown) -> {
                    if (!channel.isActive()) {
                        return;
                    }
                    try {
                        if (thrown == null) {
                            success.accept(result);
                        } else {
                            failure.accept(storeException(thrown));
                        }
                        requests.serve();
                    } catch (RuntimeException e) {
                        fail(e);
                    }
                },
                channel.eventLoop());
    }

    private static StoreException storeException(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof StoreException known) {
            return known;
        }
        throw new IllegalStateException("a request failed", cause);
    }

    /** Completes after a delay. */
    CompletableFuture<Void> delay(long millis) {
        CompletableFuture<Void> later = new CompletableFuture<>();
        var _ = channel.eventLoop().schedule(() -> later.complete(null), millis, TimeUnit.MILLISECONDS);
        return later;
    }

    /** Applies backpressure. */
    void setReading(boolean reading) {
        channel.config().setAutoRead(reading);
    }

    @Override
    public boolean maySend() {
        return keeper == null || keeper.maySend();
    }

    @Override
    public boolean mayReceive(WatchEvent event) {
        // Skipping the event would leave the client waiting for ever. After a reconnect, it asks for what it has
        // missed.
        if (client.isRevoked() || !client.maySee(event.watched())) {
            fail(new StoreException(ErrorCode.PERMISSION_DENIED, "the caller may no longer watch " + event.watched()));
            return false;
        }
        return client.maySee(event.path()) && client.isAllowed(event.path(), event.acl(), ZnodeAcls.READ);
    }

    /** The client is alive, although its pings may be unread behind a full queue. */
    @Override
    public void drained() {
        touch();
        proceed();
    }

    @Override
    public void renewed() {
        proceed();
    }

    @Override
    public void proceed() {
        try {
            requests.serve();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    @Override
    public void lost(String reason) {
        LOG.debug("closing a ZooKeeper connection: from={} cause={}", channel.remoteAddress(), reason);
        var _ = channel.close();
    }

    /** Closes the connection from any thread, unless it is about to send its last response. */
    private void closeSoon(String reason) {
        channel.eventLoop().execute(() -> {
            if (!finishing) {
                lost(reason);
            }
        });
    }

    private void closeAfter(long millis) {
        cancelTimeout();
        timeout = channel.eventLoop().schedule(() -> lost("timeout"), millis, TimeUnit.MILLISECONDS);
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        if (cause instanceof StoreException known) {
            shared.refusals().log("closed a connection (" + known.code() + ")", client.caller(), known.getMessage());
        } else if (cause instanceof DecoderException) {
            shared.refusals().log("closed a connection for bad input", client.caller(), cause.getMessage());
        } else if (!(cause instanceof IOException)) {
            LOG.error("a ZooKeeper connection failed: from={}", channel.remoteAddress(), cause);
        }
        lost(cause.toString());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelTimeout();
        memory.close();
        if (keeper != null) {
            keeper.stop();
        }
        if (holder != null) {
            shared.tree().detach(holder);
        }
    }
}
