package dev.store.server.mesh.xds.resource;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTls;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.mesh.xds.EnvoyRules;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.UpstreamTlsContext;
import java.lang.reflect.Proxy;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which clients and servers use TLS, depending on the policy and on the ports of the instances. */
class TransportSocketBuilderTest {
    private static final InstanceTls NO_CA = new InstanceTls("none");
    private static final NodeInfo PLAIN = new NodeInfo("default", "", "", false, false, false, EnvoyTraits.UNKNOWN);
    private static final NodeInfo CERTIFIED = new NodeInfo("default", "", "", false, false, true, EnvoyTraits.UNKNOWN);
    private static final NodeInfo PROXY = new NodeInfo("default", "", "", true, false, true, EnvoyTraits.UNKNOWN);
    private static final Port OLD =
            Port.newBuilder().setNumber(80).setProtocol("grpc").build();
    private static final Port NEW =
            Port.newBuilder().setNumber(90).setProtocol("grpcs").build();

    private static ServiceState serviceState(Encryption mode, List<Port> one, List<Port> other) {
        List<InstanceState> instances = List.of(instance(one), instance(other));
        return new ServiceState(
                new ResolvedService("shop", 7, ServicePolicy.getDefaultInstance(), 30, false, instances, instances),
                TrafficPolicy.newBuilder()
                        .setTls(TrafficTls.newBuilder().setMode(mode))
                        .build());
    }

    private static InstanceState instance(List<Port> ports) {
        return InstanceState.newBuilder()
                .setInstance(Instance.newBuilder().setAddress("10.0.0.1").addAllPorts(ports))
                .build();
    }

    private static ResourceName name(String written) {
        return Objects.requireNonNull(ResourceName.parse(written, "default"));
    }

    /** The port that a client calls according to its resources; negative if it calls without TLS. */
    private static int calledPort(ServiceState serviceState, NodeInfo nodeInfo) {
        Cluster cluster = ClusterBuilder.of(name("shop"), serviceState, nodeInfo, NO_CA);
        assertThat(EnvoyRules.violations(Any.pack(cluster)))
                .as(cluster.toString())
                .isEmpty();
        String endpoints = cluster.getEdsClusterConfig().getServiceName();
        ClusterLoadAssignment all = EndpointBuilder.of(
                name(endpoints.isEmpty() ? "shop" : endpoints),
                serviceState,
                serviceState,
                nodeInfo,
                NO_CA,
                host -> host);
        int port = all.getEndpoints(0)
                .getLbEndpoints(0)
                .getEndpoint()
                .getAddress()
                .getSocketAddress()
                .getPortValue();
        return cluster.hasTransportSocket() ? port : -port;
    }

    private static boolean serverRequiresTls(int port, ServiceState serviceState, NodeInfo nodeInfo, boolean known) {
        Listener listener = InboundListenerBuilder.of(
                name("server:default/shop/0.0.0.0:" + port),
                known ? serviceState : new ServiceState(null, RbacBuilder.unreadable(serviceState.policy())),
                nodeInfo);
        assertThat(EnvoyRules.violations(Any.pack(listener)))
                .as(listener.toString())
                .isEmpty();
        assertThat(listener.getAddress().getSocketAddress().getPortValue()).isEqualTo(port);
        return listener.getFilterChains(0).hasTransportSocket();
    }

