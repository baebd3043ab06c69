package dev.store.server.keys.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.server.keys.locks.LockCaller.Pending;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests two lock calls of the same owner that share one entry in the lock's wait queue. */
@Timeout(120)
class SharedQueuePositionTest {
    private static final String LOCK = "lock";

    @TempDir
    Path directory;

    @Test
    void waitingCallSharesAGrantThatTheOwnersTryLockSawFirst() throws IOException {
        try (TestCluster cluster = TestCluster.startBehindProxies(directory, 3)) {
            Node late = cluster.follower();
            Node leader = cluster.leader();
            LockCaller holder = LockCaller.at(leader, "holder");
            long before = holder.lock(LOCK).get().getToken();
            LockCaller owner = LockCaller.at(late, "owner");
            Pending<LockResponse> waits = owner.lock(LOCK);
            TestCluster.await(
                    "one waiter",
                    () -> LockCaller.stub(leader)
                                    .describeLock(DescribeLockRequest.newBuilder()
                                            .setName(LOCK)
                                            .build())
                                    .getWaiterCount()
                            == 1);

            // The waiting call's member learns of the grant only after the other call has received it.
            cluster.cutOff(late, true);
            holder.unlock(LOCK, before);
            LockResponse tried = owner.movedTo(leader).attempt(LOCK).get();
            cluster.cutOff(late, false);

            assertThat(waits.get().getToken()).isEqualTo(tried.getToken());
        }
    }
}
