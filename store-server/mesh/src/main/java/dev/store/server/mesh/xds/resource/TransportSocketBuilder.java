package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.Port;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTargetTls;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.mesh.policy.CallerRules;
import dev.store.server.mesh.policy.PortProtocols;
import dev.store.server.mesh.policy.TargetTls;
import dev.store.server.mesh.xds.v3.CertificateProviderPluginInstance;
import dev.store.server.mesh.xds.v3.CertificateValidationContext;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.CommonTlsContext;
import dev.store.server.mesh.xds.v3.ConfigSource;
import dev.store.server.mesh.xds.v3.DownstreamTlsContext;
import dev.store.server.mesh.xds.v3.SdsSecretConfig;
import dev.store.server.mesh.xds.v3.StringMatcher;
import dev.store.server.mesh.xds.v3.SubjectAltNameMatcher;
import dev.store.server.mesh.xds.v3.TlsParameters;
import dev.store.server.mesh.xds.v3.TransportSocket;
import dev.store.server.mesh.xds.v3.UpstreamTlsContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the transport sockets for TLS between applications. gRPC applications read their certificates from the files
 * that their bootstrap file names; proxies request theirs through SDS.
 */
public final class TransportSocketBuilder {
    /** The name of the certificate provider in a gRPC bootstrap file. */
    public static final String FILES = "default";

    /** The CA bundle of Debian, Ubuntu, Alpine and Envoy's images. */
    public static final String SYSTEM_CA_FILE = "/etc/ssl/certs/ca-certificates.crt";

    private static final String SOCKET = "envoy.transport_sockets.tls";

    private static final Struct TLS_ONLY = Struct.newBuilder()
            .putFields("tls", Value.newBuilder().setBoolValue(true).build())
            .build();

    /** Marks an endpoint for {@link #forTlsOnlyPorts}. */
    static final dev.store.server.mesh.xds.v3.Metadata TLS_ONLY_ENDPOINT =
            dev.store.server.mesh.xds.v3.Metadata.newBuilder()
                    .putFilterMetadata("envoy.transport_socket_match", TLS_ONLY)
                    .build();

    private TransportSocketBuilder() {}

    /** Starts the TLS settings with which a proxy calls a server. By default, Envoy would offer at most TLS 1.2. */
    public static CommonTlsContext.Builder proxyAsClient() {
        return CommonTlsContext.newBuilder()
                .setTlsParams(
                        TlsParameters.newBuilder().setTlsMaximumProtocolVersion(TlsParameters.TlsProtocol.TLSv1_3));
    }

    /** Lets a proxy call the instances that have only a TLS port, with their registered host names as SNI. */
    static Cluster.TransportSocketMatch forTlsOnlyPorts(UpstreamTlsContext.Builder tls) {
        // A session must not be resumed under the name of another instance.
        tls.setAutoHostSni(true).setMaxSessionKeys(UInt32Value.of(0));
        return Cluster.TransportSocketMatch.newBuilder()
                .setName("tls")
                .setMatch(TLS_ONLY)
                .setTransportSocket(socket(tls.build()))
                .build();
    }

    /** TLS that trusts an instance as far as a plaintext one. */
    static UpstreamTlsContext.Builder unverified(boolean http2) {
        return UpstreamTlsContext.newBuilder()
                .setCommonTlsContext(proxyAsClient().addAllAlpnProtocols(http2 ? List.of("h2") : List.of()));
    }

