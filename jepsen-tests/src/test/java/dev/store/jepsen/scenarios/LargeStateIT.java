package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Bytes;
import dev.store.api.client.PutAnswer;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.HarnessException;
import dev.store.harness.Membership;
import dev.store.harness.Node;
import dev.store.harness.PreparedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that members catch up on a state that is larger than their heap, while the other members keep serving.
 *
 * <p>System properties run it at production size: {@code store.state-keys} keys with {@code store.state-bytes} bytes of
 * values in total. That state is prepared once, as {@code bin/jepsen prepare} does, and the nodes use the default
 * settings and memory. {@code store.steps} selects the steps. See docs/internals/reliability.md.
 */
@Tag("long")
@Timeout(3_600)
class LargeStateIT {
    private static final long STATE_BYTES = Long.getLong("store.state-bytes", 320 << 20);
    /** With 0, the test itself writes values of 1 MB. */
    private static final long PREPARED_KEYS = Long.getLong("store.state-keys", 0);

    private static final int VALUE_BYTES = 1_000_000;
    private static final Duration PAUSE = Duration.ofSeconds(12);
    private static final Duration WAIT = Await.TIMEOUT.multipliedBy(4);

    /** The log is much smaller than the state, and a snapshot is taken every few seconds. */
    private static final Map<String, String> SETTINGS = Map.of(
            "snapshot.log-bytes", "32MiB",
            "snapshot.keep-log-entries", "10",
            "history.keep-time", "5s",
            "history.check-interval", "1s");

    private final Random random = new Random(3);

    /** The reasons why a member needs a full snapshot. */
    private enum Step {
        /** The member's disk was wiped. */
        WIPED,
        /** The member is added as a fourth one. */
        ADDED,
        /** The member replaces one that is permanently lost. */
        REPLACED,
        /** The member was down while more was written than the log retains. */
        AWAY,
        /** The member restarts with an empty disk, replaces itself, and is paused while it receives the snapshot. */
        PAUSED
    }

    @Test
    void membersCatchUpUnderSteadyWritesAndNoOtherMemberStallsOrCrashes() {
        String small = "wiped,added,replaced,paused";
        String all = PREPARED_KEYS == 0 ? small : "added,added,away,wiped,added,replaced,paused";
        List<Step> steps = Stream.of(System.getProperty("store.steps", all).split(",", -1))
                .map(name -> Step.valueOf(name.toUpperCase(Locale.ROOT)))
                .toList();
        try (Cluster cluster = start();
                StoreClient client = StoreClient.builder()
                        .endpoints(cluster.endpoints())
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            try {
                for (long i = 0; PREPARED_KEYS == 0 && i < STATE_BYTES / VALUE_BYTES; i++) {
                    client.kv().put(Bytes.of("state/" + i), value()).join();
                }
                run(steps, cluster, client);
            } catch (RuntimeException | Error e) {
                cluster.saveLogs(Path.of("target", "failures", "LargeStateIT"));
                throw e;
            }
        }
    }

    private static Cluster start() {
        if (PREPARED_KEYS == 0) {
            return Cluster.start(3, SETTINGS);
        }
        // One node prepares the state in a third of the time, and adding the other two members tests two more
        // transfers.
        PreparedState state = PreparedState.of(PreparedState.root(), 1, PREPARED_KEYS, STATE_BYTES, System.out);
        return Cluster.start(new ClusterSpec(1, Map.of(), false, false, false, false, List.of(), state));
    }

    private void run(List<Step> steps, Cluster cluster, StoreClient client) {
        try (SteadyWrites writes = new SteadyWrites(client)) {
            for (Step step : steps) {
                Node node = prepare(step, cluster, client, writes);
                Set<Long> others = cluster.live().stream().map(Node::pid).collect(Collectors.toSet());
                writes.forget();
                long start = System.nanoTime();
                node.start();
                if (step == Step.PAUSED) {
                    pauseDuringReplacement(cluster, node);
                } else if (step != Step.AWAY) {
                    Membership.addLearner(cluster, node, WAIT);
                }
                // The node must catch up on both the earlier writes and the concurrent ones.
                cluster.awaitRevision(node, cluster.revision(), WAIT);
                Membership.promote(cluster, node);
                report(step, node, start, writes);
                if (step == Step.PAUSED) {
                    changeMembershipAndLeader(cluster, node);
                }
                writes.requireMore();
                assertThat(cluster.live())
                        .extracting(Node::pid)
                        .contains(node.pid())
                        .containsAll(others);
                System.out.println("  peak resident memory: " + residentMib(cluster) + " MiB");
            }
        }
    }

    private static void pauseDuringReplacement(Cluster cluster, Node node) {
        Await.until(WAIT, "the start of the snapshot", () -> isReceivingSnapshot(node));
        node.pause();
        try {
            Await.sleep(PAUSE);
            assertThat(Membership.members(cluster))
                    .hasSameSizeAs(cluster.nodes())
                    .filteredOn(Member::getBeingReplaced)
                    .extracting(Member::getName)
                    .containsExactly(node.name());
        } finally {
            node.resume();
        }
        Await.until(WAIT, node + " to become a voter", () -> {
            assertThat(node.isRunning()).as(node.logTail(20)).isTrue();
            return Membership.roleOf(cluster, node.name()) == MemberRole.MEMBER_ROLE_FOLLOWER;
        });
    }

