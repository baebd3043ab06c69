package dev.store.cli.xds;

import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import dev.store.api.v1.XdsGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.ConnectionConfig;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.NamedValues;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store xds bootstrap} command: print the xDS bootstrap file for a gRPC application or for Envoy. */
@Command(
        name = "bootstrap",
        header = "Print the xDS bootstrap file for a gRPC application or for Envoy.",
        description = {
            "For gRPC, set GRPC_XDS_BOOTSTRAP to the file's path. For Envoy, pass the file with -c.",
            "The file uses the TLS settings of this command: --ca, --cert and --key, or those of the context."
        })
final class XdsBootstrap extends CallCommand {
    private static final String SERVER = "\"server_uri\"";

    /** The supported xDS client types. The constant names are the command-line values. */
    enum Client {
        grpc(XdsClientType.XDS_CLIENT_TYPE_GRPC),
        envoy(XdsClientType.XDS_CLIENT_TYPE_ENVOY);

        private final XdsClientType type;

        Client(XdsClientType type) {
            this.type = type;
        }
    }

    @Option(
            names = "--for",
            required = true,
            paramLabel = "CLIENT",
            order = 1,
            description = "Client type: ${COMPLETION-CANDIDATES}.")
    Client client = Client.grpc;

    @Option(
            names = "--node",
            paramLabel = "ID",
            order = 2,
            description = "The client's xDS node id, which `store xds clients` shows. Default: $HOSTNAME, else app.")
    String node = "";

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            order = 3,
            description = "Zone of the client. Instances in this zone are preferred.")
    String zone = "";

    @Option(names = "--region", paramLabel = "REGION", order = 4, description = "Region of the client.")
    String region = "";

    @Option(
            names = "--member",
            paramLabel = "HOST:PORT",
            order = 5,
            description = "Address at which the client reaches a member; may be repeated. Default: the advertised"
                    + " addresses of all members.")
    List<String> members = List.of();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            order = 6,
            description = "For Envoy: the address on which it listens for applications. Default: 127.0.0.1:15001.")
    String listen = "";

    @Option(
            names = "--service",
            paramLabel = "NAME",
            order = 7,
            description =
                    "For Envoy: a service to route to; may be repeated. Default: all services of the namespace. With --app and"
                            + " without --serves, the first one is the application's own service instead.")
    List<String> services = List.of();

    @Option(
            names = "--app",
            paramLabel = "[PROTOCOL://][HOST:]PORT",
            order = 7,
            description =
                    "For Envoy: the address of the local application, which gets an inbound listener; may be repeated."
                            + " Protocols: http (default), http2, grpc, tcp. Default host: 127.0.0.1.")
    List<String> apps = List.of();

    @Option(
            names = "--inbound",
            paramLabel = "[IP:]PORT",
            order = 7,
            description =
                    "For Envoy: the address of the inbound listener, once for each --app. Register this port for the instance."
                            + " Default: 0.0.0.0:15006.")
    List<String> inbound = List.of();

    @Option(
            names = "--tcp",
            paramLabel = "[IP:]PORT=SERVICE",
            order = 7,
            description =
                    "For Envoy: a local port that leads to a TCP service, such as 16379=redis; may be repeated. Default IP: 127.0.0.1.")
    List<String> tcp = List.of();

    @Option(
            names = "--app-cert",
            paramLabel = "FILE",
            order = 8,
            description = "For gRPC: the certificate that the application presents to other applications.")
    String certificate = "";

    @Option(
            names = "--app-key",
            paramLabel = "FILE",
            order = 9,
            description = "Private key of --app-cert. Default: the certificate file.")
    String key = "";

    @Option(
            names = "--app-ca",
            paramLabel = "FILE",
            order = 10,
            description = "The CAs that sign the certificates of other applications.")
    String appCaFile = "";

    @Option(
            names = "--app-refresh",
            paramLabel = "TIME",
            order = 11,
            description = "How often the application checks these files for changes, 1s to 1h. Default: 1m.")
    String refresh = "1m";

    @Option(
            names = "--serves",
            paramLabel = "SERVICE",
            order = 12,
            description =
                    "The application's service, whose tls and authorization apply to the gRPC server, or to Envoy's inbound listener.")
    String serves = "";

    @Option(
            names = "--label",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 13,
            description = "Label that canary releases of policies can select; may be repeated.")
    Map<String, String> labels = new LinkedHashMap<>();

    @Option(
            names = "--separate-members",
            order = 14,
            description =
                    "For gRPC: omit the entry that lists all members as one ipv4: target, for old Go and Java clients.")
    boolean separateMembers;

    @Option(
            names = "--gateway",
            paramLabel = "NAME",
            order = 20,
            description = "For Envoy: run this gateway (see `store gateway`) instead of a sidecar.")
    String gateway = "";

    @Mixin
    final TelemetryFlags telemetry = new TelemetryFlags();

    XdsBootstrap(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient grpcClient) throws IOException {
        Map<String, String> security = cluster.config(context.environment()).variables();
        boolean firstIsServed = !apps.isEmpty() && serves.isEmpty() && !services.isEmpty();
        XdsBootstrapRequest request = telemetry
                .newRequest()
                .setType(client.type)
                .setNode(node.isEmpty() ? context.environment().getOrDefault("HOSTNAME", "app") : node)
                .setNamespace(namespace())
                .setZone(zone)
                .setRegion(region)
                .addAllEndpoints(members)
                .setCaFile(ConnectionConfig.absolute(security.getOrDefault("STORE_CA", "")))
                .setCertFile(ConnectionConfig.absolute(security.getOrDefault("STORE_CERT", "")))
                .setKeyFile(ConnectionConfig.absolute(security.getOrDefault("STORE_KEY", "")))
                .setListen(listen)
                .addAllServices(firstIsServed ? services.subList(1, services.size()) : services)
                .addAllApps(apps)
                .addAllInbound(inbound)
                .addAllTcp(tcp)
                .setGateway(gateway)
                .setAppCertFile(ConnectionConfig.absolute(certificate))
                .setAppKeyFile(ConnectionConfig.absolute(key))
                .setAppCaFile(ConnectionConfig.absolute(appCaFile))
                .setRefreshMs(Durations.parseMillis("--app-refresh", refresh))
                .setServes(firstIsServed ? services.get(0) : serves)
                .putAllLabels(labels)
                .setSeparateMembers(separateMembers)
                .setServerName(security.getOrDefault("STORE_SERVER_NAME", ""))
                .build();
        String file = grpcClient.unary(XdsGrpc.getBootstrapMethod(), request).getText();

        context.print(file);
        printNotes(request, file, security);
        return ExitCode.OK;
    }

    private void printNotes(XdsBootstrapRequest request, String file, Map<String, String> security) {
        if (client == Client.envoy && services.size() == 1 && apps.isEmpty()) {
            context.err()
                    .println("note: this proxy only calls " + services.get(0)
                            + ". To make it that service's sidecar, with an inbound listener, add --app PORT.");
        }
        if (request.getAppsCount() > 0 && request.getCertFile().isEmpty()) {
            context.err()
                    .println(
                            "note: without --cert, the sidecar gets no certificate from Store, and cannot use mutual TLS.");
        }
        if (file.indexOf(SERVER) != file.lastIndexOf(SERVER)) {
            context.err()
                    .println("note: with this file, "
                            + (file.contains("\"ipv4:") ? "Go and Java applications" : "applications")
                            + " get no updates while the member that they connected to is down. To let them fail over, pass one DNS name"
                            + " or load balancer for all members: --member NAME:PORT.");
        }
        if (request.getCertFile().isEmpty()
                && !security.getOrDefault("STORE_TOKEN", "").isEmpty()) {
            context.err()
                    .println("note: the file holds no token, so its client is anonymous. Issue a certificate with"
                            + " `store cert client USER`, and pass it with --cert and --key.");
        }
    }
}
