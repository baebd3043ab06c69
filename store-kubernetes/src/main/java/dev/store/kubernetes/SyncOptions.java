package dev.store.kubernetes;

import dev.store.api.text.HostPort;
import dev.store.api.text.TimeText;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the sync. */
@Command(
        name = "store kubernetes sync",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = "Sync services and configuration between a Kubernetes cluster and a Store namespace.")
final class SyncOptions {
    private static final String DEFAULT_LISTEN = "127.0.0.1:7404";

    /** The default is also the ZooKeeper port of a local cluster's first node. */
    private static final String FALLBACK_LISTEN = "127.0.0.1:7405";

    private static final int MAX_REMOVALS = 100_000;
    private static final int PROBES_BEFORE_RESIGNING = 6;

    /** What two labels leave of a DNS name's 253 characters. */
    private static final int MAX_SUFFIX_CHARACTERS = 125;

    @Option(
            names = "--cluster-name",
            required = true,
            paramLabel = "NAME",
            description = "Marks what this sync owns. Each Kubernetes cluster needs a different name.")
    String cluster = "";

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description = "Default: $KUBECONFIG, else ~/.kube/config, else the pod's service account.")
    @Nullable
    Path kubeconfig;

    @Option(
            names = "--kube-namespace",
            paramLabel = "NAME",
            description = "Watch only this Kubernetes namespace. Default: all.")
    @Nullable
    String kubeNamespace;

    @Option(
            names = "--target-namespace",
            paramLabel = "NAME",
            description =
                    "Kubernetes namespace for exported services. Default: --kube-namespace, else the current one.")
    @Nullable
    String targetNamespace;

    @Option(
            names = "--to-kubernetes",
            split = ",",
            paramLabel = "PATTERN",
            description = "Store services to export as Services with EndpointSlices; * is a wildcard.")
    List<String> toKubernetes = new ArrayList<>();

    @Option(
            names = "--to-istio",
            split = ",",
            paramLabel = "PATTERN",
            description = "Store services to export as Istio ServiceEntry objects.")
    List<String> toIstio = new ArrayList<>();

    @Option(names = "--istio-mesh-internal", description = "Declare that the exported instances have Istio sidecars.")
    boolean meshInternal;

    @Option(
            names = "--istio-export-to",
            split = ",",
            paramLabel = "NAMESPACE",
            description =
                    "Namespaces that see the ServiceEntry objects; . is their own. Default: Istio's, usually all.")
    List<String> istioExportTo = new ArrayList<>();

    @Option(
            names = "--istio-host-suffix",
            paramLabel = "DOMAIN",
            description = "The end of each ServiceEntry's host. Default: ${DEFAULT-VALUE}.")
    String istioHostSuffix = "store";

    @Option(
            names = "--config-groups",
            split = ",",
            paramLabel = "PATTERN",
            description = "Configuration groups that labeled ConfigMaps may mirror.")
    List<String> configGroups = new ArrayList<>();

    @Option(names = "--dry-run", description = "Log each write instead of making it, and do not join the election.")
    boolean dryRun;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "Address of /livez, /readyz and /metrics. Default: " + DEFAULT_LISTEN + ", or "
                    + FALLBACK_LISTEN + " if that is in use.")
    @Nullable
    String listen;

    @Option(
            names = "--leader-ttl",
            paramLabel = "TIME",
            description = "Time until a standby replaces an unresponsive leader. Default: ${DEFAULT-VALUE}.")
    String leaderTtl = "15s";

    @Option(
            names = "--resign-after",
            paramLabel = "TIME",
            description = "Time until a leader that cannot reach one side resigns. Default: ${DEFAULT-VALUE}.")
    String resignAfter = "30s";

    @Option(
            names = "--resync",
            paramLabel = "TIME",
            description = "Interval of the full comparison of both sides. Default: ${DEFAULT-VALUE}.")
    String resync = "5m";

    @Option(
            names = "--max-removals",
            paramLabel = "COUNT",
            description = "Whole services that may be removed per minute. Default: ${DEFAULT-VALUE}.")
    int maxRemovals = 30;

    @Mixin
    final StoreOptions store = new StoreOptions();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    /** Rejects invalid values before the process connects to anything. */
    void validate() {
        requireLabel("--cluster-name", cluster);
        requireLabel("--kube-namespace", kubeNamespace);
        requireLabel("--target-namespace", targetNamespace);
        if (kubeNamespace != null && targetNamespace != null && !kubeNamespace.equals(targetNamespace)) {
            throw new IllegalArgumentException(
                    "--target-namespace: " + targetNamespace + " (expected: the same as --kube-namespace)");
        }
        if (maxRemovals < 0 || maxRemovals > MAX_REMOVALS) {
            throw new IllegalArgumentException(
                    "--max-removals: " + maxRemovals + " (expected: 0 to " + MAX_REMOVALS + ")");
        }
        NamePatterns.validate("--to-kubernetes", toKubernetes);
        NamePatterns.validate("--to-istio", toIstio);
        NamePatterns.validate("--config-groups", configGroups);
        istioExportTo.stream()
                .filter(name -> !Set.of(".", "*").contains(name))
                .forEach(name -> requireLabel("--istio-export-to", name));
        if (!Names.isHostName(istioHostSuffix) || istioHostSuffix.length() > MAX_SUFFIX_CHARACTERS) {
            throw new IllegalArgumentException("--istio-host-suffix: " + istioHostSuffix
                    + " (expected: a domain in lower case, of at most " + MAX_SUFFIX_CHARACTERS + " characters)");
        }
        resignAfter();
        leaderTtl();
        resync();
        listenAddresses();
    }

    /** The namespaces of {@code --istio-export-to}, without the repetitions that Istio refuses. */
    List<String> istioExportTo(String ownNamespace) {
        Map<String, String> unique = new LinkedHashMap<>();
        istioExportTo.forEach(name -> unique.putIfAbsent(name.equals(".") ? ownNamespace : name, name));
        return unique.containsKey("*") ? List.of("*") : List.copyOf(unique.values());
    }

    Duration leaderTtl() {
        return duration("--leader-ttl", leaderTtl);
    }

    Duration resignAfter() {
        return duration("--resign-after", resignAfter);
    }

    Duration probeInterval() {
        return resignAfter().dividedBy(PROBES_BEFORE_RESIGNING);
    }

    Duration resync() {
        return duration("--resync", resync);
    }

    /** The addresses to try, in order. */
    List<InetSocketAddress> listenAddresses() {
        return (listen == null ? Stream.of(DEFAULT_LISTEN, FALLBACK_LISTEN) : Stream.of(listen))
                .map(SyncOptions::listenAddress)
                .toList();
    }

    private static InetSocketAddress listenAddress(String listen) {
        try {
            HostPort address = HostPort.parse(listen, null);
            return new InetSocketAddress(address.host(), address.port());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--listen: " + listen + " (expected: HOST:PORT)", e);
        }
    }

    private static Duration duration(String flag, String text) {
        Duration value = TimeText.parse(text);
        if (value == null || value.compareTo(Duration.ofSeconds(1)) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(flag + ": " + text + " (expected: a duration from 1s to 24h)");
        }
        return value;
    }

    private static void requireLabel(String flag, @Nullable String value) {
        if (value != null && !Names.isDnsLabel(value)) {
            throw new IllegalArgumentException(
                    flag + ": \"" + value + "\" (expected: 1 to 63 of a-z, 0-9 and '-', with no '-' at either end)");
        }
    }
}
