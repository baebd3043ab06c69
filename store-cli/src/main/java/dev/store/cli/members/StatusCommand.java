package dev.store.cli.members;

import dev.store.api.error.StoreException;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.FeatureLevelStatus;
import dev.store.api.v1.LogFigures;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.Member;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Endpoint;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import dev.store.cli.regions.RegionStatus;
import dev.store.cli.regions.RegionText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store status} command: show the health and state of each member. */
@Command(
        name = "status",
        header = "Show the health and state of each member.",
        description = {
            "Queries each endpoint separately. APPLIED shows the applied and the committed log index."
                    + " The exit code is 3 if no endpoint responds, or if none knows a leader."
        },
        footer = {
            "",
            "Examples:",
            "  store status                              the configured endpoints",
            "  store status --cluster                    all members of the cluster",
            "  store status -o json | jq '.members[].role'"
        })
public final class StatusCommand extends CallCommand {
    private static final Columns<Report> COLUMNS = new Columns<Report>()
            .text("ENDPOINT", "endpoint", report -> report.endpoint.toString())
            .field(StatusCommand::write)
            .cell("NAME", report -> report.statusOrDefault().getName())
            .onlyIf(Report::responded)
            .cell("ROLE", report -> RaftRoles.name(report.statusOrDefault().getRole()))
            .onlyIf(Report::responded)
            .cell(
                    "LEADER",
                    report -> report.statusOrDefault().getLeader().isEmpty()
                            ? "none"
                            : report.statusOrDefault().getLeader())
            .onlyIf(Report::responded)
            .cell(
                    "REVISION",
                    report -> Long.toString(report.statusOrDefault().getHeader().getRevision()))
            .onlyIf(Report::responded)
            .rightAligned()
            .cell("APPLIED", report -> applied(report.statusOrDefault().getLog()))
            .onlyIf(Report::responded)
            .rightAligned()
            .cell(
                    "SIZE",
                    report -> Text.bytes(report.statusOrDefault().getStorage().getDbSizeBytes()))
            .onlyIf(Report::responded)
            .rightAligned()
            .cell("FREE", report -> free(report.statusOrDefault().getStorage().getFreeBytes()))
            .rightAligned()
            .cell("UP", report -> Text.duration(report.statusOrDefault().getUptimeSeconds() * 1000))
            .onlyIf(Report::responded)
            .rightAligned()
            .cell("VERSION", report -> report.statusOrDefault().getVersion())
            .onlyIf(Report::responded)
            .cell(
                    "COMMIT",
                    report -> report.statusOrDefault().getCommit().isEmpty()
                            ? "-"
                            : report.statusOrDefault().getCommit())
            .onlyIf(Report::responded)
            .cell(
                    "NOTE",
                    report ->
                            report.responded() ? String.join("; ", notes(report.statusOrDefault())) : errorText(report))
            .flexible();

    private static final long DEFAULT_MILLIS_PER_MEMBER = 2_000;

    @Option(
            names = "--cluster",
            order = 1,
            description = "Query all members of the cluster, not only the configured endpoints.")
    boolean wholeCluster;

    public StatusCommand(Context context) {
        super(context);
    }

    /** The result from one endpoint. Exactly one of {@code status} and {@code error} is set. */
    private record Report(
            Endpoint endpoint,
            @Nullable StatusResponse status,
            @Nullable StoreException error) {
        boolean responded() {
            return status != null;
        }

        StatusResponse statusOrDefault() {
            return status == null ? StatusResponse.getDefaultInstance() : status;
        }
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        List<Report> reports = new ArrayList<>();
        List<Endpoint> endpoints = endpoints(client);
        for (Endpoint endpoint : endpoints) {
            reports.add(query(endpoint, cluster.timeoutMillisPerMember(endpoints.size(), DEFAULT_MILLIS_PER_MEMBER)));
        }
        boolean hasLeader = false;
        for (Report report : reports) {
            hasLeader |= report.status != null && !report.status.getLeader().isEmpty();
        }
        Listing<Report> members = listing("members", COLUMNS);
        members.add(reports);
        Optional<RegionStatusResponse> regions = regions(client, reports);
        members.print(
                "no members",
                json -> regions.ifPresent(status ->
                        RegionText.write(json.object("regions"), status).endObject()));
        if (context.terminal().out() && !json()) {
            printNotes(reports);
        }
        if (regions.isPresent() && !json()) {
            context.println("");
            RegionStatus.print(this, regions.get());
        }
        return hasLeader ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }

