package dev.store.compat.differential.envoy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsGrpc;
import dev.store.compat.proxy.Backend;
import dev.store.compat.proxy.RawHttp;
import dev.store.harness.Cluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** One namespace of a running Store, with the backends and proxies that a test starts for it. */
final class Mesh implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A service that exists only as a policy, whose redirect shows which publication a proxy has applied. */
    private static final String MARKER = "marker";

    private final Cluster cluster;
    private final String namespace;
    private final ManagedChannel channel;
    private final List<Runnable> closers = new ArrayList<>();
    private int marks;

    Mesh(Cluster cluster, String namespace) {
        this.cluster = cluster;
        this.namespace = namespace;
        this.channel = Grpc.newChannelBuilder(cluster.endpoints(), InsecureChannelCredentials.create())
                .build();
    }

    String namespace() {
        return namespace;
    }

    Path directory() {
        return cluster.directory();
    }

    ManagedChannel channel() {
        return channel;
    }

    XdsGrpc.XdsBlockingStub xds() {
        return XdsGrpc.newBlockingStub(channel);
    }

    Envoy envoy() throws IOException {
        return envoy(XdsBootstrapRequest.newBuilder(), text -> text);
    }

    Envoy envoy(XdsBootstrapRequest.Builder request, UnaryOperator<String> edit) throws IOException {
        Envoy envoy = new Envoy(this, request, edit);
        closers.add(envoy::close);
        return envoy;
    }

    /** Starts a backend, and registers it as an instance whose id is its version. */
    Backend backend(String service, String version) {
        Backend backend = new Backend();
        closers.add(backend::close);
        register(instance(service, version, backend.port()));
        return backend;
    }

    static Instance.Builder instance(String service, String version, int port) {
        return Instance.newBuilder()
                .setService(service)
                .setNode("n")
                .setId(version)
                .setVersion(version)
                .setAddress("127.0.0.1")
                .addPorts(Port.newBuilder().setNumber(port));
    }

    void register(Instance.Builder instance) {
        var _ = DiscoveryGrpc.newBlockingStub(channel)
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace)
                        .setInstance(instance)
                        .build());
    }

    /** Registers an instance through Consul's catalog, which accepts any address, and returns the HTTP status. */
    int registerInCatalog(String node, String address, String service, int port) {
        String json = "{\"Node\":\"%s\",\"Address\":\"%s\",\"Service\":{\"Service\":\"%s\",\"Port\":%d}}"
                .formatted(node, address, service, port);
        String endpoint = cluster.endpoints();
        return RawHttp.send(
                        Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1)),
                        "PUT /v1/catalog/register?ns=" + namespace + " HTTP/1.1",
                        Map.of("host", endpoint),
                        json.getBytes(StandardCharsets.UTF_8))
                .status();
    }

    void publish(String service, String yaml) {
        var _ = ConfigGrpc.newBlockingStub(channel)
                .publish(ConfigPublishRequest.newBuilder()
                        .addAllow("lost-protection")
                        .addAllow("empty-content")
                        .setNamespace(namespace)
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(service))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(yaml)))
                        .build());
    }

    TrafficExplainResponse explain(TrafficExplainRequest.Builder request) {
        return TrafficGrpc.newBlockingStub(channel)
                .explain(request.setNamespace(namespace).build());
    }

    /** Waits until a proxy has applied everything that was published or registered so far. */
    void sync(Envoy envoy) {
        String mark = "/mark-" + ++marks;
        publish(MARKER, "routes: [{match: {path: " + mark + "}, redirect: {path: /}}]");
        envoy.await(MARKER, mark, 301);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        channel.shutdownNow();
    }
}
