package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.OperationId;
import dev.store.seeds.Cases;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that sequence numbers are assigned in order, and stay within the members' deduplication window. */
class OperationSequencerTest {
    private static final class Mutation implements OperationSequencer.Waiter {
        private final List<OperationId> numbers = new ArrayList<>();
        private boolean refused;

        @Override
        public void numbered(OperationId operation) {
            numbers.add(operation);
        }

        @Override
        public void refused() {
            refused = true;
        }

        OperationId number() {
            return numbers.get(0);
        }
    }

    private final OperationSequencer operations = new OperationSequencer(7, 4);

    private Mutation begin() {
        Mutation mutation = new Mutation();
        assertThat(operations.begin(mutation)).isTrue();
        return mutation;
    }

    @Test
    void sequenceNumbersStartAtOneAndAcknowledgeFinishedWrites() {
        Mutation first = begin();
        Mutation second = begin();
        operations.end(first.number());
        Mutation third = begin();

        assertThat(first.number().getSequence()).isEqualTo(1);
        assertThat(first.number().getClientId()).isEqualTo(7);
        assertThat(second.number().getAcknowledgedBelow()).isEqualTo(1);
        assertThat(third.number().getSequence()).isEqualTo(3);
        assertThat(third.number().getAcknowledgedBelow()).isEqualTo(2);
    }

    @Test
    void anOldWriteInFlightBlocksNewOnesWhenTheWindowIsFull() {
        Mutation oldest = begin();
        for (int i = 0; i < 3; i++) {
            operations.end(begin().number());
        }

        Mutation waiting = begin();

        assertThat(waiting.numbers).isEmpty();
        operations.end(oldest.number());
        assertThat(waiting.number().getSequence()).isEqualTo(5);
        assertThat(waiting.number().getAcknowledgedBelow()).isEqualTo(5);
    }

    @Test
    void theQueueIsAsLongAsTheWindowAndOneMoreIsRefused() {
        for (int i = 0; i < 8; i++) {
            begin();
        }

        assertThat(operations.begin(new Mutation())).isFalse();
    }

    @Test
    void aWithdrawnWriteGetsNoSequenceNumber() {
        Mutation first = begin();
        for (int i = 0; i < 3; i++) {
            begin();
        }
        Mutation withdrawn = begin();
        Mutation next = begin();

        assertThat(operations.withdraw(withdrawn)).isTrue();
        operations.end(first.number());

        assertThat(withdrawn.numbers).isEmpty();
        assertThat(next.number().getSequence()).isEqualTo(5);
        assertThat(operations.withdraw(next)).isFalse();
    }

    @Test
    void queuedWritesFailWhenTheClientIsClosed() {
        for (int i = 0; i < 4; i++) {
            begin();
        }
        Mutation waiting = begin();

        operations.close();

        assertThat(waiting.refused).isTrue();
        assertThat(begin().refused).isTrue();
    }

    @Test
    void theWindowIsNeverExceededAndEveryNumberIsGivenOnce() {
        Cases.run(200, OperationSequencerTest::checkRandomSteps);
    }

    private static void checkRandomSteps(Random random) {
        int window = 1 + random.nextInt(16);
        OperationSequencer numbers = new OperationSequencer(1, window);
        List<OperationId> inFlight = new ArrayList<>();
        long[] last = {0};
        class Mutating implements OperationSequencer.Waiter {
            @Override
            public void numbered(OperationId operation) {
                assertThat(operation.getSequence()).isEqualTo(++last[0]);
                inFlight.add(operation);
                long oldest = inFlight.stream()
                        .mapToLong(OperationId::getSequence)
                        .min()
                        .orElseThrow();
                assertThat(operation.getAcknowledgedBelow()).isLessThanOrEqualTo(oldest);
                assertThat(operation.getSequence() - oldest).isLessThan(window);
            }

            @Override
            public void refused() {
                throw new AssertionError("not closed");
            }
        }

        for (int i = 0; i < 500; i++) {
            if (random.nextBoolean() || inFlight.isEmpty()) {
                numbers.begin(new Mutating());
            } else {
                numbers.end(inFlight.remove(random.nextInt(inFlight.size())));
            }
        }
    }
}