    /** A stub whose other methods return null. */
    private static <T> T returning(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> results.get(method.getName())));
    }

    @Test
    void aServerKeepsItsTlsWhileItsCallersFailOverToOtherPorts() {
        Encryption mode = Encryption.ENCRYPTION_PERMISSIVE;
        ServiceDirectory local = returning(
                ServiceDirectory.class,
                Map.of("service", serviceState(mode, List.of(NEW), List.of(NEW)).service()));
        ServiceDirectory called = returning(
                ServiceDirectory.class,
                Map.of("service", serviceState(mode, List.of(OLD), List.of(OLD)).service(), "local", local));
        TrafficPolicies policies = returning(TrafficPolicies.class, Map.of());
        XdsResourceCache cache = new XdsResourceCache(
                called,
                policies,
                new HostAddresses(
                        new HostResolver(
                                host -> {
                                    throw new UnknownHostException(host);
                                },
                                () -> 0),
                        service -> {}),
                new ServiceOutline(called, policies),
                NO_CA);

        VersionedResource listener = cache.get(
                ResourceKind.LISTENER,
                name("server:default/shop/0.0.0.0:90"),
                CERTIFIED,
                CanaryCandidate.UNKNOWN,
                true);

        assertThat(Objects.requireNonNull(listener).resource().getValue().toStringUtf8())
                .contains("DownstreamTlsContext");
    }

    @Test
    void permissiveModeUsesTlsOnlyIfTheClientAndAllInstancesCan() {
        ServiceState ready = serviceState(Encryption.ENCRYPTION_PERMISSIVE, List.of(OLD, NEW), List.of(OLD, NEW));
        ServiceState inFlight = serviceState(Encryption.ENCRYPTION_PERMISSIVE, List.of(OLD, NEW), List.of(OLD));

        assertThat(calledPort(ready, CERTIFIED)).isEqualTo(90);
        assertThat(calledPort(ready, PROXY)).isEqualTo(90);
        assertThat(calledPort(ready, PLAIN)).isEqualTo(-80);
        assertThat(calledPort(inFlight, CERTIFIED)).isEqualTo(-80);
    }

    @Test
    void mutualModeUsesTlsOnEveryPort() {
        ServiceState both = serviceState(Encryption.ENCRYPTION_MUTUAL, List.of(OLD, NEW), List.of(OLD, NEW));
        ServiceState one = serviceState(Encryption.ENCRYPTION_MUTUAL, List.of(OLD), List.of(OLD));

        assertThat(calledPort(both, CERTIFIED)).isEqualTo(90);
        assertThat(calledPort(both, PLAIN)).isEqualTo(90);
        assertThat(calledPort(one, CERTIFIED)).isEqualTo(80);
    }

    @Test
    void withoutAPolicyNoClientUsesTls() {
        ServiceState none = serviceState(Encryption.ENCRYPTION_UNSPECIFIED, List.of(NEW, OLD), List.of(OLD, NEW));

        assertThat(calledPort(none, CERTIFIED)).isEqualTo(-80);
        assertThat(calledPort(none, PROXY)).isEqualTo(-80);
    }

    @Test
    void aServerRequiresCertificatesOnItsTlsPortBeforeClientsUseIt() {
        ServiceState none = serviceState(Encryption.ENCRYPTION_UNSPECIFIED, List.of(OLD, NEW), List.of(OLD));
        ServiceState all = serviceState(Encryption.ENCRYPTION_MUTUAL, List.of(OLD, NEW), List.of(OLD));

        assertThat(serverRequiresTls(90, none, CERTIFIED, true)).isTrue();
        assertThat(serverRequiresTls(80, none, CERTIFIED, true)).isFalse();
        assertThat(serverRequiresTls(70, none, CERTIFIED, true)).isFalse();
        assertThat(serverRequiresTls(80, all, PLAIN, true)).isTrue();
        assertThat(serverRequiresTls(70, all, PLAIN, true)).isTrue();
    }

    @Test
    void aServerThatMayNotReadItsPolicyRequiresCertificates() {
        ServiceState hidden = new ServiceState(null, TrafficPolicy.getDefaultInstance());

        assertThat(serverRequiresTls(80, hidden, CERTIFIED, false)).isTrue();
    }

    @Test
    void anInstanceIsVerifiedByThePolicyNamesOrTheServiceName() throws Exception {
        ServiceState own = serviceState(Encryption.ENCRYPTION_MUTUAL, List.of(NEW), List.of(NEW));
        TrafficPolicy named = own.policy().toBuilder()
                .setTls(own.policy().getTls().toBuilder().addNames("spiffe://x/shop"))
                .build();

        assertThat(names(own)).containsExactly("shop");
        assertThat(names(new ServiceState(own.service(), named))).containsExactly("spiffe://x/shop");
    }

    private static List<String> names(ServiceState serviceState) throws Exception {
        return ClusterBuilder.of(name("shop#v2"), serviceState, CERTIFIED, NO_CA)
                .getTransportSocket()
                .getTypedConfig()
                .unpack(UpstreamTlsContext.class)
                .getCommonTlsContext()
                .getValidationContext()
                .getMatchSubjectAltNamesList()
                .stream()
                .map(name -> name.getExact())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"shop", "default/shop", "default/shop/admin", "shop#v2", "shop#v2@other", "server:x", "shop#tls"
            })
    void tlsEndpointsHaveASeparateResourceName(String cluster) {
        ResourceName plain = name(cluster);
        ResourceName encrypted = name(ResourceName.encrypted(cluster));

        assertThat(plain.isEncrypted() || plain.isServer()).isFalse();
        assertThat(encrypted.isEncrypted()).isTrue();
        assertThat(encrypted)
                .usingRecursiveComparison()
                .ignoringFields("written")
                .isEqualTo(plain);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server:default/shop",
                "server:default/shop/admin",
                "server:a/b/c/1.2.3.4:5",
                "server:default/shop/:80",
                "server:/shop/1.1.1.1:8"
            })
    void invalidServerListenerNamesAreRejected(String written) {
        assertThat(ResourceName.parse(written, "default")).isNull();
    }

    @Test
    void aServerMayListenOnTheIpv6Wildcard() {
        ResourceName name = name("server:default/shop/[::]:50051");

        assertThat(name.isServer()).isTrue();
        assertThat(name.service()).isEqualTo("shop");
    }
}
