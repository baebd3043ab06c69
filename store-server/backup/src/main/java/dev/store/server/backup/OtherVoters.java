package dev.store.server.backup;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.BackupNowRequest;
import dev.store.api.v1.BackupNowResponse;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.v1.BackupPosition;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.kernel.peer.GrpcMembers;
import dev.store.server.peer.v1.BackupPeerGrpc;
import dev.store.server.peer.v1.BackupPositionRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The calls of the backup to the other members. */
record OtherVoters(Replica replica, GrpcMembers members) {

    private static final long POSITION_TIMEOUT_SECONDS = 2;
    private static final long SNAPSHOT_TIMEOUT_HOURS = 24;

    /** Blocks. Empty if the leader does not respond, runs an older version or has saved nothing. */
    Optional<BackupPosition> leaderPosition() {
        return leader().flatMap(this::position)
                .filter(position -> !position.getNewest().isEmpty());
    }

    /** Blocks. Fails if this member alone would change the backup's key, or would upload in plain text what another voter encrypts. */
    void requireSharedKey(List<String> own) throws IOException {
        ReplicaInfo info = replica.info();
        List<ReplicaInfo.MemberAddress> voters =
                info.members().stream().filter(member -> !member.learner()).toList();
        List<String> lacking = voters.stream()
                .filter(member -> !member.name().equals(info.name()))
                .filter(member -> position(member)
                        .map(BackupPosition::getKeysList)
                        .filter(keys -> !keys.isEmpty() && (own.isEmpty() || !keys.contains(own.get(0))))
                        .isPresent())
                .map(ReplicaInfo.MemberAddress::name)
                .toList();
        if (own.isEmpty() && !lacking.isEmpty()) {
            throw new IOException("backup.key-file is set on " + String.join(", ", lacking)
                    + ", but not on the leader; set it on all voters, or on none");
        }
        if (lacking.size() > voters.size() / 2) {
            throw new IOException("the leader's backup key " + own.get(0) + " is missing on "
                    + String.join(", ", lacking) + "; give all voters one file with all keys");
        }
    }

    CompletableFuture<BackupNowResponse> saveOnLeader(BackupNowRequest request) {
        String endpoint = leader().orElseThrow(() -> new StoreException(ErrorCode.NO_LEADER, "no leader is known"))
                .clientEndpoint();
        return ClusterSurvey.adapt(BackupPeerGrpc.newFutureStub(members.channel(endpoint))
                        .withDeadlineAfter(SNAPSHOT_TIMEOUT_HOURS, TimeUnit.HOURS)
                        .backupNow(request))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(GrpcErrors.fromGrpc(failure)));
    }

    private Optional<BackupPosition> position(ReplicaInfo.MemberAddress member) {
        try {
            return Optional.of(BackupPeerGrpc.newBlockingStub(members.channel(member.clientEndpoint()))
                    .withDeadlineAfter(POSITION_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .position(BackupPositionRequest.getDefaultInstance()));
        } catch (StoreException | StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    private Optional<ReplicaInfo.MemberAddress> leader() {
        ReplicaInfo info = replica.info();
        return info.members().stream()
                .filter(member -> member.name().equals(info.leader()))
                .findFirst();
    }
}
