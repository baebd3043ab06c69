package dev.store.server.compat.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTls;
import dev.store.server.compat.xds.v3.Cluster;
import dev.store.server.compat.xds.v3.ClusterLoadAssignment;
import dev.store.server.compat.xds.v3.Listener;
import dev.store.server.compat.xds.v3.UpstreamTlsContext;
import dev.store.server.core.records.KnownService;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which clients and servers use TLS, depending on the policy and on the ports of the instances. */
class TlsFormTest {
    private static final Viewer PLAIN = new Viewer("default", "", "", false, false, false);
    private static final Viewer CERTIFIED = new Viewer("default", "", "", false, false, true);
    private static final Viewer PROXY = new Viewer("default", "", "", true, false, true);
    private static final Port OLD =
            Port.newBuilder().setNumber(80).setProtocol("grpc").build();
    private static final Port NEW =
            Port.newBuilder().setNumber(90).setProtocol("grpcs").build();

    private static Subject subject(Encryption mode, List<Port> one, List<Port> other) {
        List<InstanceState> instances = List.of(instance(one), instance(other));
        return new Subject(
                new KnownService("shop", 7, ServicePolicy.getDefaultInstance(), 30, false, instances, instances),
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
    private static int called(Subject subject, Viewer viewer) {
        Cluster cluster = ClusterForm.of(name("shop"), subject, viewer);
        assertThat(EnvoyRules.broken(Any.pack(cluster))).as(cluster.toString()).isEmpty();
        String endpoints = cluster.getEdsClusterConfig().getServiceName();
        ClusterLoadAssignment all =
                EndpointForm.of(name(endpoints.isEmpty() ? "shop" : endpoints), subject, subject, viewer, host -> host);
        int port = all.getEndpoints(0)
                .getLbEndpoints(0)
                .getEndpoint()
                .getAddress()
                .getSocketAddress()
                .getPortValue();
        return cluster.hasTransportSocket() ? port : -port;
    }

    private static boolean isServed(int port, Subject subject, Viewer viewer, boolean known) {
        Listener listener = InboundForm.of(name("server:default/shop/0.0.0.0:" + port), subject, viewer, known);
        assertThat(EnvoyRules.broken(Any.pack(listener)))
                .as(listener.toString())
                .isEmpty();
        assertThat(listener.getAddress().getSocketAddress().getPortValue()).isEqualTo(port);
        return listener.getFilterChains(0).hasTransportSocket();
    }

    @Test
    void onTheWayOnlyWhoHasACertificateEncryptsAndOnlyWhereAllInstancesCan() {
        Subject ready = subject(Encryption.ENCRYPTION_PERMISSIVE, List.of(OLD, NEW), List.of(OLD, NEW));
        Subject underWay = subject(Encryption.ENCRYPTION_PERMISSIVE, List.of(OLD, NEW), List.of(OLD));

        assertThat(called(ready, CERTIFIED)).isEqualTo(90);
        assertThat(called(ready, PROXY)).isEqualTo(90);
        assertThat(called(ready, PLAIN)).isEqualTo(-80);
        assertThat(called(underWay, CERTIFIED)).isEqualTo(-80);
    }

    @Test
    void atTheEndAllEncryptWhereverInstancesListen() {
        Subject both = subject(Encryption.ENCRYPTION_MUTUAL, List.of(OLD, NEW), List.of(OLD, NEW));
        Subject one = subject(Encryption.ENCRYPTION_MUTUAL, List.of(OLD), List.of(OLD));

        assertThat(called(both, CERTIFIED)).isEqualTo(90);
        assertThat(called(both, PLAIN)).isEqualTo(90);
        assertThat(called(one, CERTIFIED)).isEqualTo(80);
    }

    @Test
    void withoutAPolicyNobodyEncrypts() {
        Subject none = subject(Encryption.ENCRYPTION_UNSPECIFIED, List.of(NEW, OLD), List.of(OLD, NEW));

        assertThat(called(none, CERTIFIED)).isEqualTo(-80);
        assertThat(called(none, PROXY)).isEqualTo(-80);
    }

    @Test
    void aServerDemandsCertificatesAtItsEncryptedPortBeforeAnybodyCallsIt() {
        Subject none = subject(Encryption.ENCRYPTION_UNSPECIFIED, List.of(OLD, NEW), List.of(OLD));
        Subject all = subject(Encryption.ENCRYPTION_MUTUAL, List.of(OLD, NEW), List.of(OLD));

        assertThat(isServed(90, none, CERTIFIED, true)).isTrue();
        assertThat(isServed(80, none, CERTIFIED, true)).isFalse();
        assertThat(isServed(70, none, CERTIFIED, true)).isFalse();
        assertThat(isServed(80, all, PLAIN, true)).isTrue();
        assertThat(isServed(70, all, PLAIN, true)).isTrue();
    }

    @Test
    void aServerThatMayNotKnowItsPolicyServesNobodyWithoutACertificate() {
        Subject hidden = new Subject(null, TrafficPolicy.getDefaultInstance());

        assertThat(isServed(80, hidden, CERTIFIED, false)).isTrue();
    }

    @Test
    void anInstanceIsBelievedByTheNamesOfThePolicyOrByThatOfTheService() throws Exception {
        Subject own = subject(Encryption.ENCRYPTION_MUTUAL, List.of(NEW), List.of(NEW));
        TrafficPolicy named = own.policy().toBuilder()
                .setTls(own.policy().getTls().toBuilder().addNames("spiffe://x/shop"))
                .build();

        assertThat(names(own)).containsExactly("shop");
        assertThat(names(new Subject(own.service(), named))).containsExactly("spiffe://x/shop");
    }

    private static List<String> names(Subject subject) throws Exception {
        return ClusterForm.of(name("shop#v2"), subject, CERTIFIED)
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
    void theEndpointsOfEachClusterHaveANameOfTheirOwnForTls(String cluster) {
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
    void whatNoServerListensByIsNoName(String written) {
        assertThat(ResourceName.parse(written, "default")).isNull();
    }

    @Test
    void aServerMayListenOnAllAddressesOfTheSixthVersion() {
        ResourceName name = name("server:default/shop/[::]:50051");

        assertThat(name.isServer()).isTrue();
        assertThat(name.service()).isEqualTo("shop");
    }
}
