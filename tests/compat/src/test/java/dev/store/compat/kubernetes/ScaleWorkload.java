package dev.store.compat.kubernetes;

import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ServiceSummary;
import dev.store.compat.clients.KubeApiServer;
import io.grpc.Channel;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The services of {@link SyncBenchmark}: {@code in-N} in Kubernetes and {@code out-N} in Store, with ten endpoints each.
 * EndpointSlices are written directly, with the fields that the controller sets, because the sync does not read pods.
 */
final class ScaleWorkload {
    private static final int ENDPOINTS = 10;

    private final KubeApiServer api;
    private final DiscoveryGrpc.DiscoveryBlockingStub discovery;
    private final String namespace;
    private final String services;
    private final String slices;

    ScaleWorkload(KubeApiServer api, String namespace, Channel store) {
        this.api = api;
        this.namespace = namespace;
        discovery = DiscoveryGrpc.newBlockingStub(store);
        services = "/api/v1/namespaces/" + namespace + "/services";
        slices = "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices";
    }

    void createInKubernetes(int service) {
        api.create(services, """
                {"metadata": {"name": "in-%d", "labels": {"store.dev/sync": "to-store"}},
                 "spec": {"clusterIP": "None", "ports": [{"name": "http", "port": 8080}]}}""".formatted(service));
        api.create(slices, slice(service, ENDPOINTS));
    }

    void createInStore(int service) {
        IntStream.range(0, ENDPOINTS).forEach(endpoint -> register(service, endpoint));
    }

    void growInKubernetes(int service) {
        api.patch(slices + "/in-" + service, slice(service, ENDPOINTS + 1));
    }

    void growInStore(int service) {
        register(service, ENDPOINTS);
    }

    boolean hasGrownInStore(int service) {
        ResolveRequest request = ResolveRequest.newBuilder()
                .setService("in-" + service + "-" + namespace)
                .build();
        return discovery.resolve(request).getInstancesCount() > ENDPOINTS;
    }

    boolean hasGrownInKubernetes(int service) {
        return api.get(slices + "?resourceVersion=0&labelSelector=kubernetes.io/service-name%3Dout-" + service)
                .body()
                .contains(address(service, ENDPOINTS));
    }

    int storeInstances() {
        return discovery.listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
                .mapToInt(ServiceSummary::getInstances)
                .sum();
    }

    int kubernetesEndpoints() {
        return api.read(slices).getAsJsonArray("items").asList().stream()
                .mapToInt(slice ->
                        slice.getAsJsonObject().getAsJsonArray("endpoints").size())
                .sum();
    }

    /** The revision of each service's last change, as Store reports it. */
    List<String> storeVersions() {
        return discovery.listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
                .map(service -> service.getService() + "@" + service.getLastChangeRevision())
                .toList();
    }

    /** The API server's own count of write requests for the kinds that the sync writes. */
    long kubernetesWrites() {
        return api.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.matches("apiserver_request_total.*,resource=\"(services|endpointslices|events)\""
                        + ".*verb=\"(POST|PUT|PATCH|APPLY|DELETE)\".*"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private void register(int service, int endpoint) {
        Instance.Builder instance = Instance.newBuilder()
                .setService("out-" + service)
                .setNode("host-" + endpoint)
                .setId("main")
                .setAddress(address(service, endpoint))
                .setZone("east")
                .addPorts(Port.newBuilder().setName("http").setNumber(8080));
        var _ = discovery.register(
                RegisterRequest.newBuilder().setInstance(instance).build());
    }

    private String slice(int service, int size) {
        String endpoints = IntStream.range(0, size)
                .mapToObj(i -> """
                        {"addresses": ["%s"], "zone": "east", "nodeName": "node-%d",
                         "conditions": {"ready": true, "serving": true, "terminating": false},
                         "targetRef": {"kind": "Pod", "namespace": "%s", "name": "in-%d-5d8f7c9b64-%05d", "uid": "%s"}}
                        """.formatted(address(service, i), i, namespace, service, i, new UUID(service, i)))
                .collect(Collectors.joining(","));
        return """
                {"metadata": {"name": "in-%d", "labels": {"kubernetes.io/service-name": "in-%d", "store.dev/sync": "to-store"}},
                 "addressType": "IPv4", "ports": [{"name": "http", "port": 8080}], "endpoints": [%s]}
                """.formatted(service, service, endpoints);
    }

    private static String address(int service, int endpoint) {
        return "10." + service / 256 + "." + service % 256 + "." + (endpoint + 1);
    }
}
