package dev.store.server.service.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MemberRole;
import dev.store.raft.v1.CommandResult;
import dev.store.server.settings.HistorySettings;
import dev.store.server.testing.ScriptedReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests automatic compaction across restarts, leader changes and clock jumps. */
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
        long old = inherit(wallMs - HOUR);
        inherit(wallMs);
        AutoCompaction job = started();

        job.run();
        job.run();

        assertThat(compactions()).containsExactly(old);
    }

    @Test
    void ageSurvivesARestart() {
        long old = inherit(wallMs - 5 * HOUR);
        inherit(wallMs - HOUR / 2);
        keyspace.restart();
        replica.setHistory(keyspace.history());

        AutoCompaction job = started();
        job.run();

        assertThat(compactions()).containsExactly(old);
    }

    @Test
    void aFollowerProposesNothingUntilItLeads() {
        long old = inherit(wallMs - 2 * HOUR);
        inherit(wallMs);
        replica.setRole(MemberRole.MEMBER_ROLE_FOLLOWER);
        AutoCompaction job = started();
        job.run();
        assertThat(replica.proposed()).isEmpty();

        replica.setRole(MemberRole.MEMBER_ROLE_LEADER);
        job.run();

        assertThat(compactions()).containsExactly(old);
    }

    @Test
    void aWallClockThatJumpsForwardMakesNothingOld() {
        long young = inherit(wallMs);
        AutoCompaction job = started();
        job.run();

        wallMs += 24 * HOUR;
        pass(Duration.ofMinutes(59));
        job.run();
        assertThat(replica.proposed()).isEmpty();

        pass(Duration.ofMinutes(1));
        job.run();
        assertThat(compactions()).containsExactly(young);
    }

    @Test
    void aWallClockThatIsCorrectedBackwardsMakesNothingOld() {
        wallMs += 24 * HOUR;
        AutoCompaction job = started();
        wallMs -= 24 * HOUR;
        keyspace.putAt(wallMs);

        job.run();

        assertThat(replica.proposed()).isEmpty();
    }

    @Test
    void aProcessThatStartsWithAClockAheadCompactsNothingEarly() {
        inherit(wallMs - HOUR / 2);
        wallMs += 30 * 24 * HOUR;
        long own = keyspace.putAt(wallMs);
        AutoCompaction job = started();
        job.run();
        pass(Duration.ofMinutes(29));
        job.run();
        assertThat(replica.proposed()).isEmpty();

        pass(Duration.ofMinutes(31));
        job.run();
        assertThat(compactions()).containsExactly(own);
    }

    @Test
    void aNewMemberUsesTheTimestampsOfOthers() {
        replica.setRole(MemberRole.MEMBER_ROLE_FOLLOWER);
        AutoCompaction job = started();
        job.run();
        long old = inherit(wallMs - 5 * HOUR);
        inherit(wallMs);
        job.run();

        replica.setRole(MemberRole.MEMBER_ROLE_LEADER);
        job.run();

        assertThat(compactions()).containsExactly(old);
    }

    @Test
    void aClockThatWasAMonthAheadOnceDoesNotKeepHistoryForAMonth() {
        long ahead = inherit(wallMs + 30 * 24 * HOUR);
        AutoCompaction job = started();
        job.run();
        // Revision timestamps never decrease.
        long next = keyspace.putAt(wallMs + 30 * 24 * HOUR);
        pass(Duration.ofMinutes(30));
        job.run();
        assertThat(replica.proposed()).isEmpty();

        pass(Duration.ofMinutes(30));
        job.run();
        assertThat(compactions()).containsExactly(ahead);

        pass(Duration.ofMinutes(30));
        job.run();
        assertThat(compactions()).containsExactly(ahead, next);
    }

    @Test
    void aProposalThatFailedIsMadeAgain() {
        inherit(wallMs - 2 * HOUR);
        inherit(wallMs);
        AutoCompaction job = started();
        replica.setNextResult(
                CompletableFuture.failedFuture(new StoreException(ErrorCode.OUTCOME_UNKNOWN, "leadership lost")));
        job.run();

        replica.setNextResult(CompletableFuture.completedFuture(CommandResult.getDefaultInstance()));
        job.run();
        job.run();

        assertThat(replica.proposed()).hasSize(2);
    }

    /** Writes a revision as another member or an earlier process would. */
    private long inherit(long atMs) {
        replica.setIndependentTimeMs(atMs);
        return keyspace.putAt(atMs);
    }

    private AutoCompaction started() {
        return new AutoCompaction(
                replica, new HistorySettings(Duration.ofHours(1), 0, Duration.ofMinutes(1)), () -> nanos, () -> wallMs);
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
