package dev.store.server.keys.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MemberRole;
import dev.store.raft.v1.CommandResult;
import dev.store.server.kernel.records.TrustedClock;
import dev.store.server.kernel.settings.HistorySettings;
import dev.store.server.testing.ScriptedReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests automatic compaction across leader changes and clock jumps. */
class AutoCompactionTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @TempDir
    Path directory;

    private final ScriptedReplica replica = new ScriptedReplica();
    private StampedKeyspace keyspace;
    private long nanos;
    private long wallMs = 1_000 * HOUR;

    @BeforeEach
    void open() {
        keyspace = new StampedKeyspace(directory.resolve("db"));
        replica.setHistory(keyspace.history());
    }

    @AfterEach
    void close() {
        keyspace.close();
    }

    @Test
    void theLeaderProposesEachCompactionOnce() {
        long old = keyspace.putAt(wallMs);
        AutoCompaction job = started();
        pass(Duration.ofHours(1));
        keyspace.putAt(wallMs);

        job.run();
        job.run();

        assertThat(compactions()).containsExactly(old);
    }

    @Test
    void aFollowerProposesNothingUntilItLeads() {
        long old = keyspace.putAt(wallMs);
        replica.setRole(MemberRole.MEMBER_ROLE_FOLLOWER);
        AutoCompaction job = started();
        pass(Duration.ofHours(2));
        job.run();
        assertThat(replica.proposed()).isEmpty();

        replica.setRole(MemberRole.MEMBER_ROLE_LEADER);
        job.run();

        assertThat(compactions()).containsExactly(old);
    }

    @ParameterizedTest
    @ValueSource(ints = {-30, 30})
    void aWrongClockNeitherHastensNorDelaysTheCompaction(int days) {
        keyspace.putAt(wallMs);
        wallMs += days * 24L * HOUR;
        long young = keyspace.putAt(wallMs);
        AutoCompaction job = started();
        pass(Duration.ofMinutes(59));
        job.run();
        assertThat(replica.proposed()).isEmpty();

        pass(Duration.ofMinutes(1));
        job.run();

        assertThat(compactions()).containsExactly(young);
    }

    @Test
    void aProposalThatFailedIsMadeAgain() {
        keyspace.putAt(wallMs);
        AutoCompaction job = started();
        pass(Duration.ofHours(2));
        replica.setNextResult(
                CompletableFuture.failedFuture(new StoreException(ErrorCode.OUTCOME_UNKNOWN, "leadership lost")));
        job.run();
        replica.setNextResult(CompletableFuture.completedFuture(CommandResult.getDefaultInstance()));
        job.run();
        job.run();

        assertThat(replica.proposed()).hasSize(2);
    }

    /** A job that has run once. */
    private AutoCompaction started() {
        TrustedClock clock = new TrustedClock(
                directory.resolve(TrustedClock.FILE),
                () -> nanos,
                () -> wallMs,
                () -> keyspace.history().currentRevision());
        AutoCompaction job = new AutoCompaction(
                replica, new HistorySettings(Duration.ofHours(1), 0, Duration.ofMinutes(1)), clock, () -> wallMs);
        job.run();
        return job;
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
        wallMs += time.toMillis();
    }

    private List<Long> compactions() {
        return replica.proposed().stream()
                .map(command -> command.getCompact().getRevision())
                .toList();
    }
}
