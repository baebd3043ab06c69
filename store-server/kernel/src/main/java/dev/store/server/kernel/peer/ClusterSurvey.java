package dev.store.server.kernel.peer;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends one request to all members in parallel, and collects each member's response or failure (scatter-gather). */
public final class ClusterSurvey {
    private ClusterSurvey() {}

    /** The outcome for one member. Exactly one of {@code response} and {@code failure} is null. */
    public record Result<T>(
            MemberAddress member,
            @Nullable T response,
            @Nullable Throwable failure) {}

    /** Calls every member, including this one. The results are in the order of the member list. */
    public static <T> CompletableFuture<List<Result<T>>> all(
            ReplicaInfo info, Function<MemberAddress, CompletableFuture<T>> call) {
        List<CompletableFuture<Result<T>>> results = info.members().stream()
                .map(member ->
                        call.apply(member).handle((response, failure) -> new Result<T>(member, response, failure)))
                .toList();
        return CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    /** Computes this member's response locally, and calls the other members through a gRPC stub with a deadline. */
    public static <T> CompletableFuture<List<Result<T>>> all(
            ReplicaInfo info, Supplier<T> local, Function<MemberAddress, ListenableFuture<T>> remote) {
        return all(
                info,
                member -> member.name().equals(info.name())
                        ? CompletableFuture.completedFuture(local.get())
                        : adapt(remote.apply(member)));
    }

    /** Converts the result of a gRPC future stub. */
    public static <T> CompletableFuture<T> adapt(ListenableFuture<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        FutureCallback<T> callback = new FutureCallback<>() {
            @Override
            public void onSuccess(@Nullable T response) {
                result.complete(response);
            }

            @Override
            public void onFailure(Throwable failure) {
                result.completeExceptionally(failure);
            }
        };
        Futures.addCallback(call, callback, MoreExecutors.directExecutor());
        return result;
    }
}
