package dev.store.bench.workload;

/** The state of the cluster on which a workload is measured. The workloads of one stage share a cluster. */
public enum Stage {
    /** Preloaded with all keys and then restarted, so that no recent write affects the reads. */
    READS,
    /** Initially empty. */
    WRITES,
    /** Preloaded with the number of keys that the job specifies, and then restarted. */
    FILLED,
    /** A separate cluster for each job, which measures one value instead of a sustained load. */
    EVENT
}
