package dev.store.bench.soak;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.load.Connections;
import dev.store.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One run of the soak benchmark. The activities have their own threads. The calling thread alternates between samples and
 * maintenance, so that no sample sees a node that is restarting.
 */
public final class SoakRun {
    private static final int MIN_SAMPLES = 10;
    private static final int MAINTENANCE_MINUTES = 20;
    private static final Duration SHORT_TERM = Duration.ofSeconds(5);

    private final LocalCluster cluster;
    private final Clients clients;

    private SoakRun(Clients clients) {
        this.cluster = clients.cluster();
        this.clients = clients;
    }

    /** Runs the benchmark, prints its report, and returns its problems. Throws if a node exits or maintenance fails. */
    public static List<String> run(Path home, int minutes, Path output) throws Exception {
        try (LocalCluster cluster = LocalCluster.startWithAllProtocols(home, Clients.NODES);
                Clients clients = new Clients(cluster);
                Connections etcd = new Connections(cluster.endpoints(), Clients.NODES, 1, cluster.administrator());
                ZookeeperActivities zookeeper = new ZookeeperActivities(clients);
                XdsActivity xds = new XdsActivity(clients)) {
            cluster.keepLogsIn(output);
            SoakRun run = new SoakRun(clients);
            run.transferLeadership(0);
            DeadAddresses dead = new DeadAddresses();
            List<Activity> activities = new ArrayList<>(new StoreActivities(clients).open());
            activities.addAll(new HttpActivities(clients).open());
            activities.addAll(new CrashLoop(clients, dead).open());
            activities.addAll(zookeeper.activities());
            activities.add(new Activity("etcd", 2_000, new EtcdStep(etcd)));
            activities.add(xds.activity());
            SoakReport report = new SoakReport(cluster, activities, dead, minutes, output);
            activities.forEach(Activity::start);
            try {
                run.observe(minutes, report);
            } finally {
                activities.forEach(Activity::stop);
                System.out.print(report.text());
            }
            return activities.stream()
                    .filter(activity -> !activity.works(System.nanoTime()))
                    .map(activity -> activity.name() + " failed most of the time, or has stopped working")
                    .toList();
        }
    }

    private void observe(int minutes, SoakReport report) throws IOException {
        int samples = Math.max(MIN_SAMPLES, minutes);
        int firstMaintenance = Math.min(MAINTENANCE_MINUTES / 2, samples / 5);
        long startNanos = System.nanoTime();
        for (int sample = 1; sample <= samples; sample++) {
            Duration due = Duration.ofMinutes(minutes).multipliedBy(sample).dividedBy(samples);
            Await.sleep(due.minusNanos(System.nanoTime() - startNanos));
            double minute = (System.nanoTime() - startNanos) / 60e9;
            report.sample(minute);
            log("minute " + Samples.number(minute) + ", leader " + Cluster.name(cluster.leader()));
            if (sample % MAINTENANCE_MINUTES == firstMaintenance && sample < samples) {
                maintain(sample == firstMaintenance);
            } else if (cluster.leader() != 0) {
                // On a busy machine, the sample's garbage collection can cause an election.
                transferLeadership(0);
            }
        }
        cluster.checkAlive();
    }

    /** Renews all certificates, and lets each node lead. The first node leads afterwards, so samples compare equal roles. */
    private void maintain(boolean killLeader) {
        IntStream.range(0, Clients.NODES).forEach(this::renewCertificate);
        for (int node = 1; node < Clients.NODES; node++) {
            transferLeadership(node);
            Await.sleep(SHORT_TERM);
        }
        if (killLeader) {
            // Only the last node restarts, because a restart hides a leak.
            log("killing " + Cluster.name(Clients.NODES - 1));
            cluster.restart(Clients.NODES - 1);
            cluster.awaitReady();
        }
        transferLeadership(0);
    }

    private void renewCertificate(int node) {
        Path file = cluster.issueCertificate(node);
        await(Cluster.name(node) + " presents a new certificate", () -> clients.presents(node, file));
    }

    private void transferLeadership(int node) {
        await(Cluster.name(node) + " leads", () -> {
            if (cluster.leader() != node) {
                clients.store().cluster().transferLeadership(Cluster.name(node)).join();
            }
            return cluster.leader() == node;
        });
    }

    private void await(String state, BooleanSupplier probe) {
        Await.until(Await.TIMEOUT, Duration.ofSeconds(1), "\"" + state + "\"", () -> {
            cluster.checkAlive();
            return probe.getAsBoolean();
        });
        log(state);
    }

    private static void log(String event) {
        System.err.println("bench: " + Instant.now() + " " + event);
    }
}
