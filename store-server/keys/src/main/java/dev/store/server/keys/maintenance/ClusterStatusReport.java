package dev.store.server.keys.maintenance;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ClusterStatusRequest;
import dev.store.api.v1.ClusterStatusResponse;
import dev.store.api.v1.MemberReport;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.peer.v1.LocalLoadRequest;
import dev.store.server.peer.v1.LocalLoadResponse;
import dev.store.server.peer.v1.LocalSamplesResponse;
import dev.store.server.peer.v1.MaintenancePeerGrpc;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Collects the status and the request samples of all members, for a client that can reach only one of them. It also serves
 * this member's samples and load to the others.
 */
final class ClusterStatusReport extends MaintenancePeerGrpc.MaintenancePeerImplBase {
    private static final long TIMEOUT_SECONDS = 2;

    private final ServerContext context;
    private final MemberStatusCollector statuses;
    private final RequestHistory history;
    private final FailoverHeadroom headroom;

    ClusterStatusReport(
            ServerContext context, MemberStatusCollector statuses, RequestHistory history, FailoverHeadroom headroom) {
        this.context = context;
        this.statuses = statuses;
        this.history = history;
        this.headroom = headroom;
    }

    CompletableFuture<ClusterStatusResponse> collect(ClusterStatusRequest request) {
        Requests.between("samples", request.getSamples(), 0, RequestHistory.CAPACITY);
        return statuses.reports().thenCombine(samples(request), (reports, samples) -> {
            ClusterStatusResponse.Builder response = ClusterStatusResponse.newBuilder()
                    .setHeader(context.headers().now())
                    .setNowMs(System.currentTimeMillis())
                    .setSampleIntervalMs(RequestHistory.INTERVAL.toMillis());
            reports.forEach(report -> response.addMembers(withSamples(report, samples)));
            return response.build();
        });
    }

    private CompletableFuture<List<ClusterSurvey.Result<LocalSamplesResponse>>> samples(ClusterStatusRequest request) {
        if (request.getSamples() == 0) {
            return CompletableFuture.completedFuture(List.of());
        }
        return ClusterSurvey.all(
                context.replica().info(),
                () -> local(request),
                member -> MaintenancePeerGrpc.newFutureStub(context.members().channel(member.clientEndpoint()))
                        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .localSamples(request));
    }

    static MemberReport withSamples(MemberReport report, List<ClusterSurvey.Result<LocalSamplesResponse>> results) {
        MemberReport.Builder complete = report.toBuilder();
        for (ClusterSurvey.Result<LocalSamplesResponse> result : results) {
            if (!result.member().name().equals(report.getMember().getName())) {
                continue;
            }
            LocalSamplesResponse response = result.response();
            Throwable failure = result.failure();
            if (response != null) {
                complete.addAllSamples(response.getSamplesList());
            } else if (failure != null) {
                complete.setSamplesError(
                        String.valueOf(GrpcErrors.fromGrpc(failure).getMessage()));
            }
        }
        return complete.build();
    }

    @Override
    public void localLoad(LocalLoadRequest request, StreamObserver<LocalLoadResponse> call) {
        call.onNext(headroom.local());
        call.onCompleted();
    }

    @Override
    public void localSamples(ClusterStatusRequest request, StreamObserver<LocalSamplesResponse> call) {
        call.onNext(local(request));
        call.onCompleted();
    }

    private LocalSamplesResponse local(ClusterStatusRequest request) {
        return LocalSamplesResponse.newBuilder()
                .addAllSamples(history.latest(request.getSamples()))
                .build();
    }
}
