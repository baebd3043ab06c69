package dev.store.server.service.maintenance;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.MemberClients;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.core.grpc.NodeStatusReporter;
import dev.store.server.core.peer.ClusterSurvey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Collects the status of all members in parallel. */
public final class MemberSurvey {
    private final Replica replica;
    private final MemberClients others;
    private final NodeStatusReporter figures;

    public MemberSurvey(Replica replica, MemberClients others, NodeStatusReporter figures) {
        this.replica = replica;
        this.others = others;
        this.figures = figures;
    }

    /** The members, sorted by name. An unresponsive member is listed as unreachable, with the reason. */
    CompletableFuture<List<Member>> members() {
        ReplicaInfo info = replica.info();
        return ClusterSurvey.<StatusResponse>all(
                        info,
                        member -> member.name().equals(info.name())
                                ? replica.localCalls().status().thenApply(figures::complete)
                                : others.at(member.clientEndpoint()).status())
                .thenApply(results ->
                        sideBySide(info, results.stream().map(Answer::of).toList()));
    }

    private static List<Member> sideBySide(ReplicaInfo info, List<Answer> answers) {
        long committed = info.committedIndex();
        for (Answer answer : answers) {
            committed = Math.max(committed, answer.status.getLog().getCommittedIndex());
        }
        List<Member> members = new ArrayList<>();
        for (Answer answer : answers) {
            boolean beingReplaced = answers.stream()
                    .anyMatch(any -> any.status.getMembersBeingReplacedList().contains(answer.address.name()));
            members.add(answer.member(committed, beingReplaced));
        }
        return members;
    }

    private record Answer(MemberAddress address, StatusResponse status, String error) {
        static Answer of(ClusterSurvey.Result<StatusResponse> result) {
            Throwable failure = result.failure();
            return new Answer(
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
