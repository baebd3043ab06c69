package dev.store.jepsen;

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
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.workload.RegionsWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code jepsen regions} command: run two linked regions through faults of the link, leader kills and a restore of the source. */
@Command(
        name = "regions",
        mixinStandardHelpOptions = true,
        description =
                "Run two linked clusters through slow, flapping and partitioned links, leader kills and a restore.")
public final class RegionsCommand implements Callable<Integer> {
    @Option(names = "--seed", paramLabel = "N", description = "Default: a random one.")
    private long seed = new Random().nextLong();

    @Option(names = "--rounds", paramLabel = "N", description = "How often each fault is injected. Default: 1.")
    private int rounds = 1;

    private final HistoryRecorder recorder = new HistoryRecorder();

    @Override
    public Integer call() {
        if (rounds < 1) {
            throw new IllegalArgumentException("--rounds: " + rounds + " (expected: at least 1)");
        }
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        try (Cluster us = start(RegionsWorkload.HOME);
                Cluster eu = start("eu");
                StableEndpoints link = new StableEndpoints(us.nodes())) {
            RegionsWorkload workload = new RegionsWorkload(us, eu, link.endpoints(), recorder, fork(random));
            int exitCode = -1;
            try (workload) {
                workload.prepare();
                workload.start();
                injectFaults(us, eu, link, workload, random);
                workload.close();
                workload.finish();
                MemberHashes.requireEqual(us, Await.TIMEOUT);
                MemberHashes.requireEqual(eu, Await.TIMEOUT);
                exitCode = check(recorder.history());
                return exitCode;
            } finally {
                workload.disconnect();
                if (exitCode != 0) {
                    Path failures = Path.of("target", "failures", "regions-" + seed);
                    us.saveLogs(failures.resolve("us"));
                    eu.saveLogs(failures.resolve("eu"));
                    recorder.history().writeTo(failures);
                    System.out.println("the history and the logs are in " + failures);
                }
            }
        }
    }

    /** Frequent snapshots keep restarts short on a busy machine, because a node has little log to replay. */
    private static Cluster start(String region) {
        return Cluster.start(3, Map.of("cluster.region", region, "snapshot.interval", "5s"));
    }

    private void injectFaults(
            Cluster us, Cluster eu, StableEndpoints proxies, RegionsWorkload workload, Random random) {
        Nemesis source = new Nemesis(us, recorder, fork(random), Await.TIMEOUT);
        Nemesis target = new Nemesis(eu, recorder, fork(random), Await.TIMEOUT);
        LinkNemesis link = new LinkNemesis(proxies.proxies(), recorder, fork(random));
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
                () -> link.flap(workload::awaitProgress),
                () -> link.throttle(workload::awaitProgress),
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

    private static int check(History history) {
        List<Verdict> verdicts =
                List.of(RegionCopyChecker.check(history.calls()), RegionFailoverChecker.check(history.calls()));
        System.out.println(history.count(OpType.OK) + " operations succeeded, " + history.count(OpType.FAIL)
                + " failed, " + history.count(OpType.INFO) + " unknown");
        verdicts.forEach(System.out::println);
        if (verdicts.stream().allMatch(Verdict::valid)) {
            return 0;
        }
        return verdicts.stream().anyMatch(verdict -> !verdict.valid() && verdict.status() != Verdict.Status.UNKNOWN)
                ? 1
                : RunResult.Status.INVALID_RUN.exitCode();
    }

    private static Random fork(Random random) {
        return new Random(random.nextLong());
    }
}
