package dev.store.bench.stats;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The results of one measurement interval of one workload.
 *
 * @param workload the name and parameters of the workload
 * @param phase {@code cold} for the first seconds of a fresh cluster, otherwise {@code warm}
 * @param seconds the length of the interval
 * @param latency the latency of the operations that succeeded
 * @param events the number of watch events received; 0 for other workloads
 * @param eventLatency the time from the start of a put to the arrival of its event
 * @param server the resource usage of the nodes, or {@link ProcessStats#NONE} if it is unknown
 * @param client the resource usage of this process
 * @param diskBytes the bytes that all processes wrote to the nodes' disk; 0 for remote nodes
 * @param errors the number of failed operations by error code
 */
public record Measurement(
        String workload,
        String phase,
        double seconds,
        Latency latency,
        long events,
        Latency eventLatency,
        ProcessStats server,
        ProcessStats client,
        long diskBytes,
        SortedMap<String, Long> errors) {

    public Measurement {
        errors = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(errors));
    }

    /** Returns the successful operations per second. */
    public double perSecond() {
        return latency.count() / seconds;
    }

    /** Returns the events received per second. */
    public double eventsPerSecond() {
        return events / seconds;
    }

    /** Returns the CPU time of all nodes per operation, or per event of a watch workload, in microseconds. */
    public double serverMicrosPerOp() {
        return perUnit(server.cpuMicros());
    }

    /** Returns the CPU time of this process per operation or event, in microseconds. */
    public double clientMicrosPerOp() {
        return perUnit(client.cpuMicros());
    }

    /** Returns the bytes written to the nodes' disk per operation, including the writes of other processes. */
    public double diskBytesPerOp() {
        return perUnit(diskBytes);
    }

    /** Returns the results as a map for {@code -o json}. */
    public Map<String, Object> asMap() {
        Map<String, Object> map = new java.util.LinkedHashMap<>();
        map.put("workload", workload);
        map.put("phase", phase);
        map.put("seconds", seconds);
        map.put("operations", latency.count());
        map.put("operations_per_second", perSecond());
        map.put("latency_us", latencyMap(latency));
        if (events > 0) {
            map.put("events", events);
            map.put("events_per_second", eventsPerSecond());
            map.put("event_latency_us", latencyMap(eventLatency));
        }
        map.put("server_cpu_us_per_op", serverMicrosPerOp());
        map.put("client_cpu_us_per_op", clientMicrosPerOp());
        map.put("disk_bytes_per_op", diskBytesPerOp());
        map.put("server_cpu_cores", server.cpuMicros() / 1e6 / seconds);
        map.put("rss_bytes_largest_node", server.residentBytes());
        map.put("peak_rss_bytes_largest_node", server.peakResidentBytes());
        map.put("errors", errors);
        return map;
    }

    private static Map<String, Object> latencyMap(Latency latency) {
        Map<String, Object> map = new java.util.LinkedHashMap<>();
        map.put("p50", latency.p50());
        map.put("p90", latency.p90());
        map.put("p99", latency.p99());
        map.put("p99.9", latency.p999());
        map.put("max", latency.max());
        return map;
    }

    private double perUnit(long total) {
        long units = Math.max(events, latency.count());
        return units == 0 ? 0 : (double) total / units;
    }
}
