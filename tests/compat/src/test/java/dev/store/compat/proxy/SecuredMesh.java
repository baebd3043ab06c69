package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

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
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One namespace of the {@link SecuredCluster}, with the proxies and servers that a test starts. Closing it stops them. */
public final class SecuredMesh implements AutoCloseable {
    private final SecuredCluster cluster;
    private final List<Runnable> closers = new ArrayList<>();
    private final String namespace;
    private final Path directory;
    private final StoreCommand command;
    private int bootstraps;

    public SecuredMesh(String namespace) {
        this(SecuredCluster.shared(), namespace);
    }

    SecuredMesh(SecuredCluster cluster, String namespace) {
        this.cluster = cluster;
        this.namespace = namespace;
        try {
            directory = Files.createTempDirectory(cluster.directory(), namespace);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        command = new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "STORE_CONFIG",
                        directory + "/contexts.yaml",
                        "STORE_ENDPOINTS",
                        cluster.endpoint(),
                        "STORE_CA",
                        cluster.certificates() + "/ca.pem",
                        "STORE_TOKEN",
                        cluster.token(),
                        "STORE_NAMESPACE",
                        namespace));
    }

    public SecuredCluster cluster() {
        return cluster;
    }

    public String namespace() {
        return namespace;
    }

    /** The working directory of commands and proxies. */
    public Path directory() {
        return directory;
    }

    /** Runs {@code store ARGUMENTS} in a shell as an administrator, checks its exit code, and returns its output. */
    public String store(int exitCode, String arguments) {
        return shell(exitCode, "bin/store " + arguments);
    }

    /** Like {@link #store}, for a whole script. */
    public String shell(int exitCode, String script) {
        StoreCommand.Result result = command.shell(script);
        assertThat(result.exitCode()).as("%s: %s", script, result.output()).isEqualTo(exitCode);
        return result.output();
    }

    /** Runs {@code store xds bootstrap --for envoy FLAGS} for a {@link SecuredCluster#user}, and returns the file. */
    public Path bootstrap(String user, String flags) {
        cluster.user(user);
        String node = user + "-" + ++bootstraps;
        Path files = cluster.certificates().resolve(user);
        store(
                0,
                "xds bootstrap --for envoy --node %s --cert %s.pem --key %s-key.pem %s > %s.json"
                        .formatted(node, files, files, flags, node));
        return directory.resolve(node + ".json");
    }

    /** Starts Envoy with a new {@link #bootstrap} file, and does not wait for it. */
    public EnvoyProcess envoy(String user, String flags) {
        return envoy(bootstrap(user, flags));
    }

    public EnvoyProcess envoy(Path bootstrap, String... options) {
        EnvoyProcess envoy = new EnvoyProcess(bootstrap, options);
        closers.add(envoy::close);
        return envoy;
    }

    /** Starts an HTTP server, and does not register it. */
    public Backend backend() {
        Backend backend = new Backend();
        closers.add(backend::close);
        return backend;
    }

    /** Starts Redis, and does not register it. */
    public Redis redis() {
        Redis redis = new Redis(directory);
        closers.add(redis::close);
        return redis;
    }

    /** An instance on loopback, whose id is its version. */
    public static Instance.Builder instance(String service, String version, int port) {
        return Instance.newBuilder()
                .setService(service)
                .setNode("n")
                .setId(version)
                .setVersion(version)
                .setAddress("127.0.0.1")
                .addPorts(Port.newBuilder().setNumber(port));
    }

    public void register(Instance.Builder instance) {
        var _ = DiscoveryGrpc.newBlockingStub(cluster.channel())
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace)
                        .setInstance(instance)
                        .build());
    }

    /** Publishes a YAML entry, such as a policy in the group {@code store.traffic}. */
    public void publish(String group, String name, String yaml) {
        var _ = ConfigGrpc.newBlockingStub(cluster.channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addAllow("lost-protection")
                        .addAllow("empty-content")
                        .setNamespace(namespace)
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(yaml)))
                        .build());
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
