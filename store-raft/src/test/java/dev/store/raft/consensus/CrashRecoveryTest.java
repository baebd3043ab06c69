package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.ratis.log.AppliedMarkerFile;
import dev.store.raft.keyspace.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the state of a member that restarts without a quorum. Each stop is a crash, because {@link MapKeyspace} does not flush. */
@Timeout(120)
@Tag("slow")
class CrashRecoveryTest {
    /** The marker's format: term 1, index 0, and their checksum. */
    private static final String FIRST_ENTRY = "0000000000000001" + "0000000000000000" + "b64e4ca2";

    @TempDir
    Path directory;

    @Test
    void aMemberRecoversAllAppliedEntriesFromSeveralSegmentsAfterASnapshot() {
        try (Cluster cluster = Cluster.start(directory, 2, Cluster::tiny)) {
            cluster.putUntilPurged(cluster.leader(), 0);
            for (int i = 0; i < 12; i++) {
                cluster.putWithRetries("n1", "k" + i, "x".repeat(2_000));
            }
            cluster.putWithRetries("n1", "k", "last");
            assertThat(cluster.read("n1", "k")).isEqualTo("last");
            cluster.stopAll();

            cluster.restart("n1");
            assertThat(cluster.readLocal("n1", "k")).isEqualTo("last");

            cluster.restart("n2");
            cluster.putWithRetries("n2", "k", "later");
            assertThat(cluster.read("n1", "k")).isEqualTo("later");
            assertThat(cluster.node("n1").dependencies().fatal).isEmpty();
        }
    }

    @Test
    void aBurstOfWritesReachesTheDiskWithoutASnapshot() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.putWithRetries("n1", "k", "x".repeat((int) FlushSchedule.MIN_BYTES));

            ReplicaCore core = cluster.replica("n1").core();
            Path state = directory.resolve("n1/db/live-1/state");
            Cluster.await("the flush", () -> state.toFile().length() > FlushSchedule.MIN_BYTES);
            assertThat(core.snapshots.latest()).isNull();
        }
    }

    @Test
    void onlyEntriesUpToAValidMarkerThatMatchesTheLogAreApplied() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 2)) {
            cluster.putWithRetries("n1", "k", "committed");
            String leader = cluster.leader();
            assertThat(cluster.read(leader, "k")).isEqualTo("committed");
            ReplicaCore core = cluster.replica(leader).core();
            Path log = DataDirectory.logDirectory(core.options);
            LogPosition committed = core.holder.with(keyspace -> keyspace.applied());
            cluster.partition().starve(cluster.follower(), committed.index());
            var _ = cluster.replica(leader).propose(Cluster.put("k", "not committed"));
            Cluster.await(
                    "the entry on disk", () -> core.raft.division().getRaftLog().getFlushIndex() > committed.index());
            cluster.stop(cluster.follower());
            cluster.stop(leader);

            assertThat(recoveredValue(cluster, leader)).isEqualTo("committed");

            Files.deleteIfExists(directory.resolve(leader).resolve("COMMITTED"));
            // A later leader has replaced the entry, and the crash came before the replacement was on disk.
            try (AppliedMarkerFile marker = new AppliedMarkerFile(log)) {
                marker.record(committed.term() + 100, committed.index() + 1);
            }
            assertThat(recoveredValue(cluster, leader)).isEmpty();

            for (byte[] damaged : List.of(new byte[0], new byte[7], new byte[20], new byte[4_096])) {
                Files.write(log.resolve("APPLIED"), damaged);
                assertThat(recoveredValue(cluster, leader)).isEmpty();
            }
        }
    }

    @Test
    void theMarkerKeepsItsFormat() throws IOException {
        try (AppliedMarkerFile marker = new AppliedMarkerFile(directory)) {
            marker.record(7, 9);
            marker.record(1, 0);
        }

        assertThat(directory.resolve("APPLIED")).hasBinaryContent(HexFormat.of().parseHex(FIRST_ENTRY));
    }

    private static String recoveredValue(Cluster cluster, String member) {
        cluster.restart(member);
        String value = cluster.readLocal(member, "k");
        cluster.stop(member);
        return value;
    }
}