    /** Whether a client calls the instances of a cluster with TLS. */
    static boolean clientUsesTls(ResourceName name, ServiceState serviceState, NodeInfo nodeInfo) {
        return switch (serviceState.policy().getTls().getMode()) {
            case ENCRYPTION_MUTUAL -> true;
            // Enforced rules deny every plaintext call.
            case ENCRYPTION_PERMISSIVE ->
                nodeInfo.certified()
                        && (CallerRules.isEnforced(serviceState.policy())
                                || allInstancesHaveTls(name, serviceState.service(), nodeInfo));
            case ENCRYPTION_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /** Whether all instances have a TLS port. A client cannot mix TLS and plaintext within a cluster. */
    private static boolean allInstancesHaveTls(
            ResourceName name, @Nullable ResolvedService service, NodeInfo nodeInfo) {
        return service != null
                && !service.instances().isEmpty()
                && service.instances().stream().allMatch(state -> {
                    Port port = PortSelector.of(state.getInstance(), name.port(), nodeInfo, true);
                    return port != null && PortProtocols.isEncrypted(port);
                });
    }

    /**
     * Whether a server requires client certificates: either its policy says so, or this port is registered as a TLS
     * port. In the second case, the server is ready before the first client calls it with TLS.
     *
     * @param port the port on which it listens
     */
    static boolean serverRequiresTls(int port, ServiceState serviceState, NodeInfo nodeInfo) {
        if (serviceState.policy().getTls().getMode() == Encryption.ENCRYPTION_MUTUAL) {
            return true;
        }
        ResolvedService service = serviceState.service();
        List<Port> registered = service == null
                ? List.of()
                : service.instances().stream()
                        .flatMap(state -> state.getInstance().getPortsList().stream())
                        .filter(each -> each.getNumber() == port)
                        .toList();
        return nodeInfo.certified()
                && !registered.isEmpty()
                && registered.stream().allMatch(PortProtocols::isEncrypted);
    }

    /** The names of which an instance's certificate must have at least one. */
    static List<String> names(ResourceName name, TrafficPolicy policy) {
        return policy.getTls().getNamesCount() == 0
                ? List.of(name.service())
                : policy.getTls().getNamesList();
    }

    static TransportSocket upstream(ResourceName name, TrafficPolicy policy, NodeInfo nodeInfo, boolean http2) {
        CertificateValidationContext.Builder valid = CertificateValidationContext.newBuilder();
        CommonTlsContext.Builder common = proxyAsClient();
        if (!nodeInfo.isProxy()) {
            // gRPC clients read only this field, which Envoy has deprecated, and not its replacement.
            names(name, policy).forEach(each -> valid.addMatchSubjectAltNames(exactly(each)));
            return socket(UpstreamTlsContext.newBuilder()
                    .setCommonTlsContext(files(valid))
                    .build());
        }
        for (String each : names(name, policy)) {
            valid.addMatchTypedSubjectAltNames(SubjectAltNameMatcher.newBuilder()
                    .setSanType(
                            each.contains("://")
                                    ? SubjectAltNameMatcher.SanType.URI
                                    : SubjectAltNameMatcher.SanType.DNS)
                    .setMatcher(exactly(each)));
        }
        common.addTlsCertificateSdsSecretConfigs(secret(ProxySecrets.CERTIFICATE, nodeInfo))
                .setCombinedValidationContext(CommonTlsContext.CombinedCertificateValidationContext.newBuilder()
                        .setDefaultValidationContext(valid)
                        .setValidationContextSdsSecretConfig(secret(ProxySecrets.CA_BUNDLE, nodeInfo)));
        if (http2) {
            common.addAlpnProtocols("h2");
        }
        return socket(
                UpstreamTlsContext.newBuilder().setCommonTlsContext(common).build());
    }

    /** Ordinary TLS: the proxy verifies the instance's certificate, and presents none. */
    static TransportSocket verified(TrafficTargetTls tls, NodeInfo nodeInfo, boolean http2) {
        return socket(verifying(tls, nodeInfo, http2).build());
    }

    static UpstreamTlsContext.Builder verifying(TrafficTargetTls tls, NodeInfo nodeInfo, boolean http2) {
        boolean address = HostAddresses.isLiteral(tls.getServerName());
        CertificateValidationContext.Builder valid = CertificateValidationContext.newBuilder()
                .addMatchTypedSubjectAltNames(SubjectAltNameMatcher.newBuilder()
                        .setSanType(
                                address ? SubjectAltNameMatcher.SanType.IP_ADDRESS : SubjectAltNameMatcher.SanType.DNS)
                        .setMatcher(exactly(tls.getServerName())));
        CommonTlsContext.Builder common = proxyAsClient();
        if (tls.getCa().equals(TargetTls.STORE)) {
            common.getCombinedValidationContextBuilder()
                    .setDefaultValidationContext(valid)
                    .setValidationContextSdsSecretConfig(secret(ProxySecrets.CA_BUNDLE, nodeInfo));
        } else {
            valid.getTrustedCaBuilder()
                    .setFilename(tls.getCa().equals(TargetTls.SYSTEM) ? SYSTEM_CA_FILE : tls.getCa());
            common.setValidationContext(valid);
        }
        if (http2) {
            common.addAlpnProtocols("h2");
        }
        return UpstreamTlsContext.newBuilder().setCommonTlsContext(common).setSni(address ? "" : tls.getServerName());
    }

    /**
     * The transport socket of a sidecar's inbound listener, which requires client certificates.
     *
     * @param http whether it offers HTTP/2 and HTTP/1.1 by ALPN
     */
    public static TransportSocket inbound(NodeInfo nodeInfo, boolean http) {
        return inbound(nodeInfo, http, CertificateValidationContext.getDefaultInstance());
    }

    /**
     * The inbound transport socket for a TCP application, whose handshake succeeds only for the callers that a policy allows. The RBAC
     * filter decides only when a caller sends data, which is too late if the application speaks first.
     */
    public static TransportSocket inboundTcp(NodeInfo nodeInfo, TrafficPolicy policy) {
        List<String> callers = CallerRules.tcpCallers(policy);
        if (!CallerRules.isEnforced(policy) || callers.contains(CallerRules.ANY)) {
            return inbound(nodeInfo, false);
        }
        CertificateValidationContext.Builder valid = CertificateValidationContext.newBuilder();
        if (callers.isEmpty()) {
            // Without a matcher, every certificate would pass. No IP address has this text.
            valid.addMatchTypedSubjectAltNamesBuilder()
                    .setSanType(SubjectAltNameMatcher.SanType.IP_ADDRESS)
                    .setMatcher(exactly("nobody"));
        }
        for (String caller : callers) {
            StringMatcher.Builder name = valid.addMatchTypedSubjectAltNamesBuilder()
                    .setSanType(
                            caller.contains("://")
                                    ? SubjectAltNameMatcher.SanType.URI
                                    : SubjectAltNameMatcher.SanType.DNS)
                    .getMatcherBuilder();
            if (caller.endsWith(CallerRules.ANY)) {
                name.setPrefix(CallerRules.withoutStar(caller));
            } else {
                // Unlike the RBAC filter, an exact matcher would accept a wildcard certificate and ignore case.
                name.getSafeRegexBuilder().setRegex(com.google.re2j.Pattern.quote(caller));
            }
        }
        return inbound(nodeInfo, false, valid.build());
    }

    private static TransportSocket inbound(NodeInfo nodeInfo, boolean http, CertificateValidationContext valid) {
        CommonTlsContext.Builder common = CommonTlsContext.newBuilder()
                .addTlsCertificateSdsSecretConfigs(secret(ProxySecrets.CERTIFICATE, nodeInfo));
        common.getCombinedValidationContextBuilder()
                .setDefaultValidationContext(valid)
                .setValidationContextSdsSecretConfig(secret(ProxySecrets.CA_BUNDLE, nodeInfo));
        return socket(DownstreamTlsContext.newBuilder()
                .setCommonTlsContext(common.addAllAlpnProtocols(http ? List.of("h2", "http/1.1") : List.of()))
                .setRequireClientCertificate(BoolValue.of(true))
                // A resumed session would outlive the expiry of its certificate, or the removal of its CA.
                .setDisableStatelessSessionResumption(true)
                .setDisableStatefulSessionResumption(true)
                .build());
    }

    /** The transport socket of a gRPC server that requires client certificates. */
    static TransportSocket downstream() {
        return socket(DownstreamTlsContext.newBuilder()
                .setCommonTlsContext(files(CertificateValidationContext.newBuilder()))
                .setRequireClientCertificate(BoolValue.of(true))
                .build());
    }

    private static CommonTlsContext.Builder files(CertificateValidationContext.Builder valid) {
        CertificateProviderPluginInstance files = CertificateProviderPluginInstance.newBuilder()
                .setInstanceName(FILES)
                .build();
        return CommonTlsContext.newBuilder()
                .setTlsCertificateProviderInstance(files)
                .setValidationContext(valid.setCaCertificateProviderInstance(files));
    }

    private static SdsSecretConfig secret(String name, NodeInfo nodeInfo) {
        ConfigSource.Builder source = ApiListenerBuilder.SAME_STREAM.toBuilder();
        if (!nodeInfo.certified()) {
            // By default the proxy would wait 15 s for the secret, and delay all other services. It still accepts a
            // secret that comes later.
            source.setInitialFetchTimeout(Durations.fromMillis(1));
        }
        return SdsSecretConfig.newBuilder()
                .setName(nodeInfo.certified() ? name : name + ProxySecrets.AWAITED)
                .setSdsConfig(source)
                .build();
    }

    private static StringMatcher exactly(String name) {
        return StringMatcher.newBuilder().setExact(name).build();
    }

    private static TransportSocket socket(Message tls) {
        return TransportSocket.newBuilder()
                .setName(SOCKET)
                .setTypedConfig(Any.pack(tls))
                .build();
    }
}