    private Optional<RegionStatusResponse> regions(BlockingClient client, List<Report> reports) {
        try {
            return reports.stream().anyMatch(report -> report.statusOrDefault().getUsesRegions())
                    ? Optional.of(RegionStatus.queryReadable(client))
                    : Optional.empty();
        } catch (StoreException e) {
            context.err().println("store: the status of regions is not shown: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Prints each note in full, with the members that report it. A terminal's width cuts the notes in the table short. */
    private void printNotes(List<Report> reports) throws IOException {
        Map<String, List<String>> reporters = new LinkedHashMap<>();
        for (Report report : reports) {
            StatusResponse status = report.statusOrDefault();
            notes(status)
                    .forEach(problem -> reporters
                            .computeIfAbsent(problem, first -> new ArrayList<>())
                            .add(status.getName()));
        }
        for (Map.Entry<String, List<String>> note : reporters.entrySet()) {
            context.println((String.join(", ", note.getValue()) + ": " + note.getKey()).replaceAll("\\p{Cc}", "?"));
        }
    }

    /** A hold is intended, so a member does not report it among its problems, which raise alerts. */
    static List<String> notes(StatusResponse status) {
        List<String> notes = new ArrayList<>(status.getProblemsList());
        FeatureLevelStatus level = status.getFeatureLevel();
        if (level.getHold() > 0) {
            notes.add(
                    level.getCurrent() <= level.getHold()
                            ? "feature level: held at " + level.getHold() + " of " + level.getSupported()
                                    + " by cluster.max-feature-level"
                            : "feature level: already " + level.getCurrent() + ", so cluster.max-feature-level: "
                                    + level.getHold() + " allows no rollback");
        }
        return notes;
    }

    private List<Endpoint> endpoints(BlockingClient client) {
        if (!wholeCluster) {
            return cluster.endpoints(context.environment());
        }
        List<Endpoint> endpoints = new ArrayList<>();
        for (Member member : client.unary(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                .getMembersList()) {
            endpoints.add(Endpoint.parse(member.getClientEndpoint()));
        }
        return endpoints;
    }

    private Report query(Endpoint endpoint, long timeoutMillis) {
        try (BlockingClient one = blockingClient(List.of(endpoint), timeoutMillis)) {
            return new Report(
                    endpoint, one.unary(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()), null);
        } catch (StoreException e) {
            return new Report(endpoint, null, e);
        }
    }

    /** Formats the free disk space, which members of older versions do not report. */
    private static String free(long bytes) {
        return bytes == 0 ? "-" : Text.bytes(bytes);
    }

    /** Returns the error message without the endpoint, which has a separate column. */
    private static String errorText(Report report) {
        String message = report.error == null ? "" : String.valueOf(report.error.getMessage());
        String endpoint = report.endpoint + ": ";
        int at = message.lastIndexOf(endpoint);
        return at < 0 ? message : message.substring(at + endpoint.length());
    }

    private static String applied(LogFigures log) {
        return log.getAppliedIndex() + "/" + log.getCommittedIndex();
    }

    private static void write(Json json, Report report) {
        json.field("reachable", report.responded());
        if (report.responded()) {
            fields(json, report.statusOrDefault());
        } else {
            json.field("error", errorText(report));
        }
    }

    static void fields(Json document, StatusResponse status) {
        document.field("name", status.getName())
                .field("role", RaftRoles.name(status.getRole()))
                .field("leader", status.getLeader())
                .field("revision", status.getHeader().getRevision())
                .field("raft_term", status.getHeader().getRaftTerm())
                .id("cluster_id", status.getHeader().getClusterId())
                .id("member_id", status.getHeader().getMemberId())
                .field("group_id", status.getGroupId())
                .field("version", status.getVersion())
                .field("commit", status.getCommit())
                .field("uptime_seconds", status.getUptimeSeconds())
                .field("watches", status.getWatches())
                .field("leases", status.getLeases());
        document.object("log")
                .field("committed_index", status.getLog().getCommittedIndex())
                .field("applied_index", status.getLog().getAppliedIndex())
                .field("first_index", status.getLog().getFirstIndex())
                .field("last_index", status.getLog().getLastIndex())
                .field("log_bytes", status.getLog().getLogBytes())
                .field("snapshot_index", status.getLog().getSnapshotIndex())
                .field("snapshot_bytes", status.getLog().getSnapshotBytes())
                .field("snapshot_at_ms", status.getLog().getSnapshotAtMs())
                .endObject();
        document.object("storage")
                .field("db_size_bytes", status.getStorage().getDbSizeBytes())
                .field("live_bytes", status.getStorage().getLiveBytes())
                .field("estimated_keys", status.getStorage().getEstimatedKeys())
                .field("compact_revision", status.getStorage().getCompactRevision())
                .field("physically_compacted_revision", status.getStorage().getPhysicallyCompactedRevision())
                .id("state_hash", status.getStorage().getStateHash())
                .field("free_bytes", status.getStorage().getFreeBytes())
                .endObject();
        document.object("tls")
                .field("mode", status.getTls().getMode())
                .field("expires_at_ms", status.getTls().getExpiresAtMs())
                .endObject();
        if (status.hasFeatureLevel()) {
            document.object("feature_level")
                    .field("current", status.getFeatureLevel().getCurrent())
                    .field("supported", status.getFeatureLevel().getSupported())
                    .field("hold", status.getFeatureLevel().getHold())
                    .endObject();
        }
        document.array("memory");
        status.getMemoryList()
                .forEach(share -> document.object()
                        .field("of", share.getOf())
                        .field("held_bytes", share.getHeldBytes())
                        .field("max_bytes", share.getMaxBytes())
                        .endObject());
        document.endArray().array("problems");
        status.getProblemsList().forEach(document::element);
        document.endArray();
    }
}
