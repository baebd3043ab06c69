package dev.store.cli.traffic;

import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.GatewayExplainRequest;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.NamedValues;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the request of an explain command. */
final class ExplainOptions {
    @Option(names = "--method", paramLabel = "METHOD", order = 1, description = "HTTP method. Default: GET.")
    String method = "";

    @Option(
            names = "--header",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 2,
            description = "Request header; may be repeated.")
    Map<String, String> headers = new LinkedHashMap<>();

    @Option(
            names = "--host",
            paramLabel = "HOST",
            order = 3,
            description = "Host of the request. Default: the service name, or the first host of a gateway.")
    String host = "";

    @Option(names = "--zone", paramLabel = "ZONE", order = 4, description = "Zone of the caller.")
    String zone = "";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            order = 5,
            description = "Evaluate the unpublished version in this file; - for standard input.")
    @Nullable
    String file;

    @Option(
            names = "--instance",
            paramLabel = "ID",
            order = 6,
            description = "Instance id of the caller, for canary releases.")
    String instance = "";

    @Option(
            names = "--label",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 7,
            description = "Label of the caller, for canary releases; may be repeated.")
    Map<String, String> labels = new LinkedHashMap<>();

    @Option(
            names = "--address",
            paramLabel = "IP",
            order = 8,
            description = "IP address of the caller, for canary releases.")
    String address = "";

    @Option(
            names = "--from",
            paramLabel = "NAME",
            order = 9,
            description =
                    "Name in the certificate of the calling service or gateway, for authorization. Default: no certificate, or the gateway's identity.")
    String from = "";

    ConfigInstance caller() {
        return ConfigInstance.newBuilder()
                .setId(instance)
                .putAllLabels(labels)
                .setAddress(address)
                .build();
    }

    GatewayExplainRequest.Builder forGateway(CallCommand command, String gateway, String path) throws IOException {
        if (path.isEmpty()) {
            throw new IllegalArgumentException("PATH: missing (expected: a path such as /pay)");
        }
        return GatewayExplainRequest.newBuilder()
                .setNamespace(command.namespace())
                .setGateway(gateway)
                .setPath(path)
                .setMethod(method)
                .setHost(host)
                .setZone(zone)
                .setFrom(from)
                .setCaller(caller())
                .putAllHeaders(headers)
                .setContent(
                        file == null
                                ? ""
                                : PolicyFile.of(PolicyKind.GATEWAY, command.context, file, gateway)
                                        .text());
    }
}
