package dev.store.raft.consensus.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.Cluster;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Failure;
import dev.store.raft.v1.GrantLease;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link ReadYourWrites}. */
@Timeout(30)
class ReadYourWritesTest {
    private static final CommandResult AT_FIVE =
            CommandResult.newBuilder().setRevision(5).build();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AppliedIndex applied = new AppliedIndex(timer, Runnable::run);
    private final CompletableFuture<Void> fresh = new CompletableFuture<>();
    private boolean leads;
    private final ReadYourWrites readYourWrites = new ReadYourWrites(() -> leads, applied, timeout -> fresh);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aFollowerRespondsWhenItHasAppliedTheWrite() {
        applied.advance(8, 4);
        CompletableFuture<CommandResult> response = readYourWrites.await(Cluster.put("k", "v"), AT_FIVE);
        assertThat(response).isNotDone();
        applied.advance(9, 5);
        assertThat(response).isCompletedWithValue(AT_FIVE);
    }

    @Test
    void aFollowerRespondsWhenItHasAppliedALeaseGrant() {
        applied.advance(9, 5);
        Command grant = Command.newBuilder()
                .setGrantLease(GrantLease.getDefaultInstance())
                .build();
        CompletableFuture<CommandResult> response = readYourWrites.await(grant, AT_FIVE);
        assertThat(response).isNotDone();
        fresh.complete(null);
        assertThat(response).isCompletedWithValue(AT_FIVE);
    }

    @Test
    void aLaggingMemberRespondsAnyway() {
        assertThat(Cluster.get(readYourWrites.await(Cluster.put("k", "v"), AT_FIVE)))
                .isEqualTo(AT_FIVE);
    }

    @Test
    void thereIsNoWaitOnTheLeaderOrForAFailedWrite() {
        CommandResult failed =
                AT_FIVE.toBuilder().setFailure(Failure.getDefaultInstance()).build();
        assertThat(readYourWrites.await(Cluster.put("k", "v"), failed)).isCompletedWithValue(failed);
        leads = true;
        assertThat(readYourWrites.await(Cluster.put("k", "v"), AT_FIVE)).isCompletedWithValue(AT_FIVE);
    }
}
