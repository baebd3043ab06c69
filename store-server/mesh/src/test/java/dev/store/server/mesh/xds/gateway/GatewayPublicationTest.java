package dev.store.server.mesh.xds.gateway;

import static dev.store.api.v1.AccessAction.ACCESS_ACTION_READ;
import static dev.store.api.v1.AccessAction.ACCESS_ACTION_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayGetRequest;
import dev.store.api.v1.GatewayGrpc;
import dev.store.api.v1.GatewayVersion;
import dev.store.api.v1.Grant;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which gateways a member refuses, and what it keeps from other tenants. The gateway {@code shop/edge} never changes. */
@Timeout(120)
class GatewayPublicationTest {
    private static final String EDGE = """
            identity: edge
            listener: {port: 443, protocol: https}
            host: {name: shop.test, certificate: site, route: {target: {service: web}}}
            """;
    private static final String FIXED = "listener: {port: 443}\nhost: {name: a, route: {response: {}}}\n";
    private static final Map<String, ManagedChannel> USERS = new HashMap<>();

    @TempDir
    static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        Path files = Files.createDirectories(directory.resolve("proxies/edge"));
        Files.copy(directory.resolve("ca.crt"), directory.resolve("proxies/ca.pem"));
        X509Bundle site = ca.issue("CN=site", builder -> builder.addSanDnsName("shop.test"));
        Files.writeString(files.resolve("site.pem"), site.getCertificatePEM());
        Files.writeString(files.resolve("site-key.pem"), site.getPrivateKeyPEM());
        Map<String, String> settings = ca.settings("node", "require");
        settings.put("tls.proxy-certificates", directory.resolve("proxies").toString());
        cluster = TestCluster.start(directory, 1, settings);
        var _ = TestAccessControl.enforce(cluster.node(0))
                .role(
                        "tenant",
                        Grant.newBuilder()
                                .setNamespace("tenant-*")
                                .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                                .addAllActions(List.of(ACCESS_ACTION_READ, ACCESS_ACTION_WRITE))
                                .build())
                .user("tenant", "tenant")
                .user("edge", "reader")
                .user("admin", "administrator");
        for (String user : List.of("tenant", "edge", "admin")) {
            USERS.put(
                    user,
                    NettyChannelBuilder.forTarget(cluster.node(0).clientEndpoint())
                            .sslContext(GrpcSslContexts.forClient()
                                    .trustManager(directory.resolve("ca.crt").toFile())
                                    .keyManager(ca.issue("CN=" + user, builder -> builder)
                                            .toKeyManagerFactory())
                                    .build())
                            .build());
        }
        publish(
                "admin",
                "shop",
                "store.traffic",
                "web",
                "{idleTimeout: 7s, tls: {mode: mutual}, authorization: {allow: [{from: edge, paths: /pay}]}}");
        publish("admin", "shop", "edge", EDGE);
    }

    @AfterAll
    static void stop() {
        USERS.values().forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    private static Channel as(String user) {
        return Objects.requireNonNull(USERS.get(user));
    }

    private static long publish(String user, String namespace, String gateway, String yaml) {
        return publish(user, namespace, "store.gateway", gateway, yaml);
    }

    private static long publish(String user, String namespace, String group, String name, String yaml) {
        return ConfigGrpc.newBlockingStub(as(user))
                .publish(ConfigPublishRequest.newBuilder()
                        .setNamespace(namespace)
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(yaml)))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static List<GatewayVersion> gateways(String user, String namespace) {
        return GatewayGrpc.newBlockingStub(as(user))
                .get(GatewayGetRequest.newBuilder().setNamespace(namespace).build())
                .getGatewaysList();
    }

    /** Connects a proxy of the gateway {@code edge}, whose node id is its namespace. */
    private static ScriptedClient<DiscoveryRequest, DiscoveryResponse> proxy(
            String user, String namespace, ResourceKind kind, String... names) {
        var proxy = ScriptedClient.stateOfTheWorld(as(user));
        proxy.send(ScriptedClient.subscribe(kind, names).toBuilder()
                .setNode(Node.newBuilder()
                        .setId(namespace)
                        .setUserAgentName("envoy")
                        .setMetadata(Structs.of("namespace", Values.of(namespace), "gateway", Values.of("edge"))))
                .build());
        return proxy;
    }

    private static XdsRolloutResponse rollout(String namespace, long revision) {
        return XdsGrpc.newBlockingStub(as("admin"))
                .rollout(XdsRolloutRequest.newBuilder()
                        .setNamespace(namespace)
                        .addGateways("edge")
                        .setRevision(revision)
                        .build());
    }

    private static String rejection(String namespace) {
        TestCluster.await("a rejection", () -> rollout(namespace, 0).getRejected() == 1);
        return rollout(namespace, 0).getClients(0).getReason();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            certificate: site  | certificate: gone     | hosts[0].certificate: gone is missing
            certificate: site, | ''                    | hosts[0].certificate: is missing
            certificate: site  | certificate: ../site  | hosts[0].certificate: "../site" (expected: a name
            shop.test          | bank.test             | hosts[0].certificate: site is not valid for bank.test
            service: web       | service: wbe          | hosts[0].routes[0].targets[0].service: unknown service wbe
            target:            | namespace: b, target: | unknown service web in the namespace b
            target:            | jwt: login, target:   | hosts[0].routes[0].jwt[0]: unknown issuer "login"
            target:            | jwt: [], target:      | hosts[0].routes[0].jwt: is empty
            target:            | jtw: login, target:   | hosts[0].routes[0].jtw: no such field
            target:            | response: {}, target: | hosts[0].routes[0]: has 2 actions
            443                | 70000                 | listeners[0].port: 70000
            {port: 443, protocol: https} | [{port: 443, protocol: https}, {port: 443}] | listeners[1].port: 443 is already
            identity: edge | cors: {origins: "*", credentials: true}            | cors.credentials: would let every web site
            identity: edge | issuers: {a: {issuer: a, audience: b, jwksUrl: "https://a.test"}} | issuers.a: no route requires
            identity: edge | issuers: {a: {jwks: {keys: [{kty: oct, k: YWJj}]}}} | issuers.a.jwks: keys[0] is a private
            """)
    void badInputIsRefusedWithItsPathAndReasonAndChangesNothing(String good, String bad, String error) {
        assertThatThrownBy(() -> publish("admin", "shop", "edge", EDGE.replace(good, bad)))
                .hasMessageContaining(error);
        assertThat(gateways("admin", "shop"))
                .extracting(GatewayVersion::getVersion)
                .containsExactly(1L);
    }

    @Test
    void aPortHasOneOwnerInANamespaceEvenIfGatewaysArePublishedConcurrently() {
        assertThatThrownBy(() -> publish("admin", "shop", "second", FIXED))
                .hasMessageContaining("listeners[0].port: 443 belongs to the gateway edge");

        List<CompletableFuture<Boolean>> published = IntStream.range(0, 4)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                                () -> publish("tenant", "tenant-race", "g" + i, FIXED),
                                task -> new Thread(task).start())
                        .handle((revision, failure) -> failure == null))
                .toList();

        assertThat(published).map(CompletableFuture::join).containsOnlyOnce(true);
    }

    @Test
    void aTenantCanNeitherReadNorChangeAnotherGatewayNorExposeAnotherService() {
        String exposing = FIXED.replace("response: {}", "namespace: shop, target: {service: web}");

        assertThatThrownBy(() -> gateways("tenant", "shop")).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> publish("tenant", "shop", "edge", FIXED)).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> publish("edge", "shop", "edge", FIXED)).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> publish("tenant", "tenant-a", "edge", exposing))
                .hasMessageContainingAll("PERMISSION_DENIED", "hosts[0].routes[0].targets[0].service");
    }

    @Test
    void aPrivateKeyGoesOnlyToItsUserWhateverIdentityAGatewayNames() throws InterruptedException {
        publish("tenant", "tenant-keys", "edge", EDGE.replace("target: {service: web}", "response: {}"));
        String[] names = {"gateway//site", "gateway//../edge/site", "gateway//edge/site", "edge/site"};
        var owner = proxy("edge", "shop", ResourceKind.SECRET, names);
        var other = proxy("tenant", "tenant-keys", ResourceKind.SECRET, names);

        assertThat(owner.next().getResourcesList()).singleElement().asString().contains("PRIVATE KEY");
        assertThat(XdsGrpc.newBlockingStub(as("admin"))
                        .dump(XdsDumpRequest.newBuilder().setNode("shop").build())
                        .toString())
                .contains("certificate_chain")
                .doesNotContain("private_key");
        DiscoveryResponse response = other.next();
        assertThat(response.getResourcesList()).isEmpty();
        other.send(ScriptedClient.ack(response, names));
        assertThat(rejection("tenant-keys")).contains("does not get the certificate site");
    }

    @ParameterizedTest
    @CsvSource({"closed, 0, may not read the gateway", "tenant-open, 1, may not read the service shop/web"})
    void aProxyThatLacksAPermissionIsReported(String namespace, int listeners, String reason)
            throws InterruptedException {
        publish(
                "admin",
                namespace,
                "edge",
                "identity: tenant\n" + FIXED.replace("response: {}", "namespace: shop, target: {service: web}"));
        var proxy = proxy("tenant", namespace, ResourceKind.LISTENER);
        DiscoveryResponse response = proxy.next();
        proxy.send(ScriptedClient.ack(response));

        assertThat(response.getResourcesList()).hasSize(listeners);
        assertThat(rejection(namespace)).contains(reason);
        assertThat(XdsGrpc.newBlockingStub(as("admin"))
                        .listClients(ListXdsClientsRequest.newBuilder()
                                .setNode(namespace)
                                .build())
                        .getClients(0)
                        .getWarnings(0))
                .contains(reason);
    }

    @Test
    void aNewerVersionSupersedesARollout() {
        long first = publish("admin", "twice", "edge", FIXED);
        long second = publish("admin", "twice", "edge", FIXED + "trustedHops: 1");

        assertThat(rollout("twice", first).getSupersededList()).containsExactly("edge");
        assertThat(rollout("twice", second).getSupersededList()).isEmpty();
    }

    @Test
    void explainIncludesThePolicyOfTheTarget() {
        var gateway = GatewayGrpc.newBlockingStub(as("edge"));
        var request = GatewayExplainRequest.newBuilder()
                .setNamespace("shop")
                .setGateway("edge")
                .setPath("/pay");

        assertThat(gateway.explain(request.build()).getIdleTimeoutMs()).isEqualTo(7_000);
        assertThat(List.of(
                        request,
                        request.clone().setPath("/other"),
                        request.clone().setFrom("stranger")))
                .map(each -> gateway.explain(each.build())
                        .getDestinations(0)
                        .getAuthorization()
                        .getAllowed())
                .containsExactly(true, false, false);
    }

    @Test
    void aProxyOfAnotherUserThatMayNotReadTheGatewayIsNotCounted() throws InterruptedException {
        long revision = publish("admin", "foreign", "edge", FIXED);
        assertThat(proxy("tenant", "foreign", ResourceKind.LISTENER).next().getResourcesList())
                .isEmpty();

        XdsRolloutResponse status = rollout("foreign", revision);

        assertThat(List.of(status.getAccepted(), status.getRejected(), status.getPending()))
                .containsOnly(0);
    }
}
