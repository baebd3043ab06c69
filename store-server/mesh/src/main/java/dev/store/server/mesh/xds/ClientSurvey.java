package dev.store.server.mesh.xds;

import com.google.common.util.concurrent.ListenableFuture;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.peer.v1.XdsPeerGrpc;
import dev.store.server.peer.v1.XdsPeerGrpc.XdsPeerFutureStub;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Queries all members in parallel about their xDS clients. */
final class ClientSurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Replica replica;
    private final Function<String, Channel> others;

    /**
     * Creates the survey.
     *
     * @param others gives a channel to the member at a client endpoint
     */
    ClientSurvey(Replica replica, Function<String, Channel> others) {
        this.replica = replica;
        this.others = others;
    }

    /**
     * Collects the responses of all members.
     *
     * @param own gives this member's response
     */
    <A> CompletableFuture<List<ClusterSurvey.Result<A>>> query(
            Supplier<A> own, Function<XdsPeerFutureStub, ListenableFuture<A>> other) {
        return queryAsync(() -> CompletableFuture.completedFuture(own.get()), other);
    }

    /** Collects the responses of all members, for a query that this member cannot answer at once. */
    <A> CompletableFuture<List<ClusterSurvey.Result<A>>> queryAsync(
            Supplier<CompletableFuture<A>> own, Function<XdsPeerFutureStub, ListenableFuture<A>> other) {
        ReplicaInfo info = replica.info();
        return ClusterSurvey.all(
                info,
                member -> member.name().equals(info.name())
                        ? own.get()
                        : ClusterSurvey.adapt(
                                other.apply(XdsPeerGrpc.newFutureStub(others.apply(member.clientEndpoint()))
                                        .withDeadlineAfter(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS))));
    }
}
