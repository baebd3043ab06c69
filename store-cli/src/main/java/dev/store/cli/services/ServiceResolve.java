package dev.store.cli.services;

import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ListOptions;
import dev.store.cli.command.Listing;
import dev.store.cli.command.NamedValues;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store service resolve} command: list the matching instances of a service. */
@Command(
        name = "resolve",
        header = "List the matching instances of a service.",
        description = {
            "By default, lists the instances that are passing or warning, and not draining. Reads the"
                    + " contacted member's local state, unless you pass --linearizable.",
            "In canary rules and the rollout status, an instance is named SERVICE/NODE/ID.",
            "The exit code is 1 if no instance matches."
        },
        footer = {
            "",
            "Examples:",
            "  store service resolve payments",
            "  store service resolve payments --every            includes critical and draining instances",
            "  store service resolve payments --tag blue --version 2",
            "  store service resolve payments --caller-zone eu-1a"
        })
final class ServiceResolve extends CallCommand {
    private static final Columns<InstanceState> COLUMNS = new Columns<InstanceState>()
            .field(ServiceText::instance)
            .cell("NODE", state -> state.getInstance().getNode())
            .cell("ID", state -> state.getInstance().getId())
            .cell("ADDRESS", state -> ServiceText.address(state.getInstance()))
            .flexible()
            .cell("STATUS", ServiceText::condition)
            .cell("SINCE", state -> ServiceText.age(state.getSinceMs()))
            .cell("VERSION", state -> state.getInstance().getVersion())
            .cell("ZONE", state -> state.getInstance().getZone())
            .cell("WEIGHT", state -> Long.toString(ServiceText.weight(state.getInstance())))
            .rightAligned();

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Option(names = "--every", order = 1, description = "Include local instances of any status, and draining ones.")
    boolean every;

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            order = 2,
            description = "Filter by status: passing, warning or critical; may be repeated.")
    List<String> statuses = List.of();

    @Option(
            names = "--tag",
            split = ",",
            paramLabel = "TAG",
            order = 3,
            description = "Filter by tag; may be repeated, and all must match.")
    List<String> tags = List.of();

    @Option(names = "--version", paramLabel = "VERSION", order = 4, description = "Filter by version.")
    String version = "";

    @Option(names = "--zone", paramLabel = "ZONE", order = 5, description = "Filter by zone.")
    String zone = "";

    @Option(names = "--region", paramLabel = "REGION", order = 6, description = "Filter by region.")
    String region = "";

    @Option(
            names = "--meta",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 7,
            description = "Filter by metadata; may be repeated, and all must match.")
    Map<String, String> metadata = Map.of();

    @Option(names = "--caller-zone", paramLabel = "ZONE", order = 8, description = "Prefer instances in this zone.")
    String callerZone = "";

    @Option(
            names = "--caller-region",
            paramLabel = "REGION",
            order = 9,
            description = "After the zone, prefer instances in this region.")
    String callerRegion = "";

    @Option(names = "--limit", paramLabel = "N", order = 10, description = "Maximum number of instances. Default: all.")
    int limit;

    @Option(
            names = "--from-region",
            paramLabel = "REGION",
            order = 11,
            description = "List the instances that are imported from this region.")
    String fromRegion = "";

    @Mixin
    final DiscoveryReadFlags read = new DiscoveryReadFlags();

    ServiceResolve(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ResolveRequest.Builder request = ResolveRequest.newBuilder()
                .setNamespace(namespace())
                .setService(service)
                .addAllTags(ListOptions.parse("--tag", tags))
                .setVersion(version)
                .setZone(zone)
                .setRegion(region)
                .putAllMetadata(metadata)
                .setCallerZone(callerZone)
                .setCallerRegion(callerRegion)
                .setLimit(limit)
                .setFromRegion(fromRegion)
                .setEvery(every);
        statuses.forEach(status -> request.addStatuses(ServiceText.status("--status", status)));
        read.options().ifPresent(request::setRead);
        ResolveResponse response = client.unary(DiscoveryGrpc.getResolveMethod(), request.build());

        print(response);
        return response.getInstancesCount() > 0 ? ExitCode.OK : ExitCode.NO;
    }

    private void print(ResolveResponse response) throws IOException {
        if (response.getProtected() && !json()) {
            context.err()
                    .println("store: protected: too few instances of " + service
                            + " are healthy, so all instances are listed");
        }
        if (response.hasFailover() && !json()) {
            context.err()
                    .println("store: " + service + " fails over: "
                            + Text.escapeControls(response.getFailover().getReason()));
        }
        Listing<InstanceState> instances = listing("instances", COLUMNS);
        instances.add(response.getInstancesList());
        instances.print(
                response.getKnown() ? "no instance of " + service + " matches" : "no such service: " + service,
                document -> document.field("revision", response.getHeader().getRevision())
                        .field("service", service)
                        .field("known", response.getKnown())
                        .field("protected", response.getProtected())
                        .field("failover", response.getFailover().getTarget())
                        .field("failover_reason", response.getFailover().getReason())
                        .field("local", response.getLocal())
                        .field("more", response.getMore())
                        .field("last_change_revision", response.getLastChangeRevision()));
    }
}
