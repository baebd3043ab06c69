package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.ExitCode;
import dev.store.cli.command.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.Path;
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
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "60s",
            order = 4,
            description = "How long to wait for a leader. Default: ${DEFAULT-VALUE}.")
    String wait = "60s";

    ClusterStart(Context context) {
        super(context);
    }

    @Override
    int run(Screen screen) throws IOException {
        Path folder = local.folder(context.environment());
        Plan plan = plan(folder);
        LocalCluster cluster = new LocalCluster(plan, LocalOptions.launcher(context.environment()));
        screen.waiting("starting " + plan.size() + " nodes in " + folder);
        cluster.start(Durations.parseMillis("--wait", wait), screen);
        screen.clear();
        String known =
                plan.secure() ? LocalContext.use(plan, new LocalSecurity(plan.folder()), context.environment()) : "";
        if (local.json()) {
            Json document = new Json()
                    .object()
                    .field("folder", folder.toString())
                    .field("endpoints", plan.endpointText())
                    .field("context", known)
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
            next(plan, known);
        }
        return ExitCode.OK;
    }

    /** Returns the layout to start. A layout saved in the directory is reused, and the options must agree with it. */
    private Plan plan(Path folder) {
        Optional<Plan> kept = Plan.read(folder);
        if (kept.isEmpty()) {
            return new Plan(
                    folder,
                    nodes == null ? NODES_DEFAULT : nodes,
                    basePort == null ? BASE_PORT_DEFAULT : basePort,
                    secure);
        }
        Plan plan = kept.get();
        boolean other = (nodes != null && nodes != plan.size()) || (basePort != null && basePort != plan.basePort());
        if (other) {
            throw new LocalFailure(
                    "OTHER_PLAN",
                    "the cluster in " + folder + " has " + plan.size() + " nodes from port " + plan.basePort()
                            + ", which differs from the options",
                    "Start it without --nodes and --base-port, delete it with `store cluster destroy`,"
                            + " or choose another directory with --dir.",
                    ExitCode.CONFLICT);
        }
        if (secure && !plan.secure()) {
            throw new LocalFailure(
                    "OTHER_PLAN",
                    "the cluster in " + folder + " was started without --secure",
                    "Delete it with `store cluster destroy`, or choose another directory with --dir.",
                    ExitCode.CONFLICT);
        }
        return plan;
    }

    private void next(Plan plan, String known) throws IOException {
        boolean standard = plan.basePort() == BASE_PORT_DEFAULT && plan.size() <= NODES_DEFAULT;
        context.println("endpoints " + plan.endpointText());
        context.println("directory " + plan.folder());
        if (plan.secure()) {
            context.println("context   " + known + ", as administrator");
        }
        context.println("");
        String store = Launcher.typed(context.environment(), Path.of("").toAbsolutePath());
        context.println("Try next:");
        if (!standard && !plan.secure()) {
            context.println("  export STORE_ENDPOINTS=" + plan.endpointText());
        }
        context.println("  " + store + " put greeting hello");
        context.println("  " + store + " get greeting");
        context.println("  " + store + " watch greeting");
    }
}
