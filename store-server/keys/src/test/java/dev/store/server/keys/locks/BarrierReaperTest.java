package dev.store.server.keys.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.EnterBarrierRequest;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.SharesNode;
import dev.store.server.testing.TestCluster;
import org.junit.jupiter.api.Test;

/** Tests that a barrier leaves no record when its parties crash. */
@SharesNode
class BarrierReaperTest extends OneNode {
    @Test
    void aBarrierClosesWhenItsLastPartyLosesItsLease() {
        String used = name() + "-used";
        long alive = enter(used);
        long crashed = enter(name());
        assertThat(isOpen(name())).isTrue();

        revoke(crashed);

        TestCluster.await("the barrier closes", () -> !isOpen(name()));
        // A reaper with a stale view would send this command.
        node().server()
                .replica()
                .propose(BarrierCommands.close(Caller.job("test"), used))
                .join();
        assertThat(isOpen(used)).isTrue();
        revoke(alive);
        TestCluster.await("the other barrier closes", () -> !isOpen(used));
    }

    private long enter(String barrier) {
        long lease = LeaseGrpc.newBlockingStub(node().channel())
                .grant(LeaseGrantRequest.newBuilder().setTtlMs(600_000).build())
                .getLeaseId();
        var _ = LocksGrpc.newBlockingStub(node().channel())
                .enterBarrier(EnterBarrierRequest.newBuilder()
                        .setName(barrier)
                        .setOwner("party")
                        .setLeaseId(lease)
                        .setParties(1)
                        .setWaitMs(60_000)
                        .build());
        return lease;
    }

    private void revoke(long lease) {
        var _ = LeaseGrpc.newBlockingStub(node().channel())
                .revoke(LeaseRevokeRequest.newBuilder().setLeaseId(lease).build());
    }

    private boolean isOpen(String barrier) {
        try (KeyspaceView view = node().server().replica().view()) {
            return view.get(Scope.records("").key(BarrierCommands.openKey(barrier)), 0)
                    .isPresent();
        }
    }
}