    private static boolean isReceivingSnapshot(Node node) {
        try (Stream<Path> transfers = Files.list(node.data().resolve("snapshots-tmp"))) {
            return transfers.anyMatch(
                    transfer -> transfer.getFileName().toString().startsWith("snapshot-"));
        } catch (IOException e) {
            // The node has not created the directory yet.
            return false;
        }
    }

    /** Adds and removes a learner, and makes the replaced member the leader. */
    private static void changeMembershipAndLeader(Cluster cluster, Node replaced) {
        Node learner = cluster.newJoiner(newName(cluster));
        learner.start();
        Membership.addLearner(cluster, learner, WAIT);
        cluster.remove(learner);
        cluster.discard(learner);
        TransferLeadershipRequest transfer =
                TransferLeadershipRequest.newBuilder().setName(replaced.name()).build();
        Await.until(
                WAIT,
                replaced + " to become the leader",
                () -> cluster.leader()
                        .client()
                        .cluster(Duration.ofSeconds(30))
                        .transferLeadership(transfer)
                        .getLeader()
                        .equals(replaced.name()));
    }

    /** Returns the node that will need a full snapshot, not yet started. */
    private Node prepare(Step step, Cluster cluster, StoreClient client, SteadyWrites writes) {
        Node node = step == Step.ADDED ? cluster.newJoiner(newName(cluster)) : newestFollower(cluster);
        switch (step) {
            case ADDED -> {}
            case WIPED -> {
                node.kill();
                cluster.remove(node);
                node.wipe();
                node.configureToJoin();
            }
            case PAUSED -> {
                node.kill();
                node.wipe();
            }
            case REPLACED -> {
                String name = newName(cluster);
                cluster.remove(node);
                cluster.discard(node);
                node = cluster.newJoiner(name);
            }
            case AWAY -> {
                long last = node.client().status().getLog().getLastIndex();
                node.kill();
                // Uses values of one megabyte, because small ones would take hours to get the log purged.
                Await.until(WAIT, "the log to start after index " + last, () -> {
                    client.kv().put(Bytes.of("away"), value()).join();
                    return cluster.leader().client().status().getLog().getFirstIndex() > last + 1;
                });
            }
        }
        writes.requireMore();
        return node;
    }

    /** Never returns the first node, because that is the client's initial endpoint. */
    private static Node newestFollower(Cluster cluster) {
        List<Node> followers = cluster.followers();
        return followers.get(followers.size() - 1);
    }

    private static String newName(Cluster cluster) {
        Node newest = cluster.nodes().get(cluster.nodes().size() - 1);
        return "n" + (Integer.parseInt(newest.name().substring(1)) + 1);
    }

    private static void report(Step step, Node node, long start, SteadyWrites writes) {
        System.out.printf(
                "state of %d MiB, %s, %s: caught up after %.1f s; concurrent writes: %d, longest %d ms%n",
                STATE_BYTES >> 20,
                node.name(),
                step,
                (System.nanoTime() - start) / 1e9,
                writes.count(),
                writes.longestMillis());
    }

    /** Returns the peak resident memory of each process, from proc(5); empty on systems without it. */
    private static Map<String, Long> residentMib(Cluster cluster) {
        Map<String, Long> most = new TreeMap<>();
        for (Node node : cluster.live()) {
            try (Stream<String> lines = Files.lines(Path.of("/proc/" + node.pid() + "/status"))) {
                lines.filter(line -> line.startsWith("VmHWM:"))
                        .forEach(line -> most.put(node.name(), Long.parseLong(line.replaceAll("\\D", "")) >> 10));
            } catch (IOException e) {
                // No such file on this system.
            }
        }
        return most;
    }

    private Bytes value() {
        byte[] bytes = new byte[VALUE_BYTES];
        random.nextBytes(bytes);
        return Bytes.of(bytes);
    }

    /** One client that continuously writes values of 100 kB to a few keys. */
    private static final class SteadyWrites implements AutoCloseable {
        private static final int KEYS = 20;

        private final AtomicBoolean ended = new AtomicBoolean();
        private final Thread thread;
        private long revision;
        private int count;
        private long longestNanos;
        private volatile @Nullable Throwable failure;

        SteadyWrites(StoreClient client) {
            Bytes value = Bytes.of(new byte[100_000]);
            thread = new Thread(
                    () -> {
                        for (int i = 0; !ended.get(); i++) {
                            long start = System.nanoTime();
                            Bytes key = Bytes.of("steady/" + i % KEYS);
                            PutAnswer put = client.kv().put(key, value).join();
                            took(put.header().revision(), System.nanoTime() - start);
                        }
                    },
                    "steady-writes");
            thread.setUncaughtExceptionHandler((writer, thrown) -> failure = thrown);
            thread.start();
        }

        private synchronized void took(long reached, long nanos) {
            assertThat(reached).isGreaterThan(revision);
            revision = reached;
            count++;
            longestNanos = Math.max(longestNanos, nanos);
        }

        synchronized void forget() {
            count = 0;
            longestNanos = 0;
        }

        synchronized int count() {
            return count;
        }

        /** Checks that the writes continue and that none has failed. */
        void requireMore() {
            int before = count();
            Await.until(WAIT, "further writes", () -> {
                if (failure != null) {
                    throw new HarnessException("a write failed", failure);
                }
                return count() > before;
            });
        }

        synchronized long longestMillis() {
            return longestNanos / 1_000_000;
        }

        @Override
        public void close() {
            ended.set(true);
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
