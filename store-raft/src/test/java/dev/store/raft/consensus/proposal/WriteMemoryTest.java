package dev.store.raft.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.Txn;
import dev.store.raft.keyspace.Commands;
import dev.store.raft.v1.Command;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the limit on writes that wait for a leader. */
class WriteMemoryTest {

    private final WriteMemory memory = new WriteMemory(100_000);

    @Test
    void largeWritesAreRefusedUntilTheWaitingOnesEnd() {
        Command large = Commands.put("k", "v".repeat(90_000));
        Command many = Commands.txn(Txn.newBuilder().addAllThen(Collections.nCopies(128, Commands.putOp("k", "v"))));
        CompletableFuture<Boolean> election = new CompletableFuture<>();
        assertThat(memory.admit(large, () -> election)).isNotDone();

        assertThatThrownBy(() -> write(large)).hasMessageContaining("nothing was proposed");
        assertThatThrownBy(() -> write(many)).hasMessageContaining("nothing was proposed");
        assertThat(write(Commands.put("k", "v"))).isTrue();

        election.completeExceptionally(new IllegalStateException("no leader"));
        assertThat(write(Commands.put("k", "v".repeat(200_000)))).isTrue();
    }

    private boolean write(Command command) {
        return memory.admit(command, () -> CompletableFuture.completedFuture(true))
                .join();
    }
}
