package dev.store.bench.compare;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.stats.ProcessStats;
import dev.store.bench.zookeeper.IdleSessions;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Holds many ZooKeeper sessions on a fresh cluster of each system, kills the leader, and counts what is lost. */
public final class SessionComparison {
    private static final Set<SystemUnderTest> SUPPORTED =
            Set.of(SystemUnderTest.ZOOKEEPER, SystemUnderTest.STORE_ZOOKEEPER);
    /** Both systems expire a session up to 2 s after its timeout. */
    private static final Duration EXPIRY_DELAY = Duration.ofSeconds(3);

    private final Path home;
    private final List<SystemUnderTest> peers;
    private final int count;
    private final Duration timeout;
    private final PrintStream progress;

    /**
     * The outcome of a comparison.
     *
     * @param table the results as Markdown
     * @param storeLostNothing whether Store opened and kept every session, and delivered every event
     */
    public record Result(String table, boolean storeLostNothing) {}

    /** Creates a comparison of {@code count} sessions with this timeout. */
    public SessionComparison(
            Path home, List<SystemUnderTest> peers, int count, Duration timeout, PrintStream progress) {
        if (peers.isEmpty()
                || !SUPPORTED.containsAll(peers)
                || Set.copyOf(peers).size() < peers.size()) {
            throw new IllegalArgumentException("systems: "
                    + peers.stream().map(SystemUnderTest::label).toList()
                    + " (expected: zookeeper, store-zookeeper or both)");
        }
        if (timeout.toSeconds() < 4 || timeout.toSeconds() > 40) {
            throw new IllegalArgumentException("session timeout: " + timeout.toSeconds() + " (expected: 4 to 40)");
        }
        this.home = home;
        this.peers = List.copyOf(peers);
        this.count = count;
        this.timeout = timeout;
        this.progress = progress;
    }

    /** Measures each system once. */
    public Result run() {
        SummaryTable table = new SummaryTable(peers);
        boolean storeLostNothing = true;
        for (SystemUnderTest system : peers) {
            new IdleWaiter(progress).await();
            try (Cluster cluster = system.start(home);
                    IdleSessions sessions = new IdleSessions(cluster.endpoints(), count, timeout)) {
                Rows rows = new Rows(table, system);
                withoutFault(cluster, sessions, rows);
                withLeaderKilled(cluster, sessions, rows);
                if (rows.lost) {
                    progress.printf("bench: %s lost sessions or events%s%n", system.label(), cluster.logs());
                    storeLostNothing &= system != SystemUnderTest.STORE_ZOOKEEPER;
                }
            }
        }
        return new Result(table.markdown(), storeLostNothing);
    }

    private void withoutFault(Cluster cluster, IdleSessions sessions, Rows rows) {
        long start = System.nanoTime();
        int opened = sessions.open();
        rows.add(String.format(Locale.ROOT, "%,d sessions: all are open, s", count), (System.nanoTime() - start) / 1e9);
        rows.addLoss("sessions not opened", count - opened);

        Duration hold = timeout.plus(EXPIRY_DELAY);
        ProcessStats before = ProcessStats.of(cluster.pids());
        IdleWaiter.pause(hold);
        ProcessStats used = ProcessStats.of(cluster.pids()).since(before);
        rows.add("idle: CPU of three nodes, % of a core", used.cpuMicros() / 10.0 / hold.toMillis());
        rows.add("idle: memory per node, MiB", used.residentBytes() / (double) (1 << 20));
        check("without a fault", sessions, cluster.endpoints().get(0), rows);
    }

    private void withLeaderKilled(Cluster cluster, IdleSessions sessions, Rows rows) {
        int leader = cluster.leader();
        long start = System.nanoTime();
        cluster.kill(leader);
        // A new leader restarts all timeouts.
        int next = cluster.leader();
        IdleWaiter.pause(timeout.plus(EXPIRY_DELAY));
        sessions.awaitReconnected();
        rows.add(
                "leader killed: last session resumed, s", (Math.max(start, sessions.lastResumedNanos()) - start) / 1e9);
        check("leader killed", sessions, cluster.endpoints().get(next), rows);
    }

    private void check(String phase, IdleSessions sessions, String endpoint, Rows rows) {
        IdleSessions.Change change = sessions.changeWatchedNode(endpoint);
        rows.add(phase + ": a change reaches all watchers, ms", change.nanos() / 1e6);
        rows.addLoss(phase + ": sessions without the event", count - change.notified());
        rows.addLoss(phase + ": sessions expired", sessions.expired());
        rows.addLoss(phase + ": ephemeral znodes missing", count - change.ephemeralNodes());
    }

    /** The results of one system. */
    private final class Rows {
        private final SummaryTable table;
        private final SystemUnderTest system;
        private boolean lost;

        Rows(SummaryTable table, SystemUnderTest system) {
            this.table = table;
            this.system = system;
        }

        void add(String row, double value) {
            progress.printf("bench: %s: %s: %s%n", system.label(), row, MedianRange.shorten(value));
            table.add(row, system, value);
        }

        void addLoss(String row, int losses) {
            add(row, losses);
            lost |= losses != 0;
        }
    }
}
