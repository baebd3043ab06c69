package dev.store.server.mesh.xds.bootstrap;

import com.google.protobuf.util.Durations;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.TransportSocketBuilder;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates the bootstrap file of an xDS client: the members' addresses, the credentials for connecting to them, and
 * the client's node identity.
 */
public final class XdsBootstrapFile {
    /** The default listen address of a proxy. */
    private static final String LISTEN = "127.0.0.1:15001";

    private static final int MAX_SERVICES = 1_000;
    private static final long REFRESH_MS = 60_000;
    private static final long SECOND_MS = 1_000;
    private static final long HOUR_MS = 3_600_000;

    /** Stands for the system's trusted CAs. Envoy needs their path. */
    static final String SYSTEM = "system";

    private static final ObjectMapper JSON = JsonMappers.DEFAULT;

    private final XdsBootstrapRequest request;
    private final String namespace;
    private final List<Endpoint> members = new ArrayList<>();

    /**
     * Validates the request.
     *
     * @param known the members with their advertised addresses
     */
    public XdsBootstrapFile(XdsBootstrapRequest request, String namespace, List<MemberAddress> known) {
        this.request = request;
        this.namespace = namespace;
        if (request.getNode().isEmpty() || request.getNode().length() > Limits.DISCOVERY_NAME_CHARACTERS) {
            throw invalid(
                    "node", "\"\"", "the client's node id, 1 to " + Limits.DISCOVERY_NAME_CHARACTERS + " characters");
        }
        if (request.getServicesCount() > MAX_SERVICES) {
            throw invalid("services", request.getServicesCount() + "", "at most " + MAX_SERVICES);
        }
        validateApplicationOptions();
        validateGateway();
        var _ = CanaryCandidate.ofTrafficCaller(
                ConfigInstance.newBuilder()
                        .setId(request.getNode())
                        .putAllLabels(request.getLabelsMap())
                        .build(),
                "");
        if (request.getEndpointsCount() == 0) {
            known.forEach(member -> members.add(endpoint("endpoints", member.clientEndpoint())));
            // gRPC stays with the first reachable member, so each application gets a different order.
            Collections.rotate(members, request.getNode().hashCode());
        }
        request.getEndpointsList().forEach(text -> members.add(endpoint("endpoints", text)));
    }

    /** Validates the options for TLS between applications and for serving. */
    private void validateApplicationOptions() {
        boolean files =
                !request.getAppCertFile().isEmpty() || !request.getAppCaFile().isEmpty();
        if (request.getType() == XdsClientType.XDS_CLIENT_TYPE_ENVOY) {
            if (files) {
                throw invalid(
                        "app_cert_file",
                        "for Envoy",
                        "for gRPC only; proxies get their certificates from the members, see tls.proxy-certificates");
            }
            var _ = SidecarPorts.of(request, namespace);
        } else if (SidecarPorts.areRequested(request)) {
            throw invalid("apps, inbound or tcp", "for gRPC", "for Envoy only");
        } else if (request.getTelemetry().getSerializedSize() > 0) {
            throw invalid("access logs, metrics or traces", "for gRPC", "for Envoy only");
        }
        if (request.getAppCertFile().isEmpty() != request.getAppCaFile().isEmpty()) {
            throw invalid(
                    request.getAppCertFile().isEmpty() ? "app_cert_file" : "app_ca_file",
                    "\"\"",
                    "both a certificate and the CA bundle for verifying peers");
        }
        long refresh = request.getRefreshMs();
        if (refresh != 0 && (refresh < SECOND_MS || refresh > HOUR_MS)) {
            throw invalid("refresh_ms", refresh + "", "1 s to 1 h");
        }
        if (!request.getServes().isEmpty()) {
            String listening = ResourceName.SERVER + namespace + "/" + request.getServes() + "/0.0.0.0:1";
            if (ResourceName.parse(listening, namespace) == null) {
                throw invalid("serves", "\"" + request.getServes() + "\"", "the name of a service");
            }
        }
    }

    private void validateGateway() {
        String gateway = request.getGateway();
        if (gateway.length() > Limits.DISCOVERY_NAME_CHARACTERS || gateway.contains("/")) {
            throw invalid("gateway", PrintableText.of(gateway), "the name of a gateway");
        }
        boolean isSidecar = SidecarPorts.areRequested(request)
                || !request.getListen().isEmpty()
                || request.getServicesCount() > 0
                || !request.getServes().isEmpty();
        if (!gateway.isEmpty() && (isSidecar || request.getType() != XdsClientType.XDS_CLIENT_TYPE_ENVOY)) {
            throw invalid(
                    "gateway",
                    PrintableText.of(gateway),
                    "only for Envoy, and without the options of a sidecar; the gateway defines its listeners and services");
        }
    }

