package dev.store.server.kernel.transport;

import dev.store.server.kernel.admission.AdmissionQueue;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.admission.Lane;
import dev.store.server.kernel.concurrent.AcceptLoop;
import dev.store.server.kernel.concurrent.NodeThreads;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decides when and where the client port serves a new connection. A thread that does nothing else accepts the connection and reads its
 * first bytes, so the kernel's accept queue stays short. A member's or an operator's connection is served at once.
 * A client's connection waits until its event loop
 * and the TLS threads have time for it, and costs almost nothing if its client gives up meanwhile.
 */
public final class ConnectionTriage {
    /** Holds a member's TLS ClientHello. */
    private static final int FIRST_BYTES = 4096;

    /** Bounds the connections that announce a member, and also the silent ones for which {@link ConnectionTable} has no room. */
    private static final int MAX_UNCOUNTED = 200;

    /** Further commands wait like any client. */
    private static final int MAX_OPERATORS = 16;

    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration UNCOUNTED_TIMEOUT = Duration.ofSeconds(1);

    /** After this wait, a TLS client may have left. */
    private static final long LONG_WAIT_NANOS = Duration.ofMillis(250).toNanos();

    /** The member closes a connection that has waited this long in the queue. */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(30);

    /** Clients give a TLS handshake 10 s. After a longer wait than this, the member would pay for one that its client then abandons. */
    private static final Duration LONGEST_TLS_WAIT = Duration.ofSeconds(7);

    private final NodeThreads threads;
    private final ConnectionTable table;
    private final AdmissionQueue queue;
    private final BooleanSupplier handshakesWait;
    private final Semaphore members = new Semaphore(MAX_UNCOUNTED);
    private final Semaphore operators = new Semaphore(MAX_OPERATORS);

    /** The connections that no event loop serves yet. The thread that removes one must serve it or close it. */
    private final Set<NewConnection> pending = ConcurrentHashMap.newKeySet();

    // Used only by the accepting thread.
    private final ByteBuffer buffer = ByteBuffer.allocate(FIRST_BYTES);

    /** The ends of the waits for the connections that have sent nothing, the oldest first; with and without a place in the table. */
    private final Set<Runnable> countedSilent = new LinkedHashSet<>();

    private final Set<Runnable> uncountedSilent = new LinkedHashSet<>();

    /** @param handshakesWait whether the TLS threads have a backlog */
    public ConnectionTriage(
            NodeThreads threads, ConnectionTable table, AdmissionQueue queue, BooleanSupplier handshakesWait) {
        this.threads = threads;
        this.table = table;
        this.queue = queue;
        this.handshakesWait = handshakesWait;
    }

    /** Creates a listening channel for an {@link AcceptLoop}. It passes each connection to {@code prepare} at once, and to {@code serving} when it is admitted. */
    ServerChannel listener(Consumer<Channel> prepare, Consumer<Channel> serving) {
        return new NioServerSocketChannel() {
            @Override
            protected int doReadMessages(List<Object> accepted) throws IOException {
                SocketChannel socket = javaChannel().accept();
                if (socket == null) {
                    return 0;
                }
                Channel connection = new NewConnection(this, socket, serving);
                prepare.accept(connection);
                accepted.add(connection);
                return 1;
            }

            @Override
            protected void doClose() throws Exception {
                super.doClose();
                pending.forEach(NewConnection::drop);
            }
        };
    }

    private EventLoopGroup loops(Lane lane) {
        return switch (lane) {
            case CONTROL -> threads.memberLoop();
            case OPERATOR -> threads.operatorLoop();
            case CLIENT, FORWARDING -> threads.eventLoops();
        };
    }

    private Semaphore slots(Lane lane) {
        return lane == Lane.OPERATOR ? operators : members;
    }

    /** An accepted connection. It passes from the accepting thread to its event loop. */
    private final class NewConnection extends NioSocketChannel implements AcceptLoop.Arrival {
        private final Consumer<Channel> serving;
        private boolean counted;

        NewConnection(Channel listener, SocketChannel socket, Consumer<Channel> serving) {
            super(listener, socket);
            this.serving = serving;
        }

        @Override
        public void arrived(IoEventLoop acceptor) {
            counted = table.tryOpen();
            pending.add(this);
            if (trySort()) {
                return;
            }
            if (!counted && uncountedSilent.size() >= MAX_UNCOUNTED) {
                uncountedSilent.iterator().next().run();
            }
            awaitBytes(acceptor);
        }

