package dev.store.server.compat.xds.bootstrap;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.server.compat.xds.resource.HostAddresses;
import dev.store.server.compat.xds.resource.NodeInfo;
import dev.store.server.compat.xds.resource.TransportSocketBuilder;
import dev.store.server.compat.xds.v3.HttpProtocolOptions;
import dev.store.server.compat.xds.v3.UpstreamTlsContext;
import dev.store.server.settings.Endpoint;
import java.util.List;

/** Generates the bootstrap file for Envoy. */
final class EnvoyBootstrap {
    private static final String TYPES = "type.googleapis.com/";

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
        controlPlane(file.putObject("static_resources").putArray("clusters").addObject());
        file.putObject("layered_runtime")
                .putArray("layers")
                .addObject()
                .put("name", "store")
                .putObject("static_layer")
                .put("re2.max_program_size.error_level", REGEX_PROGRAM_SIZE);
        return file;
    }

    private void controlPlane(ObjectNode cluster) {
        cluster.put("name", CONTROL_PLANE).put("type", "STRICT_DNS").put("connect_timeout", "1s");
        // By default, a name with both IPv4 and IPv6 addresses is dialed only over IPv6.
        cluster.put("dns_lookup_family", "V4_PREFERRED");
        ObjectNode assignment = cluster.putObject("load_assignment").put("cluster_name", CONTROL_PLANE);
        ArrayNode endpoints = assignment.putArray("endpoints").addObject().putArray("lb_endpoints");
        for (Endpoint member : members) {
            endpoints
                    .addObject()
                    .putObject("endpoint")
                    .putObject("address")
                    .putObject("socket_address")
                    .put("address", member.host())
                    .put("port_value", member.port());
        }
        String http = HttpProtocolOptions.getDescriptor().getFullName();
        cluster.putObject("typed_extension_protocol_options")
                .putObject(http)
                .put("@type", TYPES + http)
                .putObject("explicit_http_config")
                .putObject("http2_protocol_options")
                .putObject("connection_keepalive")
                .put("interval", "30s")
                .put("timeout", "5s");
        if (!request.getCaFile().isEmpty()) {
            encrypt(cluster.putObject("transport_socket"));
        }
    }

    private void encrypt(ObjectNode socket) {
        ObjectNode tls = socket.put("name", "envoy.transport_sockets.tls")
                .putObject("typed_config")
                .put("@type", TYPES + UpstreamTlsContext.getDescriptor().getFullName())
                .putObject("common_tls_context");
        String caFile = request.getCaFile().equals(XdsBootstrapFile.SYSTEM)
                ? TransportSocketBuilder.SYSTEM_CA_FILE
                : request.getCaFile();
        ObjectNode valid = tls.putObject("validation_context");
        valid.putObject("trusted_ca").put("filename", caFile);
        names(valid.putArray("match_typed_subject_alt_names"));
        if (!request.getCertFile().isEmpty()) {
            ObjectNode certificate = tls.putArray("tls_certificates").addObject();
            certificate.putObject("certificate_chain").put("filename", request.getCertFile());
            certificate
                    .putObject("private_key")
                    .put("filename", XdsBootstrapFile.orElse(request.getKeyFile(), request.getCertFile()));
        }
    }

    /** Without SAN matchers, Envoy would accept any certificate from the CAs as a member's. */
    private void names(ArrayNode matchers) {
        List<String> names = request.getServerName().isEmpty()
                ? members.stream().map(Endpoint::host).distinct().toList()
                : List.of(request.getServerName());
        for (String name : names) {
            matchers.addObject()
                    .put("san_type", HostAddresses.isLiteral(name) ? "IP_ADDRESS" : "DNS")
                    .putObject("matcher")
                    .put("exact", name);
        }
    }
}
