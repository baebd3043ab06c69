package dev.store.raft.consensus.ratis.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for the Ratis server behind the Raft port, which sends appends through {@link DurableAppends}. A gRPC
 * interceptor cannot do this, because it never sees the completion of a request whose stream has broken.
 */
public final class GuardedServer implements InvocationHandler {
    /** Shorter than the time after which a leader gives up on its requests in flight, and sends more. */
    private static final long STALLED_MS = 4_000;

    private final RaftServer server;
    private final DurableAppends appends = new DurableAppends(new LocalFollower());
    private volatile RaftServer.@Nullable Division division;

    private GuardedServer(RaftServer server) {
        this.server = server;
    }

    /** Wraps a server that has, or will have, exactly one Raft group. */
    public static RaftServer of(RaftServer server) {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, new GuardedServer(server));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object request = arguments == null ? null : arguments[0];
        if (request instanceof AppendEntriesRequestProto append) {
            CompletableFuture<AppendEntriesReplyProto> reply = appends.append(append);
            return method.getReturnType() == CompletableFuture.class ? reply : reply.join();
        }
        if (request instanceof StartLeaderElectionRequestProto election) {
            return startElection(election);
        }
        if (request instanceof InstallSnapshotRequestProto part) {
            return server.installSnapshot(StaleSnapshotChunks.withoutOldConfiguration(division(), part));
        }
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /**
     * Unlike an election after a timeout, a requested election does not wait for appends in progress. One of the old leader
     * could then truncate what this member has written as the new leader.
     */
    private StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request) throws IOException {
        CompletableFuture<StartLeaderElectionReplyProto> reply = new CompletableFuture<>();
        appends.betweenAppends().execute(() -> {
            try {
                reply.complete(server.startLeaderElection(request));
            } catch (IOException | RuntimeException e) {
                reply.completeExceptionally(e);
            }
        });
        try {
            return reply.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    private RaftServer.Division division() {
        RaftServer.Division known = division;
        if (known == null) {
            try {
                known = server.getDivision(server.getGroupIds().iterator().next());
            } catch (IOException e) {
                throw new UncheckedIOException("the Raft group has not started", e);
            }
            division = known;
        }
        return known;
    }

    /**
     * Refuses entries while the log writer is stalled. Ratis 3.3.1 waits for room in the writer's queue with the log's
     * lock held, which would block every status request, and with it an event loop. The delay paces the leader's retries.
     */
    private static CompletableFuture<AppendEntriesReplyProto> refuseLater() {
        CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> reply.completeExceptionally(new IOException("the disk is stalled")));
        return reply;
    }

    private final class LocalFollower implements DurableAppends.Follower {
        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
            if (request.getEntriesCount() > 0) {
                if (NoRatisMetrics.tasks(division().getRaftLog()).pendingMillis() >= STALLED_MS) {
                    return refuseLater();
                }
                PromotionDeadlock.prevent(division(), request);
            }
            return server.appendEntriesAsync(request);
        }

        @Override
        public @Nullable TermIndex lastEntry() {
            return division().getRaftLog().getLastEntryTermIndex();
        }

        @Override
        public boolean contains(TermIndex entry) {
            return division().getRaftLog().contains(entry);
        }

        @Override
        public long flushIndex() {
            return division().getRaftLog().getFlushIndex();
        }

        @Override
        public long term() {
            return division().getInfo().getCurrentTerm();
        }
    }
}
