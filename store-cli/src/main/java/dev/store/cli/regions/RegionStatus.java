package dev.store.cli.regions;

import dev.store.api.v1.CopyingRegion;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.ServiceFailover;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** The {@code store region status} command: show the links, the age of each copy, and the services that fail over. */
@Command(
        name = "status",
        header = "Show the links, the age of each copy, and the services that fail over.",
        description =
                "A copy has every write that its source acknowledged more than AGE ago. The exit code is 1 if a copy is"
                        + " not fresh or paused, a group's home has moved and is not reconciled, a subset that gets calls has no instance, or an evacuation is incomplete."
                        + " Without read permission on the cluster, it covers the services and groups that you may read.")
public final class RegionStatus extends CallCommand {

    RegionStatus(Context context) {
        super(context);
    }

    public static RegionStatusResponse query(BlockingClient client) {
        return client.unary(RegionsGrpc.getStatusMethod(), RegionStatusRequest.getDefaultInstance());
    }

    /** The part that the caller may read. It is for display, because it does not show whether a change is complete. */
    public static RegionStatusResponse queryReadable(BlockingClient client) {
        return client.unary(
                RegionsGrpc.getStatusMethod(),
                RegionStatusRequest.newBuilder().setReadableOnly(true).build());
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        RegionStatusResponse status = queryReadable(client);
        print(this, status);
        return status.getImportsList().stream()
                                .flatMap(one -> RegionText.parts(one).stream())
                                .allMatch(RegionText::isWell)
                        && status.getHomeProblemsList().stream()
                                .allMatch(one -> one.getGroup().isEmpty())
                        && status.getFailoversList().stream()
                                .allMatch(one -> one.getUnservedSubsetsCount() == 0 && !one.getNotEvacuated())
                ? ExitCode.OK
                : ExitCode.NO;
    }

    /** Prints the status in the command's format. */
    public static void print(CallCommand command, RegionStatusResponse status) throws IOException {
        Context context = command.context;
        if (command.json()) {
            context.println(
                    RegionText.write(new Json().object(), status).endObject().take());
            return;
        }
        context.println(
                status.getRegion().isEmpty() ? "this cluster has no cluster.region" : "region " + status.getRegion());
        for (RegionLink link : status.getLinksList()) {
            context.println(Text.escapeControls("link to " + link.getRegion() + route(link)));
        }
        Table copies = new Table(5, "FROM", "NAMESPACE", "PART", "STATE", "AGE", "SELECTION");
        RegionText.copies(status)
                .forEach(copy -> copies.row(
                        copy.of().getRegion(),
                        copy.of().getNamespace(),
                        copy.part(),
                        copy.state(),
                        copy.age(),
                        copy.selection()));
        Table copying = new Table(6, "COPIED BY", "NAMESPACE", "PART", "STATE", "AGE", "CONTACT", "SELECTION");
        for (CopyingRegion region : status.getCopyingRegionsList()) {
            RegionText.copies(region.getImportsList())
                    .forEach(copy -> copying.row(
                            region.getRegion(),
                            copy.of().getNamespace(),
                            copy.part(),
                            copy.state(),
                            copy.age(),
                            RegionText.roundedUp(region.getLastContactMs()) + " ago",
                            copy.selection()));
        }
        Table failovers = new Table(3, "NAMESPACE", "SERVICE", "CALLERS", "TARGETS");
        status.getFailoversList()
                .forEach(service -> failovers.row(
                        service.getNamespace(),
                        service.getService(),
                        callers(service),
                        String.join(",", service.getTargetsList())));
        for (Table table : List.of(copies, copying, failovers)) {
            if (!table.isEmpty()) {
                context.println("");
                context.print(table);
            }
        }
        List<String> notes = new ArrayList<>(RegionText.reasons(status));
        notes.addAll(RegionText.notes(status));
        for (String note : notes) {
            context.println(note.replaceAll("\\p{Cc}", "?"));
        }
    }

    private static String callers(FailoverStatus service) {
        ServiceFailover active = service.getActive();
        String whole = service.hasActive() && !active.getSubsetsOnly() ? active.getTarget() : "local";
        return active.getSubsetsList().stream()
                .filter(subset -> !subset.getTarget().equals(whole))
                .map(subset -> "," + subset.getSubset() + "=" + subset.getTarget())
                .collect(Collectors.joining("", whole, ""));
    }

    /** A caller that may not read the cluster gets only the region of a link. */
    private static String route(RegionLink link) {
        return link.getEndpointsCount() == 0
                ? ""
                : ": " + String.join(",", link.getEndpointsList())
                        + (link.getCredential().isEmpty() ? ", without TLS" : ", credential " + link.getCredential());
    }
}
