package dev.store.server.regions;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.Check;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegionDetachRequest;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.SetPolicyResponse;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.network.TcpProxy;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster with a region name, and short forms of the calls that tests make in one namespace. */
final class Region implements AutoCloseable {

    final String name;
    final TestCluster cluster;

    /** Links reach the first member through it. */
    final TcpProxy door;

    String namespace = "default";

    @Nullable
    TestAccessControl access;

    Region(Path directory, String name, int size, Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("cluster.region", name);
        this.name = name;
        this.cluster = TestCluster.start(directory, size, settings);
        this.door = TcpProxy.to(port());
        awaitNewestLevel();
    }

    /** A new cluster reaches its feature level only with an entry after the leader has polled the members. Moved homes need that level. */
    private void awaitNewestLevel() {
        TestCluster.await("the feature level", () -> {
            Replica replica = cluster.leader().server().replica();
            var _ = replica.propose(RecordCommand.by(Caller.job("test")).build())
                    .join();
            return replica.featureLevel() == FeatureLevel.NEWEST;
        });
    }

    int port() {
        return HostAndPort.fromString(cluster.node(0).clientEndpoint()).getPort();
    }

    Channel channel() {
        return access == null ? cluster.leader().channel() : access.as("root");
    }

    RegionsGrpc.RegionsBlockingStub regions() {
        return RegionsGrpc.newBlockingStub(channel());
    }

    DiscoveryGrpc.DiscoveryBlockingStub discovery() {
        return DiscoveryGrpc.newBlockingStub(channel());
    }

    ConfigGrpc.ConfigBlockingStub config() {
        return ConfigGrpc.newBlockingStub(channel());
    }

    static SetLinkRequest.Builder link(String region, String... endpoints) {
        return SetLinkRequest.newBuilder()
                .setLink(RegionLink.newBuilder().setRegion(region).addAllEndpoints(List.of(endpoints)));
    }

    void linkTo(Region source) {
        regions().setLink(link(source.name, source.door.endpoint()).build());
    }

    static RegionSelection.Builder services(String... patterns) {
        return RegionSelection.newBuilder().addAllServices(List.of(patterns));
    }

    static RegionSelection.Builder groups(String... names) {
        return RegionSelection.newBuilder().addAllGroups(List.of(names));
    }

    RegionImportRequest.Builder importRequest(Region source, RegionSelection.Builder selection) {
        return RegionImportRequest.newBuilder()
                .setNamespace(namespace)
                .setRegion(source.name)
                .setSelection(selection);
    }

    /** Imports, and waits for the first copy. */
    void importFrom(Region source, RegionSelection.Builder selection) {
        regions().import_(importRequest(source, selection).build());
        awaitCurrent(source);
    }

    void detach(Region source, RegionSelection.Builder selection) {
        detach(source, selection, /* split= */ false);
    }

    void detach(Region source, RegionSelection.Builder selection, boolean split) {
        regions()
                .detach(RegionDetachRequest.newBuilder()
                        .setNamespace(namespace)
                        .setRegion(source.name)
                        .setSelection(selection)
                        .setSplit(split)
                        .build());
    }

    RegionStatusResponse status() {
        return regions().status(RegionStatusRequest.getDefaultInstance());
    }

    RegionImport imported(Region source) {
        return status().getImportsList().stream()
                .filter(one ->
                        one.getNamespace().equals(namespace) && one.getRegion().equals(source.name))
                .findFirst()
                .orElse(RegionImport.getDefaultInstance());
    }

    /** Returns when the copy claims to have every write that the source has acknowledged so far. */
    void awaitCurrent(Region source) {
        long begin = System.nanoTime();
        TestCluster.await("a current copy from " + source.name, () -> {
            long elapsedMs = (System.nanoTime() - begin) / 1_000_000;
            RegionImport status = imported(source);
            assertThat(elapsedMs).as("the wait for %s", status).isLessThan(25_000);
            return Stream.of(status.getServices(), status.getConfiguration())
                    .filter(copy -> copy.getState() != CopyStatus.State.STATE_UNSPECIFIED)
                    .allMatch(copy -> copy.getState() == CopyStatus.State.STATE_FRESH && copy.getAgeMs() < elapsedMs);
        });
    }

    void awaitError(Region source, String text) {
        TestCluster.await("the error \"" + text + "\"", () -> {
            RegionImport status = imported(source);
            return (status.getServices().getError() + status.getConfiguration().getError()).contains(text);
        });
    }

    /** A persistent instance, which is healthy until {@link #report} says otherwise. */
    static Instance.Builder instance(String service, String id, String address) {
        return Instance.newBuilder()
                .setService(service)
                .setNode("host")
                .setId(id)
                .setAddress(address)
                .addPorts(Port.newBuilder().setNumber(8080))
                .addChecks(Check.newBuilder()
                        .setName("up")
                        .setReported(ReportedCheck.getDefaultInstance())
                        .setInitial(HealthStatus.HEALTH_STATUS_PASSING));
    }