    /** Parses the listen address of a proxy. Empty means the default. */
    public static Endpoint listen(String text) {
        Endpoint listen = endpoint("listen", text.isEmpty() ? LISTEN : text);
        String address = HostAddress.canonicalIp(listen.host());
        if (address == null) {
            throw invalid("listen", "\"" + text + "\"", "an IP address with a port, such as " + LISTEN);
        }
        return new Endpoint(address, listen.port());
    }

    private static Endpoint endpoint(String field, String text) {
        try {
            return Endpoint.parse(text);
        } catch (IllegalArgumentException e) {
            throw invalid(field, "\"" + text + "\"", String.valueOf(e.getMessage()));
        }
    }

    public String text() {
        ObjectNode file = switch (request.getType()) {
            case XDS_CLIENT_TYPE_GRPC -> grpc();
            case XDS_CLIENT_TYPE_ENVOY -> new EnvoyBootstrap(request, members).file(node().put("cluster", namespace));
            case XDS_CLIENT_TYPE_UNSPECIFIED, UNRECOGNIZED ->
                throw invalid("type", request.getTypeValue() + "", "grpc or envoy");
        };
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(file) + "\n";
    }

    private ObjectNode node() {
        ObjectNode node = JSON.createObjectNode().put("id", request.getNode());
        // Written even if empty, because the Node.js client rejects a file without it.
        node.putObject("locality").put("region", request.getRegion()).put("zone", request.getZone());
        ObjectNode metadata = node.putObject("metadata").put("namespace", namespace);
        if (request.getLabelsCount() > 0) {
            ObjectNode labels = metadata.putObject(NodeInfo.LABELS);
            request.getLabelsMap().forEach(labels::put);
        }
        return node;
    }

    private ObjectNode grpc() {
        ObjectNode file = JSON.createObjectNode();
        ArrayNode servers = file.putArray("xds_servers");
        for (String uri : serverUris()) {
            ObjectNode server = servers.addObject().put("server_uri", uri);
            credentials(server.putArray("channel_creds").addObject());
            server.putArray("server_features").add("xds_v3");
        }
        ObjectNode node = node();
        file.set("node", node);
        if (!request.getAppCertFile().isEmpty()) {
            node.withObject("/metadata").put(NodeInfo.CERTIFIED, true);
            certificates(file.putObject("certificate_providers").putObject(TransportSocketBuilder.FILES));
        }
        if (!request.getServes().isEmpty()) {
            file.put(
                    "server_listener_resource_name_template",
                    ResourceName.SERVER + namespace + "/" + request.getServes() + "/%s");
        }
        return file;
    }

    /**
     * The server URIs of a gRPC bootstrap file.
     *
     * <p>gRPC moves to the next server of the file only while it lacks a resource (gRFC A71), so a running client would
     * keep waiting for a member that is down. It does fail over among the addresses of one server, so the first entry
     * lists all members as one {@code ipv4:} target. Go and Java do not know that scheme, and fall back to the separate
     * entries. With TLS this entry is left out, because clients would expect the whole target as the name in the
     * certificate.
     */
    private List<String> serverUris() {
        List<String> uris = members.stream().map(Endpoint::toString).collect(Collectors.toCollection(ArrayList::new));
        if (uris.size() > 1
                && !request.getSeparateMembers()
                && request.getCaFile().isEmpty()
                && members.stream().allMatch(member -> NetUtil.isValidIpV4Address(member.host()))) {
            uris.add(0, "ipv4:" + String.join(",", uris));
        }
        return uris;
    }

    private void certificates(ObjectNode provider) {
        long refresh = request.getRefreshMs() == 0 ? REFRESH_MS : request.getRefreshMs();
        provider.put("plugin_name", "file_watcher")
                .putObject("config")
                .put("certificate_file", request.getAppCertFile())
                .put("private_key_file", orElse(request.getAppKeyFile(), request.getAppCertFile()))
                .put("ca_certificate_file", request.getAppCaFile())
                .put("refresh_interval", Durations.toString(Durations.fromMillis(refresh)));
    }

    /** The key file, which defaults to the certificate file. */
    static String orElse(String key, String certificate) {
        return key.isEmpty() ? certificate : key;
    }

    private void credentials(ObjectNode credentials) {
        if (request.getCaFile().isEmpty()) {
            credentials.put("type", "insecure");
            return;
        }
        ObjectNode files = credentials.put("type", "tls").putObject("config");
        if (!request.getCaFile().equals(SYSTEM)) {
            files.put("ca_certificate_file", request.getCaFile());
        }
        if (!request.getCertFile().isEmpty()) {
            files.put("certificate_file", request.getCertFile())
                    .put("private_key_file", orElse(request.getKeyFile(), request.getCertFile()));
        }
    }

    static StoreException invalid(String field, String found, String expected) {
        return new StoreException(ErrorCode.INVALID_ARGUMENT, field + ": " + found + " (expected: " + expected + ")");
    }
}
