package dev.store.server.configuration.delivery;

import dev.store.api.v1.ConfigAcknowledgeRequest;
import dev.store.api.v1.ConfigAcknowledgeResponse;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigReceiptsResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.kernel.records.Records;
import dev.store.server.peer.v1.ConfigPeerGrpc;
import dev.store.server.peer.v1.LocalAcknowledgeRequest;
import dev.store.server.peer.v1.LocalAcknowledgeResponse;
import dev.store.server.peer.v1.LocalReceiptsRequest;
import dev.store.server.peer.v1.LocalReceiptsResponse;
import dev.store.server.peer.v1.LocalReleaseRequest;
import dev.store.server.peer.v1.LocalReleaseResponse;
import dev.store.server.peer.v1.ReleaseSubscriber;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects the rollout status of an entry from all members in parallel: which subscriber runs which version. */
public final class RolloutStatusCollector extends ConfigPeerGrpc.ConfigPeerImplBase {
    private final Replica replica;
    private final Records records;
    private final ConfigView view;
    private final Subscriptions subscriptions;
    private final InstanceHealth health;
    private final Function<String, Channel> others;
    private final Duration timeout;

    /**
     * Creates the collector, which also serves the requests of other members.
     *
     * @param others opens a channel to the member at a client endpoint
     * @param timeout the timeout for each member's response
     */
    public RolloutStatusCollector(
            Replica replica,
            Records records,
            ConfigView view,
            Subscriptions subscriptions,
            InstanceHealth health,
            Function<String, Channel> others,
            Duration timeout) {
        this.replica = replica;
        this.records = records;
        this.view = view;
        this.subscriptions = subscriptions;
        this.health = health;
        this.others = others;
        this.timeout = timeout;
    }

    @Override
    public void localReceipts(LocalReceiptsRequest request, StreamObserver<LocalReceiptsResponse> call) {
        UnaryResponses.respond(call, () -> {
            EntryName name = ConfigRequests.entry(
                    request.getEntry().getNamespace(), request.getEntry().getKey());
            return records.fresh(LocalRead.at(request.getAtLeastRevision())).thenApply(revision -> local(name));
        });
    }

    private LocalReceiptsResponse local(EntryName name) {
        return LocalReceiptsResponse.newBuilder()
                .addAllReceipts(subscriptions.rolloutStatus(
                        name, view, health, replica.info().name()))
                .build();
    }

