package dev.store.cli.services;

import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.ServiceSummary;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.print.Columns;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store service list} command: list the services of the namespace, with instance counts by status. */
@Command(
        name = "list",
        header = "List the services of the namespace, with instance counts by status.",
        description = "Reads the contacted member's local state, unless you pass --linearizable. PROTECTED means that"
                + " the service is below its panic threshold (see `store service policy --help`). CHANGED is the"
                + " revision of the last change.")
final class ServiceList extends CallCommand {
    private static final Columns<ServiceSummary> COLUMNS = new Columns<ServiceSummary>()
            .text("SERVICE", "service", ServiceSummary::getService)
            .number("INSTANCES", "instances", ServiceSummary::getInstances)
            .number("PASSING", "passing", ServiceSummary::getPassing)
            .number("WARNING", "warning", ServiceSummary::getWarning)
            .number("CRITICAL", "critical", ServiceSummary::getCritical)
            .number("DRAINING", "draining", ServiceSummary::getDraining)
            .field((json, service) -> json.field("protected", service.getProtected()))
            .cell("PROTECTED", service -> service.getProtected() ? "yes" : "")
            .text("FAILOVER", "failover", service -> service.getFailover().getTarget())
            .number("CHANGED", "last_change_revision", ServiceSummary::getLastChangeRevision);

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "List only names with this prefix.")
    String prefix = "";

    @Mixin
    final DiscoveryReadFlags read = new DiscoveryReadFlags();

    ServiceList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<ServiceSummary> services = listing("services", COLUMNS);
        ListServicesRequest.Builder request = ListServicesRequest.newBuilder()
                .setNamespace(namespace())
                .setReadableOnly(true)
                .setPrefix(prefix);
        read.options().ifPresent(request::setRead);
        boolean more = true;
        while (more) {
            ListServicesResponse page = client.unary(DiscoveryGrpc.getListServicesMethod(), request.build());
            services.add(page.getServicesList());
            more = page.getMore();
            if (more) {
                request.setAfter(page.getServices(page.getServicesCount() - 1).getService());
            }
        }
        return services.print("no services");
    }
}
