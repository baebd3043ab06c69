package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.PeerAddress;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Requests and assertions for tests that change the membership. */
final class MembershipChanges {
    private MembershipChanges() {}

    static void change(Cluster cluster, String viaMember, MembershipChange change) {
        Cluster.get(cluster.replica(viaMember).changeMembership(change));
    }

    static MembershipChange add(PeerAddress address) {
        return add(address.name(), address.raftEndpoint(), address.clientEndpoint());
    }

    static MembershipChange add(String name, String raft, String client) {
        return MembershipChange.newBuilder()
                .setAddLearner(AddLearnerChange.newBuilder()
                        .setName(name)
                        .setRaftEndpoint(raft)
                        .setClientEndpoint(client))
                .build();
    }

    static void refused(ErrorCode code, ThrowingCallable call) {
        isRefusal(code, catchThrowable(call));
    }

    static void isRefusal(ErrorCode code, Throwable thrown) {
        assertThat(thrown)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
