package dev.store.server.compat.xds;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.core.peer.v1.XdsPeerGrpc;
import dev.store.server.core.peer.v1.XdsPeerGrpc.XdsPeerFutureStub;
import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queries all members in parallel about their xDS clients. */
final class ClientSurvey {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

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
     * The response of one member.
     *
     * @param said null if the member did not respond in time
     */
    record Answer<A>(String member, @Nullable A said) {}

    /**
     * Collects the responses of all members.
     *
     * @param own gives this member's response
     */
    <A> CompletableFuture<List<Answer<A>>> ask(
            Supplier<A> own, Function<XdsPeerFutureStub, ListenableFuture<A>> other) {
        ReplicaInfo info = replica.info();
        List<CompletableFuture<Answer<A>>> answers = new ArrayList<>();
        for (MemberAddress member : info.members()) {
            answers.add(
                    member.name().equals(info.name())
                            ? CompletableFuture.completedFuture(new Answer<>(member.name(), own.get()))
                            : ask(member, other));
        }
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    private <A> CompletableFuture<Answer<A>> ask(
            MemberAddress member, Function<XdsPeerFutureStub, ListenableFuture<A>> other) {
        CompletableFuture<Answer<A>> answer = new CompletableFuture<>();
        FutureCallback<A> callback = new FutureCallback<>() {
            @Override
            public void onSuccess(@Nullable A said) {
                answer.complete(new Answer<>(member.name(), said));
            }

            @Override
            public void onFailure(Throwable failure) {
                answer.complete(new Answer<>(member.name(), null));
            }
        };
        XdsPeerFutureStub stub = XdsPeerGrpc.newFutureStub(others.apply(member.clientEndpoint()))
                .withDeadlineAfter(PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
        Futures.addCallback(other.apply(stub), callback, MoreExecutors.directExecutor());
        return answer;
    }
}