    /** The rollout status from all members that respond, and the names of those that do not. */
    public CompletableFuture<ConfigReceiptsResponse> all(
            Caller caller, ConfigReceiptsRequest request, ResponseHeaders headers) {
        EntryName name = ConfigRequests.entry(caller.namespace(), request.getKey());
        // Every member waits for this revision, so its status reflects all publications before this call.
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> all(name, request, revision, headers));
    }

    private CompletableFuture<ConfigReceiptsResponse> all(
            EntryName name, ConfigReceiptsRequest request, long revision, ResponseHeaders headers) {
        LocalReceiptsRequest forwarded = LocalReceiptsRequest.newBuilder()
                .setEntry(request)
                .setAtLeastRevision(revision)
                .build();
        return ClusterSurvey.all(
                        replica.info(),
                        () -> local(name),
                        member -> peer(member).localReceipts(forwarded))
                .thenApply(results -> {
                    ConfigReceiptsResponse.Builder response =
                            ConfigReceiptsResponse.newBuilder().setHeader(headers.at(revision));
                    EntryState state = view.entry(name);
                    response.setGrayVersion(state == null ? 0 : state.record().getGrayVersion());
                    if (state != null && state.canaryRecord() != null) {
                        response.addAllRejectedBy(state.canaryRecord().getRejectedByList());
                    }
                    List<ConfigReceipt> receipts = new ArrayList<>();
                    for (ClusterSurvey.Result<LocalReceiptsResponse> result : results) {
                        LocalReceiptsResponse reported = result.response();
                        if (reported == null) {
                            response.addSilentMembers(result.member().name());
                        } else {
                            receipts.addAll(reported.getReceiptsList());
                        }
                    }
                    receipts.sort(Comparator.comparing((ConfigReceipt receipt) ->
                                    receipt.getInstance().getId())
                            .thenComparing(ConfigReceipt::getMember));
                    return response.addAllReceipts(receipts).build();
                });
    }

    /** The subscribers of a staged release on the members that respond, and the names of the others. */
    public record ReleaseStatus(List<ReleaseSubscriber> subscribers, List<String> silentMembers) {}

    public CompletableFuture<ReleaseStatus> of(StagedRelease.Id release) {
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> {
                    LocalReleaseRequest request = LocalReleaseRequest.newBuilder()
                            .setNamespace(release.namespace())
                            .setRelease(release.number())
                            .setAtLeastRevision(revision)
                            .build();
                    ReplicaInfo info = replica.info();
                    return ClusterSurvey.all(
                            info,
                            member -> member.name().equals(info.name())
                                    ? local(request)
                                    : ClusterSurvey.adapt(peer(member).localRelease(request)));
                })
                .thenApply(results -> new ReleaseStatus(
                        results.stream()
                                .flatMap(result -> Stream.ofNullable(result.response()))
                                .flatMap(response -> response.getSubscribersList().stream())
                                .toList(),
                        results.stream()
                                .filter(result -> result.response() == null)
                                .map(result -> result.member().name())
                                .toList()));
    }

    @Override
    public void localRelease(LocalReleaseRequest request, StreamObserver<LocalReleaseResponse> call) {
        UnaryResponses.respond(call, () -> local(request));
    }

    private CompletableFuture<LocalReleaseResponse> local(LocalReleaseRequest request) {
        StagedRelease.Id release = new StagedRelease.Id(request.getNamespace(), request.getRelease());
        return records.fresh(LocalRead.at(request.getAtLeastRevision()))
                .thenCompose(revision -> records.reads()
                        .pool()
                        .submit(() -> LocalReleaseResponse.newBuilder()
                                .addAllSubscribers(subscriptions.subscribersOf(view.entriesOf(release), view, health))
                                .build()));
    }

    /** Passes an acknowledgement to all members, because a load balancer may have sent the stream to another one. */
    public CompletableFuture<ConfigAcknowledgeResponse> acknowledge(
            Caller caller, ConfigAcknowledgeRequest request, ResponseHeaders headers) {
        EntryName name =
                ConfigRequests.entry(caller.namespace(), request.getAck().getKey());
        ConfigRequests.instanceId("instance_id", request.getInstanceId());
        ResolutionIds.validate("ack.resolution", request.getAck().getResolution());
        if (request.getInstanceId().isEmpty() || request.getAck().getVersion() <= 0) {
            throw ConfigRequests.invalid("request", "incomplete", "instance_id and ack.version");
        }
        LocalAcknowledgeRequest forwarded = LocalAcknowledgeRequest.newBuilder()
                .setPrincipal(caller.principal())
                .setRequest(request.toBuilder()
                        .setNamespace(caller.namespace())
                        .setAck(request.getAck().toBuilder()
                                .setFailure(
                                        ConfigRequests.sanitize(request.getAck().getFailure()))))
                .build();
        return ClusterSurvey.all(
                        replica.info(),
                        () -> acknowledgeHere(forwarded),
                        member -> peer(member).localAcknowledge(forwarded))
                .thenApply(results -> {
                    if (results.stream()
                            .anyMatch(result -> result.response() != null
                                    && result.response().getFound())) {
                        return ConfigAcknowledgeResponse.newBuilder()
                                .setHeader(headers.at(records.reached()))
                                .build();
                    }
                    throw ConfigRequests.invalid(
                            "instance_id",
                            request.getInstanceId(),
                            "that of your open subscription to " + name + " on a reachable member; subscribe again");
                });
    }

    @Override
    public void localAcknowledge(LocalAcknowledgeRequest request, StreamObserver<LocalAcknowledgeResponse> call) {
        UnaryResponses.respond(call, () -> CompletableFuture.completedFuture(acknowledgeHere(request)));
    }

    private LocalAcknowledgeResponse acknowledgeHere(LocalAcknowledgeRequest forwarded) {
        return LocalAcknowledgeResponse.newBuilder()
                .setFound(subscriptions.acknowledge(
                        forwarded.getPrincipal(), forwarded.getRequest(), System.currentTimeMillis()))
                .build();
    }

    private ConfigPeerGrpc.ConfigPeerFutureStub peer(MemberAddress member) {
        return ConfigPeerGrpc.newFutureStub(others.apply(member.clientEndpoint()))
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
