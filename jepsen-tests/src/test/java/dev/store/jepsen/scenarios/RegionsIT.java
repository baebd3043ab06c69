package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.MemberHashes;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.checker.RegionCopyChecker;
import dev.store.jepsen.checker.RegionFailoverChecker;
import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.history.History;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.nemesis.Fault;
import dev.store.jepsen.nemesis.LinkNemesis;
import dev.store.jepsen.nemesis.Nemesis;
import dev.store.jepsen.workload.RegionsWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs two linked regions through faults of the link, leader kills on both sides, and a restore of the source. {@code
 * -Dstore.seed=N -Djepsen.rounds=N} selects another seed, or repeats the faults.
 */
@Timeout(3_600)
class RegionsIT {
    private final long seed = Long.getLong("store.seed", 18);
    private final int rounds = Integer.getInteger("jepsen.rounds", 1);
    private final Random random = new Random(seed);
    private final HistoryRecorder recorder = new HistoryRecorder();

    @Test
    void copiesFollowTheirHomeAndCallersStayInAHealthyRegion() {
        System.out.println("store.seed=" + seed);
        try (Cluster us = start(RegionsWorkload.HOME);
                Cluster eu = start("eu");
                StableEndpoints link = new StableEndpoints(us.nodes())) {
            RegionsWorkload workload = new RegionsWorkload(us, eu, link.endpoints(), recorder, fork());
            try (workload) {
                workload.prepare();
                workload.start();
                injectFaults(us, eu, link, workload);
                workload.close();
                workload.finish();
                check(recorder.history());
                MemberHashes.requireEqual(us, Await.TIMEOUT);
                MemberHashes.requireEqual(eu, Await.TIMEOUT);
            } catch (RuntimeException | Error e) {
                Path failures = Path.of("target", "failures", "regions-" + seed);
                us.saveLogs(failures.resolve("us"));
                eu.saveLogs(failures.resolve("eu"));
                recorder.history().writeTo(failures);
                throw e;
            } finally {
                workload.disconnect();
            }
        }
    }

    /** Frequent snapshots keep restarts short on a busy machine, because a node has little log to replay. */
    private static Cluster start(String region) {
        return Cluster.start(3, Map.of("cluster.region", region, "snapshot.interval", "5s"));
    }

    private void injectFaults(Cluster us, Cluster eu, StableEndpoints proxies, RegionsWorkload workload) {
        Nemesis source = new Nemesis(us, recorder, fork(), Await.TIMEOUT);
        Nemesis target = new Nemesis(eu, recorder, fork(), Await.TIMEOUT);
        LinkNemesis link = new LinkNemesis(proxies.proxies(), recorder, fork());
        Runnable killSource = () -> source.inject(Fault.KILL_LEADER);
        Runnable killTarget = () -> target.inject(Fault.KILL_LEADER);
        Runnable restore = () -> {
            source.inject(Fault.RESTORE_SNAPSHOT);
            workload.awaitStoppedLink();
            // A new leader must refuse the restored source too.
            killTarget.run();
            workload.awaitStoppedLink();
            workload.accept();
        };
        List<Runnable> faults = new ArrayList<>(List.of(
                killSource,
                killTarget,
                restore,
                () -> link.cut(killSource),
                () -> link.cut(killTarget),
                () -> link.refuse(() -> {}),
                () -> link.delay(killSource),
                () -> link.delay(killTarget)));
        try {
            workload.awaitProgress();
            for (int round = 0; round < rounds; round++) {
                Collections.shuffle(faults, random);
                for (Runnable fault : faults) {
                    fault.run();
                    workload.awaitProgress();
                }
            }
            // These calls fail if a node has exited by itself.
            source.restartExitedNodes();
            target.restartExitedNodes();
        } finally {
            source.log().forEach(line -> System.out.println("us " + line));
            target.log().forEach(line -> System.out.println("eu " + line));
            link.log().forEach(System.out::println);
        }
    }

    private void check(History history) {
        List<Verdict> verdicts =
                List.of(RegionCopyChecker.check(history.calls()), RegionFailoverChecker.check(history.calls()));
        System.out.println(history.count(OpType.OK) + " operations succeeded, " + history.count(OpType.FAIL)
                + " failed, " + history.count(OpType.INFO) + " unknown");
        verdicts.forEach(System.out::println);
        assertThat(verdicts).as("store.seed=%d", seed).allMatch(Verdict::valid);
    }

    private Random fork() {
        return new Random(random.nextLong());
    }
}