    void register(Instance.Builder instance) {
        discovery()
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace)
                        .setInstance(instance)
                        .build());
    }

    void register(String service, String id, String address) {
        register(instance(service, id, address));
    }

    static InstanceRef ref(String service, String id) {
        return InstanceRef.newBuilder()
                .setService(service)
                .setNode("host")
                .setId(id)
                .build();
    }

    void deregister(String service, String id) {
        discovery()
                .deregister(DeregisterRequest.newBuilder()
                        .setNamespace(namespace)
                        .setRef(ref(service, id))
                        .build());
    }

    void report(String service, String id, boolean healthy) {
        discovery()
                .updateCheck(UpdateCheckRequest.newBuilder()
                        .setNamespace(namespace)
                        .setRef(ref(service, id))
                        .setCheck("up")
                        .setStatus(healthy ? HealthStatus.HEALTH_STATUS_PASSING : HealthStatus.HEALTH_STATUS_CRITICAL)
                        .build());
    }

    SetPolicyResponse policy(String service, ServicePolicy.Builder policy) {
        return discovery()
                .setPolicy(SetPolicyRequest.newBuilder()
                        .setNamespace(namespace)
                        .setService(service)
                        .setPolicy(policy)
                        .build());
    }

    ResolveRequest.Builder query(String service) {
        return ResolveRequest.newBuilder()
                .setNamespace(namespace)
                .setService(service)
                .setRead(ReadOptions.getDefaultInstance());
    }

    List<String> addresses(ResolveRequest.Builder query) {
        return discovery().resolve(query.build()).getInstancesList().stream()
                .map(state -> state.getInstance().getAddress())
                .sorted()
                .toList();
    }

    List<String> copied(Region source, String service) {
        return addresses(query(service).setFromRegion(source.name));
    }

    void awaitCalled(String service, String... addresses) {
        TestCluster.await(
                service + " at " + List.of(addresses),
                () -> addresses(query(service)).equals(List.of(addresses)));
    }

    ConfigPublishRequest.Builder publication(ConfigDraft.Builder... drafts) {
        return ConfigMessages.release(drafts).toBuilder().setNamespace(namespace);
    }

    static ConfigDraft.Builder yaml(String entry, String content) {
        return typed(entry, ConfigType.CONFIG_TYPE_YAML, content);
    }

    void publish(String entry, String content) {
        config().publish(publication(yaml(entry, content)).build());
    }

    void trafficPolicy(String service, String yaml) {
        publish("store.traffic/" + service, yaml);
    }

    /** The addresses that an xDS client gets for a cluster, such as {@code pay#new}. */
    List<String> endpoints(String cluster) {
        return endpoints(cluster, 0);
    }

    List<String> endpoints(String cluster, int priority) {
        CompletableFuture<DiscoveryResponse> first = new CompletableFuture<>();
        StreamObserver<DiscoveryRequest> requests = AggregatedDiscoveryServiceGrpc.newStub(channel())
                .streamAggregatedResources(new StreamObserver<>() {
                    @Override
                    public void onNext(DiscoveryResponse response) {
                        first.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        first.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        try {
            requests.onNext(DiscoveryRequest.newBuilder()
                    .setNode(Node.newBuilder().setId("test").setUserAgentName("envoy"))
                    .setTypeUrl(ResourceKind.ENDPOINTS.url())
                    .addResourceNames(namespace + "/" + cluster)
                    .build());
            return first
                    .get(20, TimeUnit.SECONDS)
                    .getResources(0)
                    .unpack(ClusterLoadAssignment.class)
                    .getEndpointsList()
                    .stream()
                    .filter(locality -> locality.getPriority() == priority)
                    .flatMap(locality -> locality.getLbEndpointsList().stream())
                    .map(one ->
                            one.getEndpoint().getAddress().getSocketAddress().getAddress())
                    .sorted()
                    .toList();
        } catch (IOException | ExecutionException | InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        } finally {
            requests.onError(new CancellationException());
        }
    }

    TrafficExplainResponse explain(String service) {
        return TrafficGrpc.newBlockingStub(channel())
                .explain(TrafficExplainRequest.newBuilder()
                        .setNamespace(namespace)
                        .setService(service)
                        .setPath("/")
                        .build());
    }

    void delete(String entry) {
        config().delete(ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace)
                .addDeletions(ConfigDeletion.newBuilder().setKey(key(entry)))
                .build());
    }

    ConfigEntry entry(String entry) {
        return config().get(ConfigGetRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(entry))
                        .build())
                .getEntry();
    }

    /** The contents of the namespace's entries, by name. */
    Map<String, String> entries() {
        return config()
                .list(ConfigListRequest.newBuilder()
                        .setNamespace(namespace)
                        .setWithContent(true)
                        .build())
                .getEntriesList()
                .stream()
                .collect(Collectors.toMap(
                        entry -> PlanSource.name(entry.getKey()),
                        entry -> entry.getContent().toStringUtf8()));
    }

    @Override
    public void close() {
        door.close();
        cluster.close();
    }
}
