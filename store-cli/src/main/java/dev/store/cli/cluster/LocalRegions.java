package dev.store.cli.cluster;

import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.SetLinkRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.print.Text;
import dev.store.cli.regions.RegionStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Several local clusters that are linked as regions. Each is an ordinary local cluster, in a subdirectory with the region's name.
 *
 * @param names in the order of their ports
 */
record LocalRegions(Path directory, List<String> names) {

    private static final String FILE = "regions";
    private static final int MAX_REGIONS = 5;
    private static final int PORTS_PER_REGION = 100;
    private static final long TIMEOUT_MILLIS = 60_000;

    LocalRegions {
        boolean valid = names.stream()
                        .distinct()
                        .filter(name -> name.matches("[a-z0-9][a-z0-9-]{0,39}") && !name.equals(FILE))
                        .count()
                == names.size();
        if (!valid || names.size() < 2 || names.size() > MAX_REGIONS) {
            throw new IllegalArgumentException("--regions: " + Text.escapeControls(String.join(",", names))
                    + " (expected: 2 to " + MAX_REGIONS + " different names of a-z, 0-9 and '-')");
        }
    }

    static Optional<LocalRegions> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return Files.isRegularFile(file)
                ? Optional.of(new LocalRegions(directory, Files.readAllLines(file)))
                : Optional.empty();
    }

    static String contextName(String region) {
        return "local-" + region;
    }

    /** The regions that have been created. */
    List<LocalCluster> clusters(List<String> launcher) {
        return names.stream()
                .flatMap(name -> ClusterLayout.read(directory.resolve(name)).stream())
                .map(layout -> new LocalCluster(layout, launcher))
                .toList();
    }

    /** Starts the nodes that are not running, links each region to the others, and saves a context for each. */
    Map<String, ClusterLayout> start(
            int nodes, int basePort, long waitMillis, Map<String, String> environment, Progress progress)
            throws IOException {
        Map<String, ClusterLayout> layouts = new LinkedHashMap<>();
        for (String name : names) {
            Path own = directory.resolve(name);
            int port = basePort + PORTS_PER_REGION * layouts.size();
            layouts.put(
                    name,
                    ClusterLayout.read(own).orElseGet(() -> new ClusterLayout(own, nodes, port, false, null, name)));
        }
        ClusterDirectory.requireUsable(directory);
        Path saved = directory.resolve(FILE);
        Files.write(saved, names);
        for (ClusterLayout layout : layouts.values()) {
            LocalCluster cluster = new LocalCluster(layout, LocalOptions.launcher(environment));
            if (ClusterLayout.read(layout.directory()).isEmpty()
                    || cluster.states().stream().anyMatch(state -> state.pid() == 0)) {
                cluster.start(waitMillis, progress);
            }
        }
        ContextsFile file = ContextsFile.of(environment);
        ClusterContexts contexts = file.read();
        for (Map.Entry<String, ClusterLayout> region : layouts.entrySet()) {
            link(region.getKey(), layouts);
            contexts = contexts.with(
                    contextName(region.getKey()),
                    ClusterContext.empty()
                            .with(ClusterContext.ENDPOINTS, region.getValue().endpointText()));
        }
        file.write(contexts);
        return layouts;
    }

    private static void link(String region, Map<String, ClusterLayout> layouts) {
        ClusterLayout own = Objects.requireNonNull(layouts.get(region));
        try (BlockingClient client = new BlockingClient(own.endpoints(), own.credentials(), TIMEOUT_MILLIS)) {
            Set<String> others = new TreeSet<>(layouts.keySet());
            others.remove(region);
            RegionStatus.query(client).getLinksList().forEach(link -> others.remove(link.getRegion()));
            for (String other : others) {
                RegionLink.Builder link = RegionLink.newBuilder().setRegion(other);
                Objects.requireNonNull(layouts.get(other))
                        .endpoints()
                        .forEach(endpoint -> link.addEndpoints(endpoint.toString()));
                var _ = client.unary(
                        RegionsGrpc.getSetLinkMethod(),
                        SetLinkRequest.newBuilder().setLink(link).build());
            }
        }
    }

    /** Removes the contexts and the list of regions, after their clusters have been destroyed. */
    void forget(Map<String, String> environment) throws IOException {
        ContextsFile file = ContextsFile.of(environment);
        ClusterContexts contexts = file.read();
        for (String name : names) {
            contexts = contexts.all().containsKey(contextName(name)) ? contexts.without(contextName(name)) : contexts;
        }
        file.write(contexts);
        Files.delete(directory.resolve(FILE));
        // Keep the directory if it contains other files.
        var _ = directory.toFile().delete();
    }
}
