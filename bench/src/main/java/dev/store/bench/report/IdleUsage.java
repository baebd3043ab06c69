package dev.store.bench.report;

import dev.store.bench.stats.ProcessStats;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The resource usage of an idle cluster.
 *
 * @param state a description of the cluster's data
 * @param node the usage of the nodes during the interval; memory is that of the largest node
 * @param seconds the length of the interval
 */
record IdleUsage(String state, ProcessStats node, double seconds) {
    /** Returns the number of cores that all nodes together use without requests. */
    double idleCores() {
        return node.cpuMicros() / 1e6 / seconds;
    }

    Map<String, Object> asMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("state", state);
        map.put("rss_bytes_largest_node", node.residentBytes());
        map.put("peak_rss_bytes_largest_node", node.peakResidentBytes());
        map.put("idle_cpu_cores_all_nodes", idleCores());
        return map;
    }
}
