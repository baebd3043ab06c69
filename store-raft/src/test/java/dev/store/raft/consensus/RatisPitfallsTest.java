package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Put;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.ratis.log.LogRecords;
import dev.store.raft.consensus.ratis.log.UnappliedEntries;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Regression tests for the pitfalls of Ratis that Store works around, one test for each. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class RatisPitfallsTest {
    @TempDir
    Path directory;

    @Test
    void commandTooLargeForAnEntryIsRefusedWithoutDeposingTheLeader() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            long term = cluster.replica(leader).info().term();

            assertThatThrownBy(() -> Cluster.get(cluster.replica(leader).propose(big(Proposer.MAX_COMMAND_BYTES))))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
            // The largest accepted command fits, including its envelope.
            Cluster.get(cluster.replica(leader).propose(big(Proposer.MAX_COMMAND_BYTES - 64)));

            assertThat(cluster.replica(leader).info().term()).isEqualTo(term);
            assertThat(cluster.leader()).isEqualTo(leader);
        }
    }

    /** This happens, for example, while the follower installs a snapshot and the leader keeps sending. */
    @Test
    void followerThatDoesNotApplyKeepsWhatItIsSentOnDiskAndNotOnItsHeap() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            String follower = cluster.follower();
            RaftServer.Division division = cluster.replica(follower).core().raft.division();
            cluster.put(leader, "first", "v");
            Cluster.await(
                    "the first entry",
                    () -> cluster.readLocal(follower, "first").equals("v"));
            MapKeyspace keyspace = cluster.node(follower).dependencies().keyspace();

            synchronized (keyspace) {
                for (int i = 0; i < 100; i++) {
                    cluster.put(leader, "k" + i, "v");
                }
                long last = cluster.replica(leader)
                        .core()
                        .raft
                        .division()
                        .getRaftLog()
                        .getFlushIndex();
                Cluster.await("the follower's log", () -> division.getRaftLog().getFlushIndex() >= last);
                assertThat(UnappliedEntries.held(division)).isBetween(1, 20);
            }

            Cluster.await(
                    "all entries", () -> cluster.readLocal(follower, "k99").equals("v"));
        }
    }

    @Test
    void applicationErrorIsAResultAndReadsGoOn() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            cluster.leader();
            cluster.put("n1", "k", "v");

            CommandResult result = Cluster.get(cluster.replica("n1").propose(Command.getDefaultInstance()));

            assertThat(result.getFailure().getCode()).isEqualTo("KEY_NOT_FOUND");
            long start = System.nanoTime();
            assertThat(cluster.read("n2", "k")).isEqualTo("v");
            assertThat(System.nanoTime() - start).as("ns").isLessThan(2_500_000_000L);
        }
    }

    @Test
    void aFailedStateWriteShutsDownOnlyThatMember() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            String sick = cluster.follower();
            cluster.put(leader, "k", "v");

            cluster.node(sick).dependencies().keyspace().breakDown();
            cluster.putWithRetries(leader, "k", "w");

            Cluster.await(
                    sick + " to stop",
                    () -> !cluster.node(sick).dependencies().fatal.isEmpty());
            assertThat(cluster.node(sick).dependencies().fatal.get(0)).contains("cannot apply a log entry");
            cluster.putWithRetries(leader, "k", "x");
            assertThat(cluster.node(leader).dependencies().fatal).isEmpty();
        }
    }

    @Test
    void aFailedLogWriteShutsDownTheMember() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3, Cluster::tiny)) {
            String leader = cluster.leader();
            String sick = cluster.follower();
            cluster.put(leader, "k", "v");

            // Simulates a failed disk: the next log segment cannot be created.
            Path log = DataDirectory.raftDirectory(directory.resolve(sick));
            Files.move(log, log.resolveSibling("gone"));
            String value = "x".repeat(2_000);
            for (int i = 0; i < 40; i++) {
                cluster.put(leader, "filler", value);
            }

            Cluster.await(
                    sick + " to stop",
                    () -> !cluster.node(sick).dependencies().fatal.isEmpty());
            assertThat(cluster.node(leader).dependencies().fatal).isEmpty();
        }
    }

    @Test
    void aDivergedReplicaShutsDownAndRefusesToRestart() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            String odd = cluster.follower();
            cluster.put(leader, "k", "v");
            assertThat(cluster.read(odd, "k")).isEqualTo("v");

            cluster.node(odd).dependencies().keyspace().corrupt();
            cluster.put(leader, "k", "w");

            Cluster.await(
                    odd + " to stop",
                    () -> !cluster.node(odd).dependencies().fatal.isEmpty());
            assertThat(cluster.node(odd).dependencies().fatal.get(0))
                    .contains("differs from the others'", "2 of 3 voters");
            assertThat(cluster.node(leader).dependencies().fatal).isEmpty();
            cluster.stop(odd);
            assertThatThrownBy(() -> cluster.restart(odd))
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("Keep the data directory");
        }
    }

    @Test
    void requestsOfRatisOwnClientsAreRefusedAndTheLeaderStays() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.leader();
            cluster.put("n1", "k", "v");
            long term = cluster.replica("n1").info().term();
            RaftGroup group = RaftGroup.valueOf(
                    RaftGroupId.valueOf(cluster.groupId),
                    RaftPeer.newBuilder()
                            .setId("n1")
                            .setAddress(cluster.address("n1").raftEndpoint())
                            .build());

            try (RaftClient intruder = RaftClient.newBuilder()
                    .setRaftGroup(group)
                    .setProperties(new RaftProperties())
                    .setRetryPolicy(RetryPolicies.noRetry())
                    .build()) {
                RaftClientReply reply = intruder.io().send(Message.valueOf("raw bytes"));
                assertThat(reply.isSuccess()).isFalse();
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("a call between members");
            }

            assertThat(cluster.replica("n1").info().term()).isEqualTo(term);
            assertThat(cluster.replica("n1").info().revision()).isEqualTo(1);
            assertThat(cluster.put("n1", "k", "w").getRevision()).isEqualTo(2);
        }
    }

    @Test
    void tornLogTailIsRepairedAndDamageInTheMiddleIsRefused() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.leader();
            for (int i = 0; i < 10; i++) {
                cluster.put("n1", "k" + i, "v");
            }
            cluster.stop("n1");
            Path log = openLog(cluster);
            try (RandomAccessFile bytes = new RandomAccessFile(log.toFile(), "rw")) {
                // A torn record that was never synced, followed by padding.
                bytes.seek(bytes.length());
                bytes.write(new byte[] {100, 1, 2, 3, 4, 5, 0, 0, 0, 0});
                bytes.setLength(bytes.length() + 4_000);
            }

            cluster.restart("n1");
            cluster.leader();
            assertThat(cluster.read("n1", "k9")).isEqualTo("v");
            cluster.put("n1", "k", "v");
            cluster.stop("n1");

            try (RandomAccessFile bytes = new RandomAccessFile(openLog(cluster).toFile(), "rw")) {
                bytes.seek(40);
                int old = bytes.read();
                bytes.seek(40);
                bytes.write(old ^ 1);
            }
            assertThatThrownBy(() -> cluster.restart("n1"))
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("valid records follow");
        }
    }

    @Test
    void repeatedOperationIsAppliedOnceAlsoByTheNextLeader() {
        Cluster cluster = new Cluster(directory);
        cluster.stored = true;
        try (cluster) {
            cluster.start(3);
            String first = cluster.leader();
            Command once = Command.newBuilder()
                    .setOperation(OperationId.newBuilder().setClientId(77).setSequence(1))
                    .setPut(Put.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k"))
                            .setValue(ByteString.copyFromUtf8("v")))
                    .build();
            long revision = Cluster.get(cluster.replica(first).propose(once)).getRevision();
            cluster.transferLeadership(first, cluster.follower());
            String second = cluster.leader();
            assertThat(second).isNotEqualTo(first);

            CommandResult again = Cluster.get(cluster.replica(first).propose(once));

            assertThat(again.getRevision()).isEqualTo(revision);
            assertThat(cluster.put(second, "other", "x").getRevision()).isEqualTo(revision + 1);
            assertThat(cluster.read(first, "k")).isEqualTo("v");
        }
    }

    @Test
    void aPortInUseThrowsInsteadOfExitingTheProcess() throws IOException {
        Cluster cluster = new Cluster(directory);
        PeerAddress self = cluster.address("n1");
        int port = Integer.parseInt(
                self.raftEndpoint().substring(self.raftEndpoint().indexOf(':') + 1));
        try (cluster;
                ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();

            assertThatThrownBy(() -> cluster.start(self, List.of(self)))
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("raft listen address " + self.raftEndpoint() + ": cannot be listened on");
        }
        // The failed start leaves nothing behind that would break the next start.
        try (cluster) {
            cluster.start(self, List.of(self));
            cluster.leader();
        }
    }

    @Test
    void fullQueueRefusesWithoutProposing() {
        try (Cluster cluster = Cluster.start(
                directory,
                1,
                options -> new ReplicaOptions(
                        options.self(),
                        options.groupId(),
                        options.initialMembers(),
                        options.location(),
                        options.timings(),
                        options.storage(),
                        new ReplicaOptions.Batching(1, 10, 1024, 20, 64 << 10)))) {
            cluster.leader();
            List<CompletableFuture<CommandResult>> responses = IntStream.range(0, 2_000)
                    .mapToObj(i -> cluster.replica("n1").localCalls().propose(Cluster.put("k", "v" + i)))
                    .toList();

            long applied = 0;
            long refused = 0;
            for (CompletableFuture<CommandResult> response : responses) {
                try {
                    Cluster.get(response);
                    applied++;
                } catch (StoreException e) {
                    assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED);
                    refused++;
                }
            }

            assertThat(refused).isPositive();
            assertThat(cluster.replica("n1").info().revision()).isEqualTo(applied);
        }
    }

    @Test
    void memberThatLostWhatItAcknowledgedIsSentItAgainAlsoAfterALongAbsence() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            String member = cluster.follower();
            for (int i = 0; i < 20; i++) {
                cluster.put(leader, "k", "v" + i);
            }
            Cluster.await(
                    "the last put at " + member,
                    () -> cluster.readLocal(member, "k").equals("v19"));
            cluster.stop(member);
            tearOff(openLog(cluster, member));
            // Simulates an immediate kill: nothing was flushed, and no commit index was recorded.
            Path data = directory.resolve(member);
            Directories.delete(data.resolve("db"));
            Files.deleteIfExists(data.resolve("COMMITTED"));

            // From the eleventh failure on, Ratis' appender sleeps after each one, and by then a heartbeat is due.
            hangUpOn(12, cluster.address(member));
            cluster.restart(member);

            Cluster.await("a put at " + member, () -> {
                cluster.put(leader, "k", "w");
                return cluster.readLocal(member, "k").equals("w");
            });
            assertThat(cluster.leader()).isEqualTo(leader);
        }
    }

    @Test
    void aMemberThatWasUnreachableIsSentTheLogOnceItIsBack() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            String member = cluster.follower();
            cluster.stop(member);
            // Once its connection is known to have failed, calls fail as soon as they are made.
            for (int i = 0; i < 50; i++) {
                cluster.put(leader, "k", "v" + i);
            }

            cluster.restart(member);

            Cluster.await(
                    "the last put at " + member,
                    () -> cluster.readLocal(member, "k").equals("v49"));
        }
    }

    @Test
    void theLeaderBacksOffFromAMemberThatIsDown() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            String member = cluster.follower();
            cluster.put(leader, "k", "v");
            cluster.stop(member);
            long before = calls(cluster, leader, member);

            hangUpOn(30, cluster.address(member));

            // A heartbeat and an entry or two for each connection.
            assertThat(calls(cluster, leader, member) - before).isLessThan(300);
        }
    }

    @Test
    void memberWhoseLogEndsBeforeItsSnapshotGoesOnFromTheSnapshot() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3, RatisPitfallsTest::snapshotsInOneSegment)) {
            String leader = cluster.leader();
            String member = cluster.follower();
            String value = "x".repeat(2_000);
            Cluster.await("a snapshot of " + member, () -> {
                cluster.put(leader, "k", value);
                return cluster.log(member).getSnapshotIndex() > 0;
            });
            long snapshot = cluster.log(member).getSnapshotIndex();
            cluster.stop(member);
            // The end of the segment is lost, starting at the snapshot's last entry.
            Path log = openLog(cluster, member);
            byte[] content = Files.readAllBytes(log);
            int at = "RaftLog1".length();
            LogRecords records = new LogRecords(content);
            LogRecords.Frame frame = records.read(at);
            while (frame != null && frame.index() < snapshot) {
                at = frame.end();
                frame = records.read(at);
            }
            assertThat(frame).isNotNull();
            Files.write(log, Arrays.copyOf(content, at));
            Path data = directory.resolve(member);
            Directories.delete(data.resolve("db"));
            Files.deleteIfExists(data.resolve("COMMITTED"));

            cluster.restart(member);

            Cluster.await("a put at " + member, () -> {
                cluster.put(leader, "k", "w");
                return cluster.readLocal(member, "k").equals("w");
            });
        }
    }

    private static ReplicaOptions snapshotsInOneSegment(ReplicaOptions options) {
        return new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                options.location(),
                options.timings(),
                new ReplicaOptions.Storage(16 << 20, 32 << 10, Duration.ofHours(1), 0),
                options.batching());
    }

    /** Truncates the last record of a log. */
    private static void tearOff(Path log) throws IOException {
        byte[] content = Files.readAllBytes(log);
        int end = content.length;
        while (content[end - 1] == 0) {
            end--;
        }
        Files.write(log, Arrays.copyOf(content, end - 6));
    }

    /** The number of AppendEntries requests, including heartbeats, that a leader has started for a member. */
    private static long calls(Cluster cluster, String leader, String member) {
        ReplicaCore core = cluster.replica(leader).core();
        LogAppender appender = core.appenders.of(RaftPeerId.valueOf(member));
        assertThat(appender).isNotNull();
        return appender.getCallId();
    }

    /** Accepts a number of connections on the Raft port of a stopped member, and closes them. */
    private static void hangUpOn(int connections, PeerAddress address) throws IOException {
        int port = Integer.parseInt(address.raftEndpoint().substring("127.0.0.1:".length()));
        try (ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout((int) Cluster.TIMEOUT.toMillis());
            for (int i = 0; i < connections; i++) {
                socket.accept().close();
            }
        }
    }

    private static Path openLog(Cluster cluster) throws IOException {
        return openLog(cluster, "n1");
    }

    private static Path openLog(Cluster cluster, String member) throws IOException {
        Path logs = DataDirectory.raftDirectory(cluster.directory.resolve(member))
                .resolve(cluster.groupId.toString())
                .resolve("current");
        List<Path> open = Directories.list(logs).stream()
                .filter(path -> path.getFileName().toString().startsWith("log_inprogress_"))
                .toList();
        assertThat(open).hasSize(1);
        assertThat(Files.size(open.get(0))).isPositive();
        return open.get(0);
    }

    private static Command big(int bytes) {
        return Command.newBuilder()
                .setPut(Put.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setValue(ByteString.copyFrom(new byte[bytes])))
                .build();
    }
}
