package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.ratis.RatisInternals;
import dev.store.raft.consensus.ratis.log.CommitIndexMarkerFile;
import dev.store.raft.consensus.snapshot.SnapshotRestore;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests taking, installing and restoring snapshots on clusters of real replicas. */
@Timeout(150)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SnapshotTest {
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
            .build();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followerThatMissedMoreThanTheLogHoldsIsBroughtBackWhileItServes(boolean stored) {
        Cluster cluster = new Cluster(directory);
        cluster.tuning = Cluster::tiny;
        cluster.stored = stored;
        try (cluster) {
            cluster.start(3);
            String leader = cluster.leader();
            String away = cluster.follower();
            cluster.put(leader, "k", "before");
            assertThat(cluster.read(away, "k")).isEqualTo("before");
            long seen = cluster.replica(away).info().appliedIndex();

            Runnable restoreTimeout = shortenSnapshotTimeout(cluster, leader, away);
            cluster.partition().isolate(away, cluster.nodes.keySet());
            // Purging does not wait for the member that is down.
            cluster.putUntilPurged(leader, seen + 1);
            cluster.put(leader, "k", "after");
            try (KeyspaceView old = Cluster.get(cluster.replica(away).read(LOCAL, Duration.ofSeconds(1)))) {
                restoreTimeout.run();
                cluster.partition().heal();

                Cluster.await(
                        "a snapshot on " + away,
                        Cluster.SNAPSHOT_TIMEOUT,
                        () -> !cluster.node(away).dependencies().installed.isEmpty());
                assertThat(cluster.read(away, "k")).isEqualTo("after");
                assertThat(value(old, "k")).as("a view of the replaced state").isEqualTo("before");
            }
            assertThat(cluster.node(away).dependencies().installed.get(0)).isPositive();
            cluster.put(leader, "k", "later");
            assertThat(cluster.read(away, "k")).isEqualTo("later");
            assertThat(cluster.node(away).dependencies().fatal).isEmpty();
        }
    }

    /** Ratis waits out this timeout after a transfer has failed, as every transfer does during a partition. Returns the undo. */
    private static Runnable shortenSnapshotTimeout(Cluster cluster, String leader, String follower) {
        Object appender = cluster.replica(leader).core().appenders.of(RaftPeerId.valueOf(follower));
        assertThat(appender).isNotNull();
        String field = "installSnapshotStreamTimeout";
        Object usual = RatisInternals.read(appender, GrpcLogAppender.class, field);
        RatisInternals.write(appender, GrpcLogAppender.class, field, TimeDuration.ONE_SECOND);
        return () -> RatisInternals.write(appender, GrpcLogAppender.class, field, usual);
    }

    @Test
    void followerWithOnlyEntryZeroCatchesUpFromALogThatStartsAtOne() {
        try (Cluster cluster = Cluster.start(
                directory,
                3,
                options -> new ReplicaOptions(
                        options.self(),
                        options.groupId(),
                        options.initialMembers(),
                        options.location(),
                        options.timings(),
                        new ReplicaOptions.Storage(16 << 20, 32 << 10, Duration.ofHours(1), 5),
                        options.batching()))) {
            String away = cluster.follower();
            cluster.stop(away);
            // The new term closes the segment that holds entry 0, so that it alone is purged.
            String leader = cluster.transferLeadership(cluster.leader(), "");
            cluster.putUntilPurged(leader, 0);
            cluster.putWithRetries(leader, "k", "v");

            cluster.restart(away);

            Cluster.await(
                    "the catch-up",
                    Cluster.SNAPSHOT_TIMEOUT,
                    () -> cluster.readLocal(away, "k").equals("v"));
        }
    }

    @Test
    void entriesThatComeAgainAfterARestartAreSkipped() {
        try (Cluster cluster = Cluster.start(directory, 1, Cluster::tiny)) {
            cluster.leader();
            cluster.putUntilPurged("n1", 0);
            // Simulates a background flush: the state is ahead of the latest snapshot, but behind the log.
            cluster.put("n1", "k", "flushed");
            cluster.node("n1").dependencies().keyspace().flush();
            cluster.put("n1", "k", "not flushed");
            long revision = cluster.replica("n1").info().revision();

            cluster.stop("n1");
            cluster.restart("n1");

            cluster.leader();
            assertThat(cluster.read("n1", "k")).isEqualTo("not flushed");
            assertThat(cluster.replica("n1").info().revision()).isEqualTo(revision);
            assertThat(cluster.node("n1").dependencies().keyspace().skipped()).isPositive();
        }
    }

    @Test
    void restartedMemberTakesSnapshotsAlsoWhileTheLogIsKeptFromBeforeTheLastOne() {
        Cluster cluster = new Cluster(directory);
        cluster.tuning = options -> new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                options.location(),
                options.timings(),
                new ReplicaOptions.Storage(16 << 10, 32 << 10, Duration.ofHours(1), 5),
                options.batching());
        try (cluster) {
            cluster.start(1);
            cluster.leader();
            for (int i = 0; i < 10; i++) {
                cluster.put("n1", "k", "v" + i);
            }
            Cluster.get(cluster.replica("n1").writeSnapshot(directory.resolve("first.zip")));

            cluster.stop("n1");
            cluster.restart("n1");
            cluster.leader();
            cluster.put("n1", "k", "after");
            Cluster.get(cluster.replica("n1").writeSnapshot(directory.resolve("second.zip")));

            cluster.put("n1", "k", "later");
            assertThat(cluster.read("n1", "k")).isEqualTo("later");
            assertThat(cluster.node("n1").dependencies().fatal).isEmpty();
        }
    }

    @Test
    void missingStateIsRebuiltFromTheSnapshot() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 1, Cluster::tiny)) {
            cluster.leader();
            cluster.putUntilPurged("n1", 0);
            cluster.put("n1", "k", "v");
            cluster.stop("n1");
            Directories.delete(directory.resolve("n1/db"));

            cluster.restart("n1");

            cluster.leader();
            assertThat(cluster.read("n1", "k")).isEqualTo("v");
        }
    }

    @Test
    void stateWithoutAnySnapshotIsEnoughToStart() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 1, Cluster::tiny)) {
            cluster.leader();
            cluster.putUntilPurged("n1", 0);
            cluster.put("n1", "k", "v");
            cluster.node("n1").dependencies().keyspace().flush();
            cluster.stop("n1");
            // The process died while Ratis replaced the snapshot directory.
            Files.move(directory.resolve("n1/snapshots"), directory.resolve("n1/snapshots.tmp2026"));

            cluster.restart("n1");

            cluster.leader();
            assertThat(cluster.read("n1", "k")).isEqualTo("v");
            assertThat(directory.resolve("n1/snapshots.tmp2026")).doesNotExist();
        }
    }

    @Test
    void memberWhoseLogWasTakenAwayDoesNotStart() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.leader();
            cluster.put("n1", "k", "v");
            cluster.put("n1", "k", "w");
            cluster.node("n1").dependencies().keyspace().flush();
            cluster.stop("n1");
            Directories.delete(DataDirectory.raftDirectory(directory.resolve("n1")));
            Path snapshots = directory.resolve("n1/snapshots");
            Directories.delete(snapshots);
            Files.createDirectories(snapshots.resolve("1_0"));
            Files.writeString(snapshots.resolve("1_0").resolve("COMPLETE"), "0\n");
            Files.writeString(snapshots.resolve("1_0").resolve("state"), "");

            assertThatThrownBy(() -> cluster.restart("n1"))
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("the log ends at")
                    .hasMessageContaining("Keep the data directory");
        }
    }

    @Test
    void memberWhoseOpenSegmentWasEmptiedIsRepairedByItsNextStart() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            String member = cluster.follower();
            cluster.put(leader, "k", "v");
            Path data = directory.resolve(member);
            long committed = cluster.replica(leader).info().committedIndex();
            Cluster.await("the commit index marker", () -> CommitIndexMarkerFile.read(data) >= committed);
            cluster.stop(member);
            // The state of a member that was killed before any flush.
            Directories.delete(data.resolve("db"));
            for (Path open : logs(data)) {
                Files.write(open, new byte[4096]);
            }

            assertThatThrownBy(() -> cluster.restart(member))
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("this member has recorded commit index")
                    .hasMessageContaining("Keep the data directory");

            cluster.restart(member);
            Cluster.await("the repair", () -> cluster.replica(member).info().ready());
            assertThat(cluster.readLocal(member, "k")).isEqualTo("v");
        }
    }

    private static List<Path> logs(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(DataDirectory.raftDirectory(data))) {
            return files.filter(path -> path.getFileName().toString().startsWith("log_"))
                    .toList();
        }
    }

    @Test
    void snapshotFileBecomesANewClusterThatOthersCanJoin() throws IOException {
        Path file = directory.resolve("snapshot.zip");
        long revision;
        try (Cluster old = new Cluster(directory.resolve("old"))) {
            old.stored = true;
            old.start(3);
            old.leader();
            for (int i = 0; i < 50; i++) {
                old.put("n1", "k" + i, "v" + i);
            }
            String follower = old.follower();
            old.read(follower, "k0");
            SnapshotFile written = Cluster.get(old.replica(follower).writeSnapshot(file));
            revision = written.revision();
            assertThat(revision).isEqualTo(50);
            assertThat(written.bytes()).isEqualTo(Files.size(file));
            assertThatThrownBy(() -> SnapshotRestore.restore(
                            file, "n1", old.groupId, directory.resolve("same"), Clock.systemUTC()))
                    .hasMessageContaining("expected: a new id");
        }

        try (Cluster restored = new Cluster(directory.resolve("new"))) {
            restored.stored = true;
            restored.groupId = UUID.randomUUID();
            for (String name : List.of("n1", "n2", "n3")) {
                SnapshotRestore.Restored done = SnapshotRestore.restore(
                        file, name, restored.groupId, directory.resolve("new").resolve(name), Clock.systemUTC());
                assertThat(done.revision()).isEqualTo(revision);
            }
            restored.start(3);
            restored.leader();
            for (String name : List.of("n1", "n2", "n3")) {
                assertThat(restored.read(name, "k49")).isEqualTo("v49");
            }
            long first = restored.replica("n1").incarnation().firstRevision();
            assertThat(first).isGreaterThan(1_000_000_000);
            assertThat(restored.put("n2", "k", "new").getRevision()).isEqualTo(first + 1);
            for (String name : List.of("n1", "n2", "n3")) {
                restored.read(name, "k");
                assertThat(restored.replica(name).incarnation())
                        .isEqualTo(restored.replica("n1").incarnation());
            }

            PeerAddress fourth = restored.address("n4");
            restored.start(fourth, List.of());
            Cluster.get(restored.replica("n1")
                    .changeMembership(MembershipChange.newBuilder()
                            .setAddLearner(AddLearnerChange.newBuilder()
                                    .setName("n4")
                                    .setRaftEndpoint(fourth.raftEndpoint())
                                    .setClientEndpoint(fourth.clientEndpoint()))
                            .build()));
            assertThat(restored.read("n4", "k49")).isEqualTo("v49");
            assertThat(restored.read("n4", "k")).isEqualTo("new");
        }
    }

    @Test
    void damagedSnapshotFileIsRefused() throws IOException {
        Path file = directory.resolve("snapshot.zip");
        try (Cluster cluster = Harm.start(directory.resolve("old"), 1, 0)) {
            cluster.leader();
            byte[] noise = new byte[20_000];
            new Random(7).nextBytes(noise);
            cluster.put("n1", "k", Base64.getEncoder().encodeToString(noise));
            Cluster.get(cluster.replica("n1").writeSnapshot(file));
        }
        List<Long> accepted = new ArrayList<>();
        long size = Files.size(file);

        for (long at = 0; at < size; at += 1 + size / 40) {
            Path damaged = directory.resolve("damaged.zip");
            Files.copy(file, damaged, StandardCopyOption.REPLACE_EXISTING);
            try (RandomAccessFile bytes = new RandomAccessFile(damaged.toFile(), "rw")) {
                bytes.seek(at);
                int old = bytes.read();
                bytes.seek(at);
                bytes.write(old ^ 0x40);
            }
            Path target = directory.resolve("restored-" + at);
            try {
                SnapshotRestore.restore(damaged, "n1", UUID.randomUUID(), target, Clock.systemUTC());
                accepted.add(at);
            } catch (ReplicaException e) {
                assertThat(target.resolve("IDENTITY")).doesNotExist();
            }
        }

        // A few bytes of the zip's own metadata, such as timestamps, do not matter. All bytes of the state do.
        assertThat(accepted).hasSizeLessThan(4);
    }

    private static String value(KeyspaceView view, String key) {
        return view.get(ScopedKey.of("", ByteString.copyFromUtf8(key)), 0)
                .orElseThrow()
                .value()
                .toStringUtf8();
    }
}