        private void awaitBytes(IoEventLoop acceptor) {
            Promise<Boolean> over = acceptor.newPromise();
            IoRegistration registration = acceptor.register(new NioSelectableChannelIoHandle<>(javaChannel()) {
                        @Override
                        protected void handle(SocketChannel socket, SelectionKey key) {
                            if (trySort()) {
                                over.trySuccess(true);
                            }
                        }
                    })
                    .getNow();
            registration.submit(NioIoOps.READ);
            Runnable giveUp = () -> over.trySuccess(trySort());
            var timeout = acceptor.schedule(
                    giveUp, (counted ? SILENCE_TIMEOUT : UNCOUNTED_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
            Set<Runnable> silent = counted ? countedSilent : uncountedSilent;
            silent.add(giveUp);
            over.addListener(done -> {
                silent.remove(giveUp);
                timeout.cancel(false);
                registration.cancel();
                if (!over.getNow()) {
                    drop();
                }
            });
        }

        /** Passes the connection on, or closes it. Returns false if its client has sent nothing yet. */
        private boolean trySort() {
            int count = receive(buffer.clear());
            if (count == 0) {
                return false;
            }
            byte[] first = Arrays.copyOf(buffer.array(), buffer.position());
            Lane lane = Lane.of(first);
            if (lane != Lane.CLIENT && slots(lane).tryAcquire()) {
                lane.mark(this);
                EventLoop loop = loops(lane).next();
                loop.execute(() -> serve(loop, first));
            } else if (count > 0 && (counted || displaceSilent())) {
                enqueue(threads.eventLoops().next(), first);
            } else {
                drop();
            }
            return true;
        }

        /** Takes the place of the connection that has been silent longest, so that a flood of those shuts out no client. */
        private boolean displaceSilent() {
            if (!countedSilent.isEmpty()) {
                countedSilent.iterator().next().run();
                counted = table.tryOpen();
            }
            return counted;
        }

        private void enqueue(EventLoop loop, byte[] first) {
            long sinceNanos = System.nanoTime();
            boolean tls = Lane.isTls(first);
            var timeout = loop.schedule(
                    this::drop, (tls ? LONGEST_TLS_WAIT : LONGEST_WAIT).toMillis(), TimeUnit.MILLISECONDS);
            Runnable leave = queue.add(loop, AdmissionQueue.Kind.CONNECTION, this, handshakesWait, () -> {
                timeout.cancel(false);
                if (tls && System.nanoTime() - sinceNanos >= LONG_WAIT_NANOS) {
                    serveUnlessGone(loop, first);
                } else {
                    serve(loop, first);
                }
            });
            timeout.addListener(over -> leave.run());
        }

        /** A TLS client that gives up may send an alert before it closes the connection. */
        private void serveUnlessGone(EventLoop loop, byte[] first) {
            ByteBuffer all = ByteBuffer.allocate(first.length + FIRST_BYTES).put(first);
            int count = receive(all);
            if ((count > 0 ? receive(all) : count) < 0) {
                drop();
            } else {
                serve(loop, Arrays.copyOf(all.array(), all.position()));
            }
        }

        /** Reads without blocking; negative at the end of input. */
        private int receive(ByteBuffer into) {
            try {
                return javaChannel().read(into);
            } catch (IOException e) {
                return -1;
            }
        }

        private void serve(EventLoop loop, byte[] first) {
            if (!pending.remove(this)) {
                return;
            }
            serving.accept(this);
            loop.register(this).addListener(registered -> {
                if (Lane.of(this) == Lane.CLIENT) {
                    table.track(this);
                } else {
                    uncount();
                    closeFuture().addListener(closed -> slots(Lane.of(this)).release());
                }
                // On its own loop, the registration is complete before anything else is read.
                if (registered.isSuccess()) {
                    pipeline()
                            .fireChannelRead(alloc().buffer(first.length).writeBytes(first))
                            .fireChannelReadComplete();
                }
            });
        }

        private void drop() {
            if (pending.remove(this)) {
                uncount();
                unsafe().closeForcibly();
            }
        }

        private void uncount() {
            if (counted) {
                table.abandon();
            }
        }
    }
}
