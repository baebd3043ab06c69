package dev.store.server.mesh.xds.bootstrap;

import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.xds.resource.HostAddresses;
import dev.store.server.mesh.xds.resource.TransportSocketBuilder;
import dev.store.server.mesh.xds.v3.HttpProtocolOptions;
import dev.store.server.mesh.xds.v3.UpstreamTlsContext;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Adds a cluster to the static resources of Envoy's bootstrap file. */
final class StaticCluster {
    static final String TYPES = "type.googleapis.com/";

    private final ObjectNode cluster;
    private final ArrayNode endpoints;

    StaticCluster(ObjectNode file, String name) {
        cluster = file.withArray("/static_resources/clusters")
                .addObject()
                .put("name", name)
                .put("connect_timeout", "1s");
        endpoints = cluster.putObject("load_assignment")
                .put("cluster_name", name)
                .putArray("endpoints")
                .addObject()
                .putArray("lb_endpoints");
    }

    StaticCluster at(List<Endpoint> addresses) {
        // By default, a name with both IPv4 and IPv6 addresses is dialed only over IPv6.
        cluster.put("type", "STRICT_DNS").put("dns_lookup_family", "V4_PREFERRED");
        addresses.forEach(address -> endpoints
                .addObject()
                .withObject("/endpoint/address/socket_address")
                .put("address", address.host())
                .put("port_value", address.port()));
        return this;
    }

    void atUnixSocket(String path) {
        endpoints.addObject().withObject("/endpoint/address/pipe").put("path", path);
    }

    /** Turns HTTP/2 on, and returns its options. */
    ObjectNode useHttp2() {
        String http = HttpProtocolOptions.getDescriptor().getFullName();
        return cluster.putObject("typed_extension_protocol_options")
                .putObject(http)
                .put("@type", TYPES + http)
                .withObject("/explicit_http_config/http2_protocol_options");
    }

    /**
     * Turns TLS on, and returns the {@code UpstreamTlsContext}.
     *
     * @param names the server's certificate must have one of them; otherwise Envoy would accept any certificate from the CAs
     */
    ObjectNode useTls(String caFile, List<String> names) {
        ObjectNode tls = cluster.putObject("transport_socket")
                .put("name", "envoy.transport_sockets.tls")
                .putObject("typed_config")
                .put("@type", TYPES + UpstreamTlsContext.getDescriptor().getFullName());
        tls.withObject("/common_tls_context/tls_params").put("tls_maximum_protocol_version", "TLSv1_3");
        if (names.stream().noneMatch(HostAddresses::isLiteral)) {
            if (names.size() == 1) {
                tls.put("sni", names.get(0));
            } else {
                tls.put("auto_host_sni", true).put("max_session_keys", 0);
            }
        }
        ObjectNode valid = tls.withObject("/common_tls_context/validation_context");
        valid.putObject("trusted_ca")
                .put(
                        "filename",
                        caFile.equals(XdsBootstrapFile.SYSTEM) ? TransportSocketBuilder.SYSTEM_CA_FILE : caFile);
        ArrayNode matchers = valid.putArray("match_typed_subject_alt_names");
        for (String name : names) {
            matchers.addObject()
                    .put("san_type", HostAddresses.isLiteral(name) ? "IP_ADDRESS" : "DNS")
                    .putObject("matcher")
                    .put("exact", name);
        }
        return tls;
    }
}
