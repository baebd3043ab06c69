package dev.store.server.mesh.xds.bootstrap;

import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsTelemetry;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.xds.resource.NodeInfo;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Generates the bootstrap file for Envoy. */
final class EnvoyBootstrap {

    /** The cluster of the members, under a name that no service can have. */
    private static final String CONTROL_PLANE = "store+members";

    /** With Envoy's default limit of 100, an ordinary expression such as one for a hash makes it reject all routes. */
    private static final int REGEX_PROGRAM_SIZE = 1_000_000;

    private final XdsBootstrapRequest request;
    private final List<Endpoint> members;

    EnvoyBootstrap(XdsBootstrapRequest request, List<Endpoint> members) {
        this.request = request;
        this.members = members;
    }

    /**
     * Builds the file.
     *
     * @param node the node identity, which is the same for all types of client
     */
    ObjectNode file(ObjectNode node) {
        ObjectNode file = node.objectNode();
        Endpoint listen = XdsBootstrapFile.listen(request.getListen());
        ObjectNode metadata = node.withObject("/metadata").put("listen", listen.toString());
        if (request.getServicesCount() > 0) {
            request.getServicesList().forEach(metadata.putArray("services")::add);
        }
        SidecarPorts.write(request, metadata);
        if (!request.getGateway().isEmpty()) {
            metadata.put(NodeInfo.GATEWAY, request.getGateway()).remove("listen");
            OverloadManager.add(file);
        }
        file.set("node", node);
        ObjectNode dynamic = file.putObject("dynamic_resources");
        ObjectNode stream =
                dynamic.putObject("ads_config").put("api_type", "DELTA_GRPC").put("transport_api_version", "V3");
        stream.putArray("grpc_services")
                .addObject()
                .putObject("envoy_grpc")
                .put("cluster_name", CONTROL_PLANE)
                .put("authority", "store")
                // With the default backoff, Envoy would reconnect up to 30 s after the members are back.
                .putObject("retry_policy")
                .putObject("retry_back_off")
                .put("base_interval", "0.25s")
                .put("max_interval", "3s");
        // Envoy lists all its extensions in the node, which takes tens of kilobytes.
        stream.put("set_node_on_first_message_only", true);
        for (String kind : List.of("cds_config", "lds_config")) {
            dynamic.putObject(kind).put("resource_api_version", "V3").putObject("ads");
        }
        controlPlane(file);
        telemetry(file, metadata);
        file.putObject("layered_runtime")
                .putArray("layers")
                .addObject()
                .put("name", "store")
                .putObject("static_layer")
                .put("re2.max_program_size.error_level", REGEX_PROGRAM_SIZE);
        return file;
    }

    private void controlPlane(ObjectNode file) {
        StaticCluster cluster = new StaticCluster(file, CONTROL_PLANE).at(members);
        cluster.useHttp2()
                .putObject("connection_keepalive")
                .put("interval", "30s")
                .put("timeout", "5s");
        if (request.getCaFile().isEmpty()) {
            return;
        }
        List<String> names = request.getServerName().isEmpty()
                ? members.stream().map(Endpoint::host).distinct().toList()
                : List.of(request.getServerName());
        ObjectNode tls = cluster.useTls(request.getCaFile(), names);
        if (!request.getCertFile().isEmpty()) {
            ObjectNode certificate = tls.withObject("/common_tls_context")
                    .putArray("tls_certificates")
                    .addObject();
            certificate.putObject("certificate_chain").put("filename", request.getCertFile());
            certificate
                    .putObject("private_key")
                    .put("filename", XdsBootstrapFile.orElse(request.getKeyFile(), request.getCertFile()));
        }
    }

    private void telemetry(ObjectNode file, ObjectNode metadata) {
        XdsTelemetry given = request.getTelemetry();
        TelemetryOptions options = TelemetryOptions.of(given);
        options.write(metadata);
        if (options.metrics() != null) {
            MetricsListener.add(file, options.metrics(), given.getAdminSocket());
        }
        Endpoint collector = options.collector();
        if (collector == null) {
            return;
        }
        StaticCluster cluster = new StaticCluster(file, TelemetryOptions.COLLECTOR_CLUSTER).at(List.of(collector));
        cluster.useHttp2();
        if (TelemetryOptions.usesTls(given)) {
            String ca = given.getOtlpCaFile().isEmpty() ? XdsBootstrapFile.SYSTEM : given.getOtlpCaFile();
            cluster.useTls(ca, List.of(collector.host()));
        }
    }
}
