package dev.store.cli.xds;

import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsDumpResponse;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsResource;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store xds dump} command: show the xDS resources that were sent to a client. */
@Command(
        name = "dump",
        header = "Show the xDS resources that were sent to a client.",
        description = "Prints one line of JSON per resource, with the field names of Envoy's API. The exit code is 1"
                + " if there are none.")
final class XdsDump extends CallCommand {
    @Parameters(paramLabel = "NODE", description = "The client's node id, as shown by `store xds clients`.")
    String node = "";

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            order = 1,
            description = "Show only one resource type: secrets, clusters, endpoints, listeners, filters or routes.")
    String kind = "";

    XdsDump(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        XdsDumpRequest request =
                XdsDumpRequest.newBuilder().setNode(node).setKind(kind).build();
        boolean any = false;
        while (true) {
            XdsDumpResponse page = client.unary(XdsGrpc.getDumpMethod(), request);
            for (XdsResource resource : page.getResourcesList()) {
                any = true;
                // The server has already encoded the resource as JSON.
                context.println(resource.getJson());
            }
            if (!page.getMore()) {
                break;
            }
            request = request.toBuilder()
                    .setAfterKind(page.getAfterKind())
                    .setAfterName(page.getAfterName())
                    .build();
        }
        if (!any) {
            context.err().println("store: " + node + " has received no resources (see `store xds clients`)");
        }
        return any ? ExitCode.OK : ExitCode.NO;
    }
}
