package dev.store.bench.load;

import dev.store.bench.stats.DiskStats;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The local processes and disk of the nodes under test, for measuring their resource usage.
 *
 * @param pids the process ids; empty if the nodes are remote
 * @param data a directory on the disk that holds their data; null if the nodes are remote
 */
public record Servers(List<Long> pids, @Nullable Path data) {
    /** Remote nodes, whose resource usage is not measured. */
    public static final Servers REMOTE = new Servers(List.of(), null);

    public Servers {
        pids = List.copyOf(pids);
    }

    /** Returns the bytes written to the nodes' disk so far. */
    long diskBytes() {
        return data == null ? 0 : DiskStats.writtenBytes(data);
    }
}
