package dev.store.server.mesh.xds.bootstrap;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.v3.Node;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * The ports of a sidecar besides its outbound HTTP listener: the inbound listeners in front of the local application, and the local
 * ports that lead to TCP services. They belong to the machine and not to a policy, so the bootstrap file holds them, and the proxy
 * sends them in its node metadata. Both are validated here.
 *
 * @param serves the service of the application; empty if there are no inbound listeners
 */
public record SidecarPorts(String serves, List<Inbound> inbound, List<Tcp> tcp) {
    private static final int FIRST_INBOUND_PORT = 15_006;
    private static final String LOOPBACK = "127.0.0.1";
    private static final int TEXT_CHARACTERS = 1_024;

    /** How the sidecar calls the application. */
    public enum Protocol {
        HTTP,
        HTTP2,
        TCP
    }

    /** A listener that accepts the calls for one port of the application. */
    public record Inbound(Endpoint listen, Protocol protocol, Endpoint app) {}

    /** A local port that leads to a service. */
    public record Tcp(Endpoint listen, ResourceName service) {}

    /** Reads the ports from the metadata that a proxy has sent. */
    public static SidecarPorts of(Node node, String namespace) {
        return of(
                XdsBootstrapRequest.newBuilder()
                        .setListen(NodeInfo.metadataString(node, "listen"))
                        .setServes(NodeInfo.metadataString(node, "serves"))
                        .addAllApps(NodeInfo.metadataStrings(node, "apps"))
                        .addAllInbound(NodeInfo.metadataStrings(node, "inbound"))
                        .addAllTcp(NodeInfo.metadataStrings(node, "tcp"))
                        .build(),
                namespace);
    }

    static SidecarPorts of(XdsBootstrapRequest request, String namespace) {
        checkCounts(request, namespace);
        PortOwners owners = new PortOwners();
        owners.claim("listen", XdsBootstrapFile.listen(request.getListen()));
        List<Inbound> inbound = new ArrayList<>();
        for (int i = 0; i < request.getAppsCount(); i++) {
            String text =
                    i < request.getInboundCount() ? request.getInbound(i) : Integer.toString(FIRST_INBOUND_PORT + i);
            Inbound next = inbound(
                    "apps[" + i + "]", request.getApps(i), listenAddress("inbound[" + i + "]", text, "0.0.0.0"));
            owners.claim("apps[" + i + "]", next.app);
            owners.claim("inbound[" + i + "]", next.listen);
            inbound.add(next);
        }
        List<Tcp> tcp = new ArrayList<>();
        for (int i = 0; i < request.getTcpCount(); i++) {
            tcp.add(tcp("tcp[" + i + "]", request.getTcp(i), namespace));
            owners.claim("tcp[" + i + "]", tcp.get(i).listen);
        }
        Endpoint metrics = TelemetryOptions.of(request.getTelemetry()).metrics();
        if (metrics != null && request.getGateway().isEmpty()) {
            owners.claim("metrics", metrics);
        }
        return new SidecarPorts(request.getServes(), inbound, tcp);
    }

    /** Whether a request has options that only sidecars have. */
    public static boolean areRequested(XdsBootstrapRequest request) {
        return request.getAppsCount() + request.getInboundCount() + request.getTcpCount() > 0;
    }

    /** Adds the ports of a valid request to the node metadata. */
    static void write(XdsBootstrapRequest request, ObjectNode metadata) {
        if (!request.getServes().isEmpty()) {
            metadata.put("serves", request.getServes());
            request.getAppsList().forEach(metadata.putArray("apps")::add);
            request.getInboundList().forEach(metadata.putArray("inbound")::add);
        }
        if (request.getTcpCount() > 0) {
            request.getTcpList().forEach(metadata.putArray("tcp")::add);
        }
    }

    public boolean isEmpty() {
        return inbound.isEmpty() && tcp.isEmpty();
    }

    private static void checkCounts(XdsBootstrapRequest request, String namespace) {
        String serves = request.getServes();
        if (!serves.isEmpty() && request.getAppsCount() == 0) {
            throw XdsBootstrapFile.invalid(
                    "serves", "for Envoy, without apps", "the application's address too, such as --app 8080");
        }
        ResourceName served = ResourceName.parse(serves, namespace);
        if (request.getAppsCount() > 0 && (served == null || !served.service().equals(serves))) {
            throw invalid("serves", serves, "the name of the application's service, without a namespace");
        }
        if (request.getAppsCount() > Limits.XDS_INBOUND_PORTS) {
            throw XdsBootstrapFile.invalid("apps", request.getAppsCount() + "", "at most " + Limits.XDS_INBOUND_PORTS);
        }
        if (request.getInboundCount() > request.getAppsCount()) {
            throw XdsBootstrapFile.invalid(
                    "inbound", request.getInboundCount() + " addresses", "at most one for each --app");
        }
        if (request.getTcpCount() > Limits.XDS_TCP_PORTS) {
            throw XdsBootstrapFile.invalid("tcp", request.getTcpCount() + "", "at most " + Limits.XDS_TCP_PORTS);
        }
    }

    private static Inbound inbound(String field, String app, Endpoint listen) {
        String[] parts = app.split("://", 2);
        Protocol protocol = switch (parts.length == 1 ? "http" : parts[0]) {
            case "http" -> Protocol.HTTP;
            case "http2", "grpc" -> Protocol.HTTP2;
            case "tcp" -> Protocol.TCP;
            default -> throw invalid(field, app, "the protocol http, http2, grpc or tcp");
        };
        Endpoint address = address(field, parts[parts.length - 1], LOOPBACK);
        if (address.isWildcard() || !HostAddress.isUsable(address.host())) {
            throw invalid(
                    field, app, "an address at which the sidecar reaches the application, such as 127.0.0.1:8080");
        }
        return new Inbound(listen, protocol, address);
    }

    private static Tcp tcp(String field, String text, String namespace) {
        String[] parts = text.split("=", -1);
        ResourceName service = parts.length == 2 ? ResourceName.parse(parts[1], namespace) : null;
        if (service == null || !service.isPlain()) {
            throw invalid(field, text, "[IP:]PORT=SERVICE, such as 16379=redis");
        }
        return new Tcp(listenAddress(field, parts[0], LOOPBACK), service);
    }

    static Endpoint listenAddress(String field, String text, String defaultHost) {
        Endpoint address = address(field, text, defaultHost);
        if (HostAddress.canonicalIp(address.host()) == null) {
            throw invalid(field, text, "a port, or an IP address with a port");
        }
        return address;
    }

    private static Endpoint address(String field, String text, String defaultHost) {
        Endpoint address;
        try {
            address = Endpoint.parse(text.indexOf(':') < 0 ? defaultHost + ":" + text : text);
        } catch (IllegalArgumentException e) {
            throw invalid(field, text, String.valueOf(e.getMessage()));
        }
        if (address.port() == 0 || text.length() > TEXT_CHARACTERS) {
            throw invalid(field, text, "[HOST:]PORT with a port from 1 to 65535");
        }
        String ip = HostAddress.canonicalIp(address.host());
        return ip == null ? address : new Endpoint(ip, address.port());
    }

    private static StoreException invalid(String field, String text, String expected) {
        return XdsBootstrapFile.invalid(field, PrintableText.of(text), expected);
    }
}
