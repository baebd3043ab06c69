package dev.store.server.keys.maintenance;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberReport;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.MemberClients;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.peer.ClusterSurvey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Collects the status of all members in parallel. */
public final class MemberStatusCollector {
    private final Replica replica;
    private final MemberClients others;
    private final NodeStatusReporter metrics;

    public MemberStatusCollector(Replica replica, MemberClients others, NodeStatusReporter metrics) {
        this.replica = replica;
        this.others = others;
        this.metrics = metrics;
    }

    /** The members, sorted by name. An unresponsive member is listed as unreachable, with the reason. */
    CompletableFuture<List<Member>> members() {
        return reports()
                .thenApply(
                        reports -> reports.stream().map(MemberReport::getMember).toList());
    }

    /** The {@link #members}, each with its full status. */
    CompletableFuture<List<MemberReport>> reports() {
        ReplicaInfo info = replica.info();
        return ClusterSurvey.<StatusResponse>all(
                        info,
                        member -> member.name().equals(info.name())
                                ? replica.localCalls().status().thenApply(metrics::complete)
                                : others.at(member.clientEndpoint()).status())
                .thenApply(results ->
                        toReports(info, results.stream().map(MemberStatus::of).toList()));
    }

    private static List<MemberReport> toReports(ReplicaInfo info, List<MemberStatus> statuses) {
        long committed = info.committedIndex();
        for (MemberStatus reported : statuses) {
            committed = Math.max(committed, reported.status.getLog().getCommittedIndex());
        }
        List<MemberReport> members = new ArrayList<>();
        for (MemberStatus reported : statuses) {
            boolean beingReplaced = statuses.stream()
                    .anyMatch(any -> any.status.getMembersBeingReplacedList().contains(reported.address.name()));
            MemberReport.Builder report =
                    MemberReport.newBuilder().setMember(reported.member(committed, beingReplaced));
            if (reported.error.isEmpty()) {
                // Another member reports its Raft peer id as its name.
                report.setStatus(reported.status.toBuilder().setName(reported.address.name()));
            }
            members.add(report.build());
        }
        return members;
    }

    private record MemberStatus(MemberAddress address, StatusResponse status, String error) {
        static MemberStatus of(ClusterSurvey.Result<StatusResponse> result) {
            Throwable failure = result.failure();
            return new MemberStatus(
                    result.member(),
                    Objects.requireNonNullElse(result.response(), StatusResponse.getDefaultInstance()),
                    failure == null
                            ? ""
                            : String.valueOf(GrpcErrors.fromGrpc(failure).getMessage()));
        }

        Member member(long committed, boolean beingReplaced) {
            Member.Builder member = Member.newBuilder()
                    .setId(address.id())
                    .setBeingReplaced(beingReplaced)
                    .setName(address.name())
                    .setClientEndpoint(address.clientEndpoint())
                    .setRaftEndpoint(address.raftEndpoint());
            if (!error.isEmpty()) {
                MemberRole role = address.learner() ? MemberRole.MEMBER_ROLE_LEARNER : MemberRole.MEMBER_ROLE_UNKNOWN;
                return member.setRole(role).setError(error).build();
            }
            long applied = status.getLog().getAppliedIndex();
            return member.setReachable(true)
                    // A learner reports itself as a follower until it has applied its own admission.
                    .setRole(address.learner() ? MemberRole.MEMBER_ROLE_LEARNER : status.getRole())
                    .setAppliedIndex(applied)
                    .setLagEntries(Math.max(0, committed - applied))
                    .setRevision(status.getHeader().getRevision())
                    .setDbSizeBytes(status.getStorage().getDbSizeBytes())
                    .setVersion(status.getVersion())
                    .build();
        }
    }
}
