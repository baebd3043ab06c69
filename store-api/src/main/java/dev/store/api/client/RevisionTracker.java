package dev.store.api.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The highest revision that this client has seen in one namespace, like ZooKeeper's last zxid. Reads that use it as
 * their minimum revision are monotonic, whichever member serves them. Each namespace is tracked separately. The value
 * is reset when a different cluster responds at the same addresses, such as one restored from a backup.
 */
final class RevisionTracker {
    private final AtomicLong highest = new AtomicLong();
    /** Id of the cluster that responded last; 0 before the first response. */
    private volatile long cluster;

    void saw(Header header) {
        if (header.clusterId() != cluster && header.clusterId() != 0) {
            switchCluster(header);
        }
        saw(header.revision());
    }

    private synchronized void switchCluster(Header header) {
        if (cluster != 0 && header.clusterId() != cluster) {
            // The previous cluster's revision is not a valid minimum here: this cluster may never reach it.
            highest.set(header.revision());
        }
        cluster = header.clusterId();
    }

    void saw(long revision) {
        long seen = highest.get();
        while (revision > seen && !highest.compareAndSet(seen, revision)) {
            seen = highest.get();
        }
    }

    long floor() {
        return highest.get();
    }
}
