package dev.store.cli.xds;

import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsDumpResponse;
import dev.store.api.v1.XdsResource;
import dev.store.cli.call.Calls;
import dev.store.cli.call.XdsMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "dump",
        header = "Show what a client was sent.",
        description = "A line for each resource, in the names of Envoy's API. Exit code 1 if it has nothing.")
final class XdsDump extends CallCommand {
    @Parameters(paramLabel = "NODE", description = "What the client calls itself, as `store xds clients` shows it.")
    String node = "";

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            order = 1,
            description = "Only secrets, clusters, endpoints, listeners, filters or routes.")
    String kind = "";

    XdsDump(Context context) {
        super(context);
    }

    @Override
    protected int run(Calls calls) throws IOException {
        XdsDumpRequest request =
                XdsDumpRequest.newBuilder().setNode(node).setKind(kind).build();
        boolean any = false;
        while (true) {
            XdsDumpResponse page = calls.unary(XdsMethods.dump(), request);
            for (XdsResource resource : page.getResourcesList()) {
                any = true;
                // It is JSON already.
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
            context.err().println("store: " + node + " has been sent nothing (see `store xds clients`)");
        }
        return any ? ExitCode.OK : ExitCode.NO;
    }
}
