package dev.store.cli.regions;

import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetLinkResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Endpoint;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store region add} command: add or change the link to another region. */
@Command(
        name = "add",
        header = "Add or change the link to another region.",
        description =
                "The member checks that it reaches that region. A link copies nothing until `store region import`.",
        footer = {"", "Examples:", "  store region add us us1:7400,us2:7400,us3:7400 --credential us"})
final class RegionAdd extends LinkCommand {

    @Parameters(
            index = "1",
            paramLabel = "ADDRESSES",
            description = "Client addresses of its members, separated by commas.")
    String addresses = "";

    @Option(
            names = "--credential",
            paramLabel = "NAME",
            order = 1,
            description = "A directory in cluster.link-credentials on every member, with ca.pem and token.")
    String credential = "";

    @Option(names = "--plaintext", order = 2, description = "Use neither TLS nor a credential.")
    boolean plaintext;

    @Option(
            names = "--source-name",
            paramLabel = "NAME",
            order = 3,
            description = "The name in the other region's certificates. Default: the host of each address.")
    String sourceName = "";

    @Option(
            names = "--accept",
            order = 4,
            description = "As with `store region resume`, for a region restored at new addresses.")
    boolean accept;

    @Mixin
    final CopyOptions copy = new CopyOptions();

    RegionAdd(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (credential.isEmpty() != plaintext) {
            throw new IllegalArgumentException("--credential and --plaintext: " + (plaintext ? "both" : "neither")
                    + " given (expected: one of them)");
        }
        RegionLink link = RegionLink.newBuilder()
                .setRegion(region)
                .addAllEndpoints(Endpoint.parseList(addresses).stream()
                        .map(Endpoint::toString)
                        .toList())
                .setCredential(credential)
                .setServerName(sourceName)
                .build();
        if (accept) {
            return copy.accept(this, client, link);
        }
        copy.requireUnused();
        SetLinkResponse response = client.unary(
                RegionsGrpc.getSetLinkMethod(),
                SetLinkRequest.newBuilder().setLink(link).build());
        return printConfirmation("linked to " + region, response.getHeader());
    }
}
