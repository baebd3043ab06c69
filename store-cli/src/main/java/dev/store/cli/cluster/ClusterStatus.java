package dev.store.cli.cluster;

import dev.store.api.v1.StatusResponse;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.error.ExitCode;
import dev.store.cli.members.RaftRoles;
import dev.store.cli.print.Columns;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code store cluster status} command: show the process, role, revision and lag of each node. */
@Command(
        name = "status",
        header = "Show the process, role, revision and lag of each node.",
        description = "The role `silent` means that the process is running but does not respond. The exit code is 3 if"
                + " no running node knows a leader, and 1 if the directory holds no cluster.")
final class ClusterStatus extends LocalCommand {
    ClusterStatus(Context context) {
        super(context);
    }

    @Override
    int run(TerminalProgress progress) throws IOException {
        int exitCode = ExitCode.OK;
        List<LocalCluster> clusters = local.clusters(context.environment());
        for (LocalCluster cluster : clusters) {
            if (clusters.size() > 1 && !local.json()) {
                context.println("region " + cluster.layout().directory().getFileName());
            }
            exitCode = Math.max(exitCode, print(cluster));
        }
        return exitCode;
    }

    private int print(LocalCluster cluster) throws IOException {
        List<NodeState> states = cluster.states();
        long committed = 0;
        boolean hasLeader = false;
        for (NodeState state : states) {
            StatusResponse status = state.status();
            if (status != null) {
                committed = Math.max(committed, status.getLog().getCommittedIndex());
            }
            hasLeader |= state.hasLeader();
        }
        Listing<NodeState> nodes = new Listing<>(context, local.json(), "nodes", columns(committed));
        nodes.add(states);
        nodes.print(
                "no nodes",
                document ->
                        document.field("folder", cluster.layout().directory().toString()));
        return hasLeader ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }

    private static Columns<NodeState> columns(long committed) {
        return new Columns<NodeState>()
                .text("NODE", "name", state -> state.node().name())
                .number("PID", "pid", NodeState::pid)
                .onlyIf(state -> state.pid() != 0)
                .text("ROLE", "role", ClusterStatus::role)
                .field((json, state) -> json.field("answers", state.status() != null || state.serving()))
                .number(
                        "REVISION",
                        "revision",
                        state -> statusOrDefault(state).getHeader().getRevision())
                .onlyIf(state -> state.status() != null)
                .number(
                        "LAG",
                        "lag_entries",
                        state -> state.status() == null
                                ? 0
                                : committed - statusOrDefault(state).getLog().getAppliedIndex())
                .onlyIf(state -> state.status() != null)
                .text("ENDPOINT", "endpoint", state -> state.node().endpoint().toString())
                .field((json, state) -> json.field("log", state.node().log().toString()))
                .cell(
                        "NOTE",
                        state -> state.serving()
                                ? "serving; for details, run `store status` as an authorized user"
                                : String.join("; ", statusOrDefault(state).getProblemsList()))
                .flexible();
    }

    private static StatusResponse statusOrDefault(NodeState state) {
        StatusResponse status = state.status();
        return status == null ? StatusResponse.getDefaultInstance() : status;
    }

    private static String role(NodeState state) {
        if (state.status() == null) {
            return state.pid() == 0 ? "stopped" : state.serving() ? "unknown" : "silent";
        }
        return RaftRoles.name(statusOrDefault(state).getRole());
    }
}
