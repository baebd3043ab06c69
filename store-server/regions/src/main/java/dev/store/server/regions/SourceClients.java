package dev.store.server.regions;

import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.RegionDescribeRequest;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionsGrpc;
import dev.store.raft.keyspace.request.Requests;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;

/** Creates the clients with which this member reaches other regions. They reload their files, so a renewed credential needs no restart. */
record SourceClients(Optional<Path> credentials) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    /** A link, and the kinds of credential that it has now. A client reloads its files, but must be replaced when the kinds change. */
    record Source(RegionLink link, boolean certificate, boolean token) {}

    Source source(RegionLink link) {
        return new Source(link, has(link, "cert.pem"), has(link, "token"));
    }

    private boolean has(RegionLink link, String file) {
        return NAME.matcher(link.getCredential()).matches()
                && credentials
                        .filter(all -> Files.isReadable(
                                all.resolve(link.getCredential()).resolve(file)))
                        .isPresent();
    }

    StoreClient open(RegionLink link) {
        return open(source(link));
    }

    /** It reads files. The client connects with its first call. */
    StoreClient open(Source source) {
        RegionLink link = source.link;
        try {
            StoreClientBuilder client =
                    StoreClient.builder().endpoints(link.getEndpointsList()).timeout(TIMEOUT);
            if (!link.getCredential().isEmpty()) {
                Path directory = directory(link);
                client.authorities(directory.resolve("ca.pem"));
                if (source.certificate) {
                    client.certificate(directory.resolve("cert.pem"), directory.resolve("key.pem"));
                }
                if (source.token) {
                    client.tokenFile(directory.resolve("token"));
                }
            }
            return (link.getServerName().isEmpty() ? client : client.serverName(link.getServerName())).build();
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw RegionContext.failed("link to " + link.getRegion() + ": " + e.getMessage());
        }
    }

    /** The directory of a link's credential. Fails unless this member has it. */
    Path directory(RegionLink link) {
        if (!NAME.matcher(link.getCredential()).matches()) {
            throw Requests.invalid(
                    "credential: not a name (expected: the name of a directory in cluster.link-credentials)");
        }
        Path directory = credentials
                .orElseThrow(() -> RegionContext.failed("the link to " + link.getRegion()
                        + " needs a credential, but cluster.link-credentials is not set"))
                .resolve(link.getCredential());
        if (!Files.isReadable(directory.resolve("ca.pem"))) {
            throw RegionContext.failed(
                    "the link to " + link.getRegion() + " cannot read " + directory.resolve("ca.pem"));
        }
        if (!has(link, "token") && !has(link, "cert.pem")) {
            throw RegionContext.failed(
                    "the link to " + link.getRegion() + " can read neither token nor cert.pem in " + directory);
        }
        return directory;
    }

    /** Asks a source about itself and about a selection. It blocks. */
    static RegionDescribeResponse describe(
            StoreClient source, String region, String namespace, RegionSelection selection) {
        RegionDescribeRequest request = RegionDescribeRequest.newBuilder()
                .setNamespace(namespace)
                .setSelection(selection)
                .build();
        try {
            return source.calls()
                    .repeatable(RegionsGrpc.getDescribeMethod(), request, RegionDescribeResponse::getHeader)
                    .join();
        } catch (CompletionException e) {
            // The source's own code would tell the operator that this cluster has refused them, or is down.
            throw RegionContext.failed(explain(region, GrpcErrors.fromGrpc(e)));
        }
    }

    /** The text for an error of a source. */
    static String explain(String region, StoreException error) {
        // gRPC appends Netty's handlers to a failed handshake.
        String cause = String.valueOf(error.getMessage()).replaceAll("\\s*Channel Pipeline: \\[.*]", "");
        return switch (error.code()) {
            case LINK_FAILED -> cause;
            case UNAUTHENTICATED -> "region " + region + " refuses the link's credential: " + cause;
            case PERMISSION_DENIED ->
                "region " + region + " refuses the link, or its role does not cover the import: " + cause;
            default -> "region " + region + " cannot be read: " + cause;
        };
    }
}
