package dev.store.jepsen.run;

import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.jepsen.checker.HistoryValues;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.workload.WatchProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The background watchers of every workload, whose events are checked against the watch guarantees.
 *
 * <p>One watcher is pinned to each node. Others, the "wanderers", reconnect to random nodes. One more watcher of that
 * kind records the run's timeline, which is the reference list of all changes.
 */
final class BackgroundWatchers implements AutoCloseable {
    private static final int WANDERERS = 2;

    /** The timeline's watcher comes first. Empty if the run has no watchers. */
    private final List<WatchProcess> all;

    private BackgroundWatchers(List<WatchProcess> all) {
        this.all = List.copyOf(all);
    }

    /** No watchers. */
    static BackgroundWatchers none() {
        return new BackgroundWatchers(List.of());
    }

    /** Starts watchers of a key prefix, from the next revision on. */
    static BackgroundWatchers of(Cluster cluster, String prefix, Random random) {
        List<Node> nodes = cluster.nodes();
        long first = cluster.leader().client().status().getHeader().getRevision() + 1;
        List<WatchProcess> all = new ArrayList<>();
        all.add(wanderer("timeline", nodes, prefix, first, random));
        for (Node node : nodes) {
            all.add(new WatchProcess("at " + node.name(), prefix, first, () -> node));
        }
        for (int i = 0; i < WANDERERS; i++) {
            all.add(wanderer("wanderer " + i, nodes, prefix, first, random));
        }
        return new BackgroundWatchers(all);
    }

    /** The revision up to which the timeline has been recorded, or 0 if there are no watchers. */
    long seen() {
        return all.isEmpty() ? 0 : all.get(0).seen();
    }

    /** Waits until the timeline has been recorded up to a revision. */
    void awaitRevision(long revision, Duration limit) {
        if (!all.isEmpty()) {
            all.get(0).awaitRevision(revision, limit);
        }
    }

    /** Waits until all watchers have reached a revision, then writes their events and the timeline to the history. */
    void record(HistoryRecorder.Worker worker, long until, Duration limit) {
        if (all.isEmpty()) {
            return;
        }
        awaitRevision(until, limit);
        for (WatchProcess watcher : all.subList(1, all.size())) {
            watcher.awaitRevision(until, limit);
            watcher.record(worker, until);
        }
        worker.invoke("timeline", null, Map.of());
        worker.ok(HistoryValues.writeChanges(all.get(0).changes()), Map.of("until", until));
    }

    @Override
    public void close() {
        all.forEach(WatchProcess::close);
    }

    private static WatchProcess wanderer(String name, List<Node> nodes, String prefix, long first, Random random) {
        Random choices = new Random(random.nextLong());
        return new WatchProcess(name, prefix, first, () -> {
            synchronized (choices) {
                return nodes.get(choices.nextInt(nodes.size()));
            }
        });
    }
}
