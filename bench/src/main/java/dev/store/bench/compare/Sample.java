package dev.store.bench.compare;

import dev.store.bench.workload.Job;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/**
 * The results of one system for one job (a workload with its size) in one block (one repetition of the comparison).
 *
 * @param block the number of the block, from 1
 * @param peer the system
 * @param job the workload and its size
 * @param phase the kind of load
 * @param values the measured metrics
 */
record Sample(int block, SystemUnderTest peer, Job job, Phase phase, Map<Metric, Double> values) {
    Sample {
        values = values.isEmpty() ? Map.of() : Collections.unmodifiableMap(new EnumMap<>(values));
    }
}
