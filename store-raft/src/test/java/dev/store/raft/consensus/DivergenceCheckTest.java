package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.DivergenceCheck.Difference;
import dev.store.raft.keyspace.Keyspace.IndexHash;
import dev.store.raft.v1.StateHash;
import dev.store.raft.v1.StateHashes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@link DivergenceCheck}. */
class DivergenceCheckTest {
    private static final List<IndexHash> OURS =
            List.of(new IndexHash(7, 70), new IndexHash(8, 80), new IndexHash(9, 90));

    private static StateHashes response(long... indexesAndHashes) {
        StateHashes.Builder response = StateHashes.newBuilder();
        for (int i = 0; i < indexesAndHashes.length; i += 2) {
            response.addHashes(
                    StateHash.newBuilder().setIndex(indexesAndHashes[i]).setHash(indexesAndHashes[i + 1]));
        }
        return response.build();
    }

    @Test
    void membersThatAgreeOrKnowOtherIndexesShowNoDifference() {
        assertThat(DivergenceCheck.difference(OURS, List.of(response(8, 80), response(6, 1, 10, 2)), 3))
                .isNull();
    }

    @Test
    void oneOfThreeThatDiffersIsNotBelieved() {
        assertThat(DivergenceCheck.difference(OURS, List.of(response(8, 81), response(8, 80)), 3))
                .isNull();
    }

    @Test
    void twoOfThreeThatDifferAmongThemselvesAreNotBelieved() {
        assertThat(DivergenceCheck.difference(OURS, List.of(response(8, 81), response(8, 82)), 3))
                .isNull();
    }

    @Test
    void theLatestIndexAtWhichAMajorityHasAnotherHashIsReported() {
        assertThat(DivergenceCheck.difference(OURS, List.of(response(8, 81, 9, 91), response(8, 81, 9, 91)), 3))
                .isEqualTo(new Difference(9, 90, 91, 2));
    }
}
