package dev.store.jepsen.workload;

import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The {@code watch} workload: writes to a few keys, with many watchers. Some watchers start at the beginning, and
 * others start later at a random revision near the current one. All occasionally disconnect and stall.
 */
public final class WatchWorkload implements Workload {
    private static final String PREFIX = "watch/";
    private static final int KEYS = 10;
    private static final int WRITERS = 6;
    private static final int EARLY = 10;
    private static final int LATE = 40;
    private static final int ACROSS_RESTARTS = 10;
    private static final int AROUND = 150;

    private final List<Node> nodes;
    private final HistoryRecorder recorder;
    private final Random random;
    private final Supplier<Long> revision;
    private final RegisterClients traffic;
    private final ClientThreads disturbers = new ClientThreads();
    private final List<WatchProcess> watchers = new ArrayList<>();
    private final Set<Node> stopped = new HashSet<>();

    /**
     * Creates the workload.
     *
     * @param revision the newest revision that the run has observed
     */
    public WatchWorkload(List<Node> nodes, HistoryRecorder recorder, Random random, Supplier<Long> revision) {
        this.nodes = nodes;
        this.recorder = recorder;
        this.random = random;
        this.revision = revision;
        this.traffic = new RegisterClients(nodes, recorder, PREFIX, KEYS);
    }

    @Override
    public void start() {
        Random mine = new Random(random.nextLong());
        for (int i = 0; i < EARLY; i++) {
            add(mine, revision.get() + 1);
        }
        traffic.start(WRITERS, Duration.ofMillis(10), random);
        disturbers.start("disturber", 1, Duration.ofMillis(300), random, dice -> () -> disturb(dice));
    }

    @Override
    public void close() {
        disturbers.close();
        traffic.close();
    }

    @Override
    public void finish() {
        long until = revision.get();
        HistoryRecorder.Worker worker = recorder.worker();
        for (WatchProcess watcher : watchers) {
            watcher.awaitRevision(until, Await.TIMEOUT);
            watcher.close();
            watcher.record(worker, until);
        }
    }

    private void disturb(Random dice) {
        WatchProcess victim = watchers.get(dice.nextInt(watchers.size()));
        int what = dice.nextInt(10);
        nodes.forEach(this::watchAcrossRestart);
        if (what < 4) {
            victim.disconnect();
        } else if (what < 6) {
            victim.stall(Duration.ofMillis(500 + dice.nextInt(6_000)));
        } else if (watchers.size() < EARLY + LATE) {
            // The start may be a future revision. It stays recent, because a compacted one would only produce an error.
            add(dice, Math.max(1, revision.get() + dice.nextInt(2 * AROUND) - AROUND));
        }
    }

    /**
     * Adds a watcher that waits for a stopped node and asks it for the whole history. It resumes exactly at the compaction
     * revision, which a restarted node must read from its disk. Random start revisions rarely reach this case.
     */
    private void watchAcrossRestart(Node node) {
        if (node.isRunning()) {
            stopped.remove(node);
        } else if (stopped.add(node) && watchers.size() < EARLY + LATE + ACROSS_RESTARTS) {
            watchers.add(new WatchProcess("watcher " + watchers.size() + " of " + PREFIX, PREFIX, 1, () -> node));
        }
    }

    private void add(Random dice, long start) {
        String prefix = dice.nextInt(3) == 0 ? PREFIX + dice.nextInt(KEYS) : PREFIX;
        Random choices = new Random(dice.nextLong());
        Node home = nodes.get(choices.nextInt(nodes.size()));
        boolean stays = choices.nextInt(3) == 0;
        watchers.add(new WatchProcess("watcher " + watchers.size() + " of " + prefix, prefix, start, () -> {
            synchronized (choices) {
                return stays ? home : nodes.get(choices.nextInt(nodes.size()));
            }
        }));
    }
}
