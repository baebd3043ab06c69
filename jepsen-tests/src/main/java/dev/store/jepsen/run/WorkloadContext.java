package dev.store.jepsen.run;

import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * The inputs from which a workload is created.
 *
 * @param nodes the nodes to send requests to
 * @param recorder records the workload's history
 * @param random the source of random choices
 * @param revision the newest revision that the run has observed
 */
record WorkloadContext(List<Node> nodes, HistoryRecorder recorder, Random random, Supplier<Long> revision) {}
