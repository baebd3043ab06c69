package dev.store.cli.xds;

import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.ListXdsClientsResponse;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsClientKind;
import dev.store.api.v1.XdsGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store xds clients} command: list the xDS clients that are connected to any member. */
@Command(
        name = "clients",
        header = "List the xDS clients that are connected to any member.",
        description =
                "STATE is `synced` if the client has acknowledged (ACK) the last update, and `sent` while the"
                        + " ACK is pending. If the client rejected the update (NACK), STATE shows the reason. Warnings name the parts of policies that a client cannot apply.")
final class XdsClients extends CallCommand {
    private static final Columns<XdsClient> COLUMNS = new Columns<XdsClient>()
            .text("NODE", "node", XdsClient::getNode)
            .text("MEMBER", "member", XdsClient::getMember)
            .text("ADDRESS", "address", XdsClient::getAddress)
            .text("USER", "principal", XdsClient::getPrincipal)
            .text("NAMESPACE", "namespace", XdsClient::getNamespace)
            .field((json, client) -> json.field("zone", client.getZone()).field("region", client.getRegion()))
            .text("SOFTWARE", "software", XdsClient::getSoftware)
            .field((json, client) ->
                    json.field("delta", client.getDelta()).field("connected_at_ms", client.getConnectedAtMs()))
            .cell(
                    "RESOURCES",
                    client -> Integer.toString(client.getKindsList().stream()
                            .mapToInt(XdsClientKind::getResources)
                            .sum()))
            .rightAligned()
            .cell("STATE", XdsClients::state)
            .flexible()
            .field(XdsClients::kinds)
            .field(XdsClients::sidecar);

    @Option(names = "--refused", order = 1, description = "List only clients that rejected (NACK) their last update.")
    boolean refused;

    XdsClients(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient grpcClient) throws IOException {
        ListXdsClientsResponse response = grpcClient.unary(
                XdsGrpc.getListClientsMethod(),
                ListXdsClientsRequest.newBuilder().setRefused(refused).build());
        Listing<XdsClient> clients = listing("clients", COLUMNS);
        clients.add(response.getClientsList());
        response.getSilentMembersList()
                .forEach(member ->
                        context.err().println("store: " + member + " is not responding; its clients are not listed"));
        for (XdsClient client : cluster.json() ? List.<XdsClient>of() : response.getClientsList()) {
            client.getWarningsList()
                    .forEach(warning -> context.err()
                            .println(Text.escapeControls("warning: " + client.getNode() + ": " + warning)));
        }
        if (response.getMore()) {
            context.err().println("store: there are more clients than are shown");
        }
        return clients.print(
                refused ? "no client has rejected an update" : "no clients",
                json -> json.field("more", response.getMore()));
    }

    private static String state(XdsClient client) {
        String refusals = client.getKindsList().stream()
                .filter(kind -> !kind.getRefusal().isEmpty())
                .map(kind -> kind.getKind() + " refused: " + rejectedResources(kind) + kind.getRefusal())
                .collect(Collectors.joining("; "));
        if (!refusals.isEmpty()) {
            return refusals;
        }
        boolean waits = client.getKindsList().stream()
                .anyMatch(kind -> kind.getAcknowledgedRevision() < kind.getSentRevision());
        return (waits ? "sent" : "synced") + (client.getWarningsCount() > 0 ? ", with warnings" : "");
    }

    private static String rejectedResources(XdsClientKind kind) {
        return kind.getRejectedCount() == 0 ? "" : String.join(" and ", kind.getRejectedList()) + ": ";
    }

    private static void sidecar(Json json, XdsClient client) {
        json.field("metrics", client.getMetrics())
                .field("gateway", client.getGateway())
                .field("serves", client.getServes())
                .array("inbound");
        client.getInboundList().forEach(json::element);
        json.endArray().array("warnings");
        client.getWarningsList().forEach(json::element);
        json.endArray();
    }

    private static void kinds(Json json, XdsClient client) {
        json.array("kinds");
        for (XdsClientKind kind : client.getKindsList()) {
            json.object()
                    .field("kind", kind.getKind())
                    .field("resources", kind.getResources())
                    .field("sent_revision", kind.getSentRevision())
                    .field("acknowledged_revision", kind.getAcknowledgedRevision())
                    .field("refusal", kind.getRefusal())
                    .field("refused_at_ms", kind.getRefusedAtMs())
                    .array("rejected");
            kind.getRejectedList().forEach(json::element);
            json.endArray().endObject();
        }
        json.endArray();
    }
}
