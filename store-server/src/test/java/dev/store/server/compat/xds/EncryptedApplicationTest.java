package dev.store.server.compat.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Instance;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import dev.store.api.v1.XdsGrpc;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mutual TLS between grpc-java applications, as a traffic policy requires it. */
class EncryptedApplicationTest extends OneNode {
    private static final String SERVICE = "vault";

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
                        .setServes(SERVICE)
                        .build())
                .getText();
        return new ObjectMapper().readValue(file, new TypeReference<>() {});
    }

    private ManagedChannel channel(String scheme, Map<String, Object> bootstrap) {
        XdsNameResolverProvider resolver = XdsNameResolverProvider.createForTest(scheme, bootstrap);
        NameResolverRegistry.getDefaultRegistry().register(resolver);
        resolvers.add(resolver);
        ManagedChannel channel = Grpc.newChannelBuilder(
                        scheme + ":///" + SERVICE, XdsChannelCredentials.create(InsecureChannelCredentials.create()))
                .build();
        channels.add(channel);
        return channel;
    }

    @Test
    void anInstanceAcceptsOnlyCertificatesOfItsCa() throws Exception {
        TestCa ca = new TestCa(files, "ca");
        ca.write("vault", "CN=vault", List.of(SERVICE));
        ca.write("shop", "CN=shop", List.of("shop"));
        Path elsewhere = Files.createDirectory(files.resolve("elsewhere"));
        new TestCa(elsewhere, "ca").write("shop", "CN=shop", List.of("shop"));
        // This client trusts the instance's certificate, but the instance does not trust the client's.
        Files.copy(
                files.resolve("ca.crt"),
                elsewhere.resolve("ca.crt"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        var unused = ConfigGrpc.newBlockingStub(node().channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(SERVICE))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8("tls: {mode: mutual}")))
                        .build());
        int port = TestCluster.freePort();

        try (GrpcTestBackend instance = GrpcTestBackend.start(
                node(),
                Instance.newBuilder().setService(SERVICE).setId("one"),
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
}
