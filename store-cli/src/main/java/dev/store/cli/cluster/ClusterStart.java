package dev.store.cli.cluster;

import dev.store.api.text.ListText;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store cluster start} command: start a cluster of node processes on this machine. */
@Command(
        name = "start",
        header = "Start a cluster of node processes on this machine.",
        description = {
            "Writes a store.yaml for each node into the cluster's directory, starts the nodes and waits"
                    + " for a leader.",
            "A stopped cluster restarts with its existing data."
        },
        footer = {
            "",
            "Examples:",
            "  store cluster start",
            "  store cluster start --secure",
            "  store cluster start --regions eu,us",
            "  store cluster start --nacos-port 8848",
            "  store cluster start --nodes 5 --dir /tmp/five --base-port 17400"
        })
final class ClusterStart extends LocalCommand {
    private static final int NODES_DEFAULT = 3;
    private static final int BASE_PORT_DEFAULT = 7400;

    @Option(names = "--nodes", paramLabel = "N", order = 1, description = "Number of nodes, 1 to 9. Default: 3.")
    @Nullable
    Integer nodes;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            order = 2,
            description = "First port of the first node; node n adds 10*(n-1). Default: 7400.")
    @Nullable
    Integer basePort;

    @Option(
            names = "--secure",
            order = 3,
            description =
                    "Enable TLS and access control, and save an administrator's credentials as the current context.")
    boolean secure;

    @Option(
            names = "--proxy-certificates",
            paramLabel = "DIR",
            order = 5,
            description =
                    "With --secure: the directory of the certificates that the nodes send to gateways and sidecars.")
    @Nullable
    Path proxyCertificates;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "60s",
            order = 4,
            description = "How long to wait for a leader. Default: ${DEFAULT-VALUE}.")
    String wait = "60s";

    @Option(
            names = "--regions",
            paramLabel = "NAMES",
            order = 6,
            description =
                    "Start one linked cluster for each of these regions, 100 ports apart, with 1 node unless --nodes is given.")
    @Nullable
    String regions;

    @Option(
            names = "--nacos-port",
            paramLabel = "PORT",
            order = 7,
            description =
                    "Also serve Nacos' clients, usually on 8848; node n adds 10*(n-1). Later starts keep the ports.")
    @Nullable
    Integer nacosPort;

    ClusterStart(Context context) {
        super(context);
    }

    @Override
    int run(TerminalProgress progress) throws IOException {
        Path directory = local.directory(context.environment());
        Optional<LocalRegions> saved = LocalRegions.read(directory);
        if (regions != null || saved.isPresent()) {
            return startRegions(
                    regions == null ? saved.orElseThrow() : new LocalRegions(directory, ListText.texts(regions)),
                    saved,
                    progress);
        }
        ClusterLayout layout = layout(directory);
        LocalCluster cluster = new LocalCluster(layout, LocalOptions.launcher(context.environment()));
        progress.status("starting " + layout.size() + " nodes in " + directory);
        LocalNacosPorts nacos = nacosPort == null ? null : new LocalNacosPorts(layout, nacosPort);
        cluster.start(Durations.parseMillis("--wait", wait), progress, nacos);
        progress.clear();
        String contextName = layout.secure()
                ? LocalContext.use(layout, new LocalSecurity(layout.directory()), context.environment())
                : "";
        if (local.json()) {
            Json document = new Json()
                    .object()
                    .field("folder", directory.toString())
                    .field("endpoints", layout.endpointText())
                    .field("context", contextName)
                    .field("console", layout.consoleUrl())
                    .array("nodes");
            for (NodeState state : cluster.states()) {
                LocalNode node = state.node();
                document.object()
                        .field("name", node.name())
                        .field("endpoint", node.endpoint().toString())
                        .field("pid", state.pid())
                        .field("log", node.log().toString())
                        .endObject();
            }
            context.println(document.endArray().endObject().take());
        } else {
            printNextSteps(layout, contextName, nacos);
        }
        return ExitCode.OK;
    }

    private int startRegions(LocalRegions wanted, Optional<LocalRegions> saved, TerminalProgress progress)
            throws IOException {
        if (secure || proxyCertificates != null) {
            throw new IllegalArgumentException(
                    "--secure: given for local regions (expected: not given; they have no TLS)");
        }
        if (nacosPort != null) {
            throw new IllegalArgumentException(
                    "--nacos-port: given for local regions (expected: nacos.listen in each node's store.yaml)");
        }
        if (ClusterLayout.read(wanted.directory()).isPresent()
                || !saved.orElse(wanted).equals(wanted)) {
            throw new LocalFailure(
                    "OTHER_PLAN",
                    wanted.directory() + " has a cluster with other regions, or with none",
                    "Delete it with `store cluster destroy`, or choose another directory with --dir.",
                    ExitCode.CONFLICT);
        }
        Map<String, ClusterLayout> layouts = wanted.start(
                nodes == null ? 1 : nodes,
                basePort == null ? BASE_PORT_DEFAULT : basePort,
                Durations.parseMillis("--wait", wait),
                context.environment(),
                progress);
        progress.clear();
        Json document = new Json()
                .object()
                .field("folder", wanted.directory().toString())
                .array("regions");
        List<String> lines = new ArrayList<>();
        layouts.forEach((name, layout) -> {
            String contextName = LocalRegions.contextName(name);
            document.object()
                    .field("name", name)
                    .field("endpoints", layout.endpointText())
                    .field("context", contextName)
                    .endObject();
            lines.add("region " + name + ": --context " + contextName + ", console " + layout.consoleUrl());
        });
        lines.add("\nTry next:\n  "
                + Launcher.invocation(context.environment(), Path.of("").toAbsolutePath()) + " region import "
                + wanted.names().get(1) + " --context "
                + LocalRegions.contextName(wanted.names().get(0)) + " --service '*' --group shared");
        context.println(local.json() ? document.endArray().endObject().take() : String.join("\n", lines));
        return ExitCode.OK;
    }

    /** Returns the layout to start. A layout saved in the directory is reused, and the options must agree with it. */
    private ClusterLayout layout(Path directory) throws IOException {
        Optional<ClusterLayout> saved = ClusterLayout.read(directory);
        if (proxyCertificates != null) {
            checkProxyCertificates(proxyCertificates, saved);
        }
        if (saved.isEmpty()) {
            return new ClusterLayout(
                    directory,
                    nodes == null ? NODES_DEFAULT : nodes,
                    basePort == null ? BASE_PORT_DEFAULT : basePort,
                    secure,
                    proxyCertificates,
                    "");
        }
        ClusterLayout layout = saved.get();
        boolean other =
                (nodes != null && nodes != layout.size()) || (basePort != null && basePort != layout.basePort());
        if (other) {
            throw new LocalFailure(
                    "OTHER_PLAN",
                    "the cluster in " + directory + " has " + layout.size() + " nodes from port " + layout.basePort()
                            + ", which differs from the options",
                    "Start it without --nodes and --base-port," + " or choose another directory with --dir.",
                    ExitCode.CONFLICT);
        }
        if (secure && !layout.secure()) {
            throw new LocalFailure(
                    "OTHER_PLAN",
                    "the cluster in " + directory + " was started without --secure",
                    "Start it without --secure, or choose another directory with --dir.",
                    ExitCode.CONFLICT);
        }
        return layout;
    }

    private void checkProxyCertificates(Path certificates, Optional<ClusterLayout> saved) throws IOException {
        if (!secure || !Files.isDirectory(certificates)) {
            throw new IllegalArgumentException(
                    "--proxy-certificates: " + certificates + " (expected: an existing directory, and --secure)");
        }
        if (saved.isPresent()
                && !Files.readString(saved.get().node(1).config()).contains(LocalSecurity.proxySetting(certificates))) {
            throw new LocalFailure(
                    "OTHER_PLAN",
                    "the cluster in " + saved.get().directory() + " was created without these proxy certificates",
                    "Set tls.proxy-certificates in each node's store.yaml, and start it without this option.",
                    ExitCode.CONFLICT);
        }
    }

    private void printNextSteps(ClusterLayout layout, String contextName, @Nullable LocalNacosPorts nacos)
            throws IOException {
        boolean standard = layout.basePort() == BASE_PORT_DEFAULT && layout.size() <= NODES_DEFAULT;
        context.println("endpoints " + layout.endpointText());
        if (nacos != null) {
            context.println("nacos     " + nacos.addresses());
        }
        context.println("directory " + layout.directory());
        context.println("console   " + layout.consoleUrl());
        if (layout.secure()) {
            context.println("          sign in with the token in " + new LocalSecurity(layout.directory()).token());
            context.println("context   " + contextName + ", as administrator");
        }
        context.println("");
        String store = Launcher.invocation(context.environment(), Path.of("").toAbsolutePath());
        context.println("Try next:");
        if (!standard && !layout.secure()) {
            context.println("  export STORE_ENDPOINTS=" + layout.endpointText());
        }
        context.println("  " + store + " put greeting hello");
        context.println("  " + store + " get greeting");
        context.println("  " + store + " watch greeting");
    }
}
