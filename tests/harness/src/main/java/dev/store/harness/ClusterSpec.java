package dev.store.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a test cluster.
 *
 * @param nodes the number of nodes
 * @param settings overrides of the defaults in store.yaml
 * @param namespaces whether each node has its own network namespace
 * @param disks whether each node has a simulated disk
 * @param shims whether each node has a {@link Shim}
 * @param proxies whether each node is behind proxies
 * @param patches jars or class directories that precede the distribution on the class path
 * @param state the initial data, or null for none; nodes with initial data get the product's default memory flags
 */
public record ClusterSpec(
        int nodes,
        Map<String, String> settings,
        boolean namespaces,
        boolean disks,
        boolean shims,
        boolean proxies,
        List<Path> patches,
        @Nullable PreparedState state) {
    public ClusterSpec {
        settings = Map.copyOf(settings);
        patches = List.copyOf(patches);
    }

    /** Nodes on loopback without fault-injection devices. Only their processes can be killed or paused. */
    public static ClusterSpec plain(int nodes, Map<String, String> settings) {
        return new ClusterSpec(nodes, settings, false, false, false, false, List.of(), null);
    }
}
