package dev.store.server.compat.xds;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.Port;
import dev.store.api.v1.TrafficPolicy;
import dev.store.server.compat.xds.v3.CertificateProviderPluginInstance;
import dev.store.server.compat.xds.v3.CertificateValidationContext;
import dev.store.server.compat.xds.v3.Cluster;
import dev.store.server.compat.xds.v3.CommonTlsContext;
import dev.store.server.compat.xds.v3.ConfigSource;
import dev.store.server.compat.xds.v3.DownstreamTlsContext;
import dev.store.server.compat.xds.v3.SdsSecretConfig;
import dev.store.server.compat.xds.v3.StringMatcher;
import dev.store.server.compat.xds.v3.SubjectAltNameMatcher;
import dev.store.server.compat.xds.v3.TransportSocket;
import dev.store.server.compat.xds.v3.UpstreamTlsContext;
import dev.store.server.core.records.KnownService;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encryption between applications. Those with gRPC have their certificates in files that their bootstrap file names; proxies ask for
 * theirs.
 */
final class TlsForm {
    /** What the files of an application are called in its bootstrap file. */
    static final String FILES = "default";

    private static final String SOCKET = "envoy.transport_sockets.tls";

    private static final Struct TLS_ONLY = Struct.newBuilder()
            .putFields("tls", Value.newBuilder().setBoolValue(true).build())
            .build();

    /** Marks an endpoint for {@link #forTlsOnlyPorts}. */
    static final dev.store.server.compat.xds.v3.Metadata TLS_ONLY_ENDPOINT =
            dev.store.server.compat.xds.v3.Metadata.newBuilder()
                    .putFilterMetadata("envoy.transport_socket_match", TLS_ONLY)
                    .build();

    private TlsForm() {}

    /**
     * Lets a proxy call the instances that have only a TLS port, although the policy asks for no TLS. Without a policy there is no CA
     * and no name to verify, so the instance is trusted as far as a plaintext instance is.
     */
    static Cluster.TransportSocketMatch forTlsOnlyPorts(boolean http2) {
        UpstreamTlsContext.Builder tls = UpstreamTlsContext.newBuilder();
        if (http2) {
            tls.getCommonTlsContextBuilder().addAlpnProtocols("h2");
        }
        return Cluster.TransportSocketMatch.newBuilder()
                .setName("tls")
                .setMatch(TLS_ONLY)
                .setTransportSocket(socket(tls.build()))
                .build();
    }

    /** Whether a client calls the instances of a cluster with TLS. */
    static boolean isCalled(ResourceName name, Subject subject, Viewer viewer) {
        return switch (subject.policy().getTls().getMode()) {
            case ENCRYPTION_MUTUAL -> true;
            case ENCRYPTION_PERMISSIVE -> viewer.certified() && isOffered(name, subject.service(), viewer);
            case ENCRYPTION_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /** All instances must: a client can call those of a cluster only in one way. */
    private static boolean isOffered(ResourceName name, @Nullable KnownService service, Viewer viewer) {
        return service != null
                && !service.instances().isEmpty()
                && service.instances().stream().allMatch(state -> {
                    Port port = CalledPort.of(state.getInstance(), name.port(), viewer, true);
                    return port != null && CalledPort.isEncrypted(port);
                });
    }

    /**
     * Whether a server demands certificates where it listens: by the policy, or because others are told that this port is encrypted.
     * So it is before the first of them calls it with TLS.
     *
     * @param port where it listens
     */
    static boolean isServed(int port, Subject subject, Viewer viewer) {
        if (subject.policy().getTls().getMode() == Encryption.ENCRYPTION_MUTUAL) {
            return true;
        }
        KnownService service = subject.service();
        List<Port> registered = service == null
                ? List.of()
                : service.instances().stream()
                        .flatMap(state -> state.getInstance().getPortsList().stream())
                        .filter(each -> each.getNumber() == port)
                        .toList();
        return viewer.certified()
                && !registered.isEmpty()
                && registered.stream().allMatch(CalledPort::isEncrypted);
    }

    /** Names of which an instance's certificate must have one. */
    static List<String> names(ResourceName name, TrafficPolicy policy) {
        return policy.getTls().getNamesCount() == 0
                ? List.of(name.service())
                : policy.getTls().getNamesList();
    }

    static TransportSocket calling(ResourceName name, TrafficPolicy policy, Viewer viewer, boolean http2) {
        CertificateValidationContext.Builder valid = CertificateValidationContext.newBuilder();
        CommonTlsContext.Builder common = CommonTlsContext.newBuilder();
        if (!viewer.isProxy()) {
            // Clients of gRPC read this field, which Envoy has given up, and not the one that took its place.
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
        common.addTlsCertificateSdsSecretConfigs(secret(ProxySecrets.CERTIFICATE, viewer))
                .setCombinedValidationContext(CommonTlsContext.CombinedCertificateValidationContext.newBuilder()
                        .setDefaultValidationContext(valid)
                        .setValidationContextSdsSecretConfig(secret(ProxySecrets.AUTHORITIES, viewer)));
        if (http2) {
            common.addAlpnProtocols("h2");
        }
        return socket(
                UpstreamTlsContext.newBuilder().setCommonTlsContext(common).build());
    }

    /** For a server with gRPC: whoever calls it must show a certificate. */
    static TransportSocket serving() {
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

    private static SdsSecretConfig secret(String name, Viewer viewer) {
        ConfigSource.Builder source = ListenerForm.SAME_STREAM.toBuilder();
        if (!viewer.certified()) {
            // Else it waits for 15 s, and with it all other services. It still takes a secret that comes later.
            source.setInitialFetchTimeout(Durations.fromMillis(1));
        }
        return SdsSecretConfig.newBuilder().setName(name).setSdsConfig(source).build();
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
