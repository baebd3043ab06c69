package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Instance;
import dev.store.api.v1.TrafficDecision;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.xds.XdsChannelCredentials;
import io.grpc.xds.XdsNameResolverProvider;
import io.grpc.xds.XdsServerBuilder;
import io.grpc.xds.XdsServerCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;

/** Tests mutual TLS and authorization between grpc-java applications, as a traffic policy requires it. */
@ResourceLock("xDS name resolver")
@Tag("slow")
class EncryptedApplicationTest extends OneNode {

    private final String service = "vault-" + UUID.randomUUID();

    @TempDir
    Path files;

    private final List<XdsNameResolverProvider> resolvers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
        resolvers.forEach(NameResolverRegistry.getDefaultRegistry()::deregister);
    }

    private Map<String, Object> bootstrap(Path directory, String certificate) throws IOException {
        String file = XdsGrpc.newBlockingStub(node().channel())
                .bootstrap(XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_GRPC)
                        .setNode(name())
                        .setAppCaFile(directory.resolve("ca.crt").toString())
                        .setAppCertFile(directory.resolve(certificate + ".crt").toString())
                        .setAppKeyFile(directory.resolve(certificate + ".key").toString())
                        .setServes(service)
                        .build())
                .getText();
        return new ObjectMapper().readValue(file, new TypeReference<>() {});
    }

    private ManagedChannel channel(String scheme, Map<String, Object> bootstrap) {
        XdsNameResolverProvider resolver = XdsNameResolverProvider.createForTest(scheme, bootstrap);
        NameResolverRegistry.getDefaultRegistry().register(resolver);
        resolvers.add(resolver);
        ManagedChannel channel = Grpc.newChannelBuilder(
                        scheme + ":///" + service, XdsChannelCredentials.create(InsecureChannelCredentials.create()))
                .build();
        channels.add(channel);
        return channel;
    }

    @Test
    void anInstanceAcceptsOnlyCertificatesOfItsCa() throws Exception {
        TestCa ca = new TestCa(files, "ca");
        ca.write("vault", "CN=vault", List.of(service));
        ca.write("shop", "CN=shop", List.of("shop"));
        Path elsewhere = Files.createDirectory(files.resolve("elsewhere"));
        new TestCa(elsewhere, "ca").write("shop", "CN=shop", List.of("shop"));
        // This client trusts the instance's certificate, but the instance does not trust the client's.
        Files.copy(
                files.resolve("ca.crt"),
                elsewhere.resolve("ca.crt"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        publish("tls: {mode: mutual}");
        int port = TestCluster.freePort();

        try (GrpcTestBackend instance = GrpcTestBackend.start(
                node(),
                Instance.newBuilder().setService(service).setId("one"),
                XdsServerBuilder.forPort(port, XdsServerCredentials.create(InsecureServerCredentials.create()))
                        .overrideBootstrapForTest(bootstrap(files, "vault")))) {
            assertThat(GrpcTestBackend.call(channel("xds-shop", bootstrap(files, "shop"))))
                    .isEqualTo("one");
            ManagedChannel stranger = channel("xds-stranger", bootstrap(elsewhere, "shop"));
            assertThatThrownBy(() -> GrpcTestBackend.call(stranger)).hasMessageContaining("UNAVAILABLE");
            ManagedChannel plain = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                    .build();
            channels.add(plain);
            assertThatThrownBy(() -> GrpcTestBackend.call(plain)).hasMessageContaining("UNAVAILABLE");
            instance.deregister();
        }
    }

    private void publish(String policy) {
        var _ = ConfigGrpc.newBlockingStub(node().channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addAllow("lost-protection")
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(service))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(policy)))
                        .build());
    }

    private GrpcTestBackend serve(Map<String, Object> bootstrap) throws IOException {
        return GrpcTestBackend.start(
                node(),
                Instance.newBuilder().setService(service).setId("one"),
                XdsServerBuilder.forPort(
                                TestCluster.freePort(), XdsServerCredentials.create(InsecureServerCredentials.create()))
                        .overrideBootstrapForTest(bootstrap));
    }

    private static Status.Code outcome(ManagedChannel channel) {
        try {
            var _ = GrpcTestBackend.call(channel);
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    private void awaitNote(String text) {
        XdsRolloutRequest change =
                XdsRolloutRequest.newBuilder().addServices(service).build();
        TestCluster.await(
                text,
                () -> XdsGrpc.newBlockingStub(node().channel()).rollout(change).getClientsList().stream()
                        .flatMap(client -> client.getNotesList().stream())
                        .anyMatch(note -> note.contains(text)));
    }

    /** Publishes rules, and checks that the server and {@code explain} both let exactly the expected callers through. */
    private void assertPassing(Map<String, ManagedChannel> callers, String authorization, String... expected) {
        publish("tls: {mode: mutual}\nauthorization: {" + authorization + "}");
        Set<String> passing = Set.of(expected);
        TestCluster.await(
                authorization,
                () -> callers.entrySet().stream()
                        .allMatch(caller -> outcome(caller.getValue())
                                == (passing.contains(caller.getKey())
                                        ? Status.Code.OK
                                        : Status.Code.PERMISSION_DENIED)));
        for (String caller : callers.keySet()) {
            TrafficDecision decision = TrafficGrpc.newBlockingStub(node().channel())
                    .explain(TrafficExplainRequest.newBuilder()
                            .setService(service)
                            .setFrom(caller)
                            .setMethod("POST")
                            .setPath("/test.Names/Who")
                            .build())
                    .getAuthorization();
            assertThat(decision.getAllowed() || !decision.getEnforced()).isEqualTo(passing.contains(caller));
        }
    }

    @Test
    void aServerAuthorizesByIdentityPathAndMethodAsExplainDoes() throws Exception {
        TestCa ca = new TestCa(files, "ca");
        for (String name : List.of(service, "shop", "audit")) {
            ca.write(name, "CN=" + name, List.of(name));
        }
        publish("tls: {mode: mutual}");
        try (GrpcTestBackend instance = serve(bootstrap(files, service))) {
            Map<String, ManagedChannel> callers = Map.of(
                    "shop",
                    channel("xds-shop", bootstrap(files, "shop")),
                    "audit",
                    channel("xds-audit", bootstrap(files, "audit")));

            assertPassing(
                    callers,
                    "allow: [{from: shop, paths: /test.Names/*}, {from: audit, paths: /test.Names/Never}]",
                    "shop");
            assertPassing(callers, "allow: [{from: shop, methods: GET}, {from: audit, methods: POST}]", "audit");
            assertPassing(callers, "allow: [{from: '*', paths: /test.Names/Who}]", "shop", "audit");
            assertPassing(callers, "mode: enforce");
            assertPassing(callers, "mode: observe", "shop", "audit");
            awaitNote("gRPC servers have no observe mode");
            instance.deregister();
        }
    }

    @Test
    void applicationsFailClosedAndReportWhatTheyCannotApply() throws Exception {
        String file = XdsGrpc.newBlockingStub(node().channel())
                .bootstrap(XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_GRPC)
                        .setNode(name())
                        .setServes(service)
                        .build())
                .getText();
        Map<String, Object> withoutCertificate = new ObjectMapper().readValue(file, new TypeReference<>() {});
        try (GrpcTestBackend instance = serve(withoutCertificate)) {
            ManagedChannel caller = channel("xds-plain", withoutCertificate);
            assertThat(outcome(caller)).isEqualTo(Status.Code.OK);

            publish("tls: {mode: permissive}\nauthorization: {allow: [{from: '*'}]}");
            TestCluster.await("a denial", () -> outcome(caller) == Status.Code.PERMISSION_DENIED);
            awaitNote("no rule allows a caller");

            publish("{idleTimeout: 1m, rateLimit: {requests: 1}, route: {target: {tls: {serverName: a.test}}}}");
            awaitNote("idleTimeout, rateLimit");
            awaitNote("cannot apply the tls of a target");
            TestCluster.await("no call in plaintext", () -> outcome(caller) == Status.Code.UNAVAILABLE);
            instance.deregister();
        }
    }
}
