package dev.store.server.configuration.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.names.EntryName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests version numbering across restores. */
class VersionNumbersTest {
    private static final EntryName ENTRY = new EntryName("default", "g", "n");
    private static final ClusterIncarnation RESTORED = new ClusterIncarnation("new", 50_000_000, 7);

    private static EntryState state(ConfigRecord record, long modRevision) {
        return new EntryState(ENTRY, record, modRevision, null, null, null, 0, null, modRevision);
    }

    private static EntryState state(long last, long modRevision) {
        return state(ConfigRecord.newBuilder().setLastVersion(last).build(), modRevision);
    }

    private static long next(@Nullable EntryState state, ClusterIncarnation incarnation) {
        return VersionNumbers.next(state, incarnation);
    }

    @Test
    void numbersAreConsecutiveButJumpAfterARestore() {
        assertThat(next(null, ClusterIncarnation.FIRST)).isEqualTo(1);
        assertThat(next(state(3, 10), ClusterIncarnation.FIRST)).isEqualTo(4);

        assertThat(next(null, RESTORED)).isEqualTo(50_000_000);
        assertThat(next(state(3, 10), RESTORED)).isEqualTo(50_000_000);
        assertThat(next(state(50_000_000, 50_000_001), RESTORED)).isEqualTo(50_000_001);
        assertThat(next(state(3, 50_000_001), RESTORED))
                .as("after a canary step, which creates no version")
                .isEqualTo(50_000_000);
    }

    @Test
    void noNumberIsReusedAcrossTwoRestores() {
        long lost = next(state(3, 10), RESTORED) + 1_000;
        ClusterIncarnation soonAfter =
                new ClusterIncarnation("newer", RESTORED.firstRevision() + ClusterIncarnation.REVISIONS_A_SECOND, 7);

        assertThat(next(state(3, 10), soonAfter)).isGreaterThan(lost);
    }

    @Test
    void versionsAreCountedAcrossLeaps() {
        ConfigRecord once = VersionNumbers.with(state(3, 10), 500).record(1).build();
        ConfigRecord twice = VersionNumbers.with(
                        state(once.toBuilder().setLastVersion(501).build(), 60), 900)
                .record(1)
                .build();
        VersionNumbers numbers = VersionNumbers.of(twice);

        // 1, 2, 3, 500, 501, 900
        assertThat(numbers.before(900, 0)).isEqualTo(900);
        assertThat(numbers.before(900, 1)).isEqualTo(501);
        assertThat(numbers.before(900, 2)).isEqualTo(500);
        assertThat(numbers.before(900, 3)).isEqualTo(3);
        assertThat(numbers.before(501, 4)).isEqualTo(1);
        assertThat(numbers.before(3, 1)).isEqualTo(2);
        assertThat(numbers.before(900, 6)).isZero();
        assertThat(numbers.atOrAfter(2)).isEqualTo(2);
        assertThat(numbers.atOrAfter(4)).isEqualTo(500);
        assertThat(numbers.atOrAfter(700)).isEqualTo(900);
        assertThat(numbers.atOrBefore(499)).isEqualTo(3);
        assertThat(numbers.atOrBefore(500)).isEqualTo(500);
    }

    @Test
    void jumpsBeforeTheRetainedVersionsAreDropped() {
        EntryState state =
                state(VersionNumbers.with(state(3, 10), 500).record(1).build(), 60);

        assertThat(VersionNumbers.with(state, 501).record(3).getLeapsList()).hasSize(1);
        assertThat(VersionNumbers.with(state, 501).record(500).getLeapsList()).isEmpty();
    }
}
