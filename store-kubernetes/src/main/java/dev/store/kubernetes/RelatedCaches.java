package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Informable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The caches of pods, nodes and Ingresses. Each starts when a Service first needs it, so the sync needs neither memory nor
 * permissions for features that are not used.
 */
final class RelatedCaches implements AutoCloseable {
    /** Stands for the namespace of nodes, which have none. */
    private static final String CLUSTER_SCOPE = "";

    /**
     * A running cache.
     *
     * @param users the Store services that need it
     * @param readers those that have read it since its last change
     */
    private record Watched<T extends HasMetadata>(
            String kind, ObjectCache<T> cache, Set<String> users, Set<String> readers) {
        Optional<ObjectCache<T>> read(Service service, Problems problems) {
            users.add(InstanceMapping.storeName(service));
            readers.add(InstanceMapping.storeName(service));
            if (cache.listed()) {
                return Optional.of(cache);
            }
            problems.retry();
            if (cache.hasFailed()) {
                problems.add(
                        "CannotWatch",
                        "the annotations apply only once the sync can list and watch " + kind
                                + "; check its RBAC role");
            }
            return Optional.empty();
        }
    }

    private final KubernetesClient kubernetes;
    private final Consumer<String> changed;

    // By namespace, and guarded by this.
    private final Map<String, Watched<Pod>> pods = new HashMap<>();
    private final Map<String, Watched<Node>> nodes = new HashMap<>();
    private final Map<String, Watched<Ingress>> ingresses = new HashMap<>();

    private boolean closed;

    RelatedCaches(KubernetesClient kubernetes, Consumer<String> changed) {
        this.kubernetes = kubernetes;
        this.changed = changed;
    }

    /** The objects that a Service needs; empty while they are not fully listed. */
    synchronized Optional<RelatedObjects> of(Service service, Problems problems) {
        if (closed) {
            return Optional.empty();
        }
        ImportSettings settings = new ImportSettings(service);
        String namespace = service.getMetadata().getNamespace();
        RelatedObjects none = RelatedObjects.NONE;
        return switch (settings.address()) {
            case ImportSettings.LOAD_BALANCER -> Optional.of(none);
            case ImportSettings.NODE_PORT, ImportSettings.NODE_PORT_INTERNAL ->
                nodes.computeIfAbsent(CLUSTER_SCOPE, key -> watchNodes())
                        .read(service, problems)
                        .map(cache -> new RelatedObjects(
                                none.pods(), name -> Optional.ofNullable(cache.get(name)), List.of()));
            case ImportSettings.INGRESS ->
                ingresses
                        .computeIfAbsent(namespace, this::watchIngresses)
                        .read(service, problems)
                        .map(cache -> new RelatedObjects(none.pods(), none.nodes(), cache.all()));
            default ->
                settings.versionLabel().isEmpty()
                        ? Optional.of(none)
                        : pods.computeIfAbsent(namespace, this::watchPods)
                                .read(service, problems)
                                .map(cache -> new RelatedObjects(
                                        name -> Optional.ofNullable(cache.get(namespace + "/" + name)),
                                        none.nodes(),
                                        List.of()));
        };
    }

    /**
     * Stops the caches that only deleted Services needed. A watch outlives its namespace, so nothing else would end it.
     *
     * @param sources the Services that have this name in Store now
     */
    synchronized void releaseUnused(String storeName, List<Service> sources) {
        Set<String> namespaces = new HashSet<>();
        for (Service source : sources) {
            namespaces.add(source.getMetadata().getNamespace());
            namespaces.add(CLUSTER_SCOPE);
        }
        all().forEach(caches -> caches.entrySet()
                .removeIf(cache -> !namespaces.contains(cache.getKey()) && release(cache.getValue(), storeName)));
    }

    /** Removes a user of a cache, and returns whether that has stopped the cache. */
    private static boolean release(Watched<?> watched, String storeName) {
        watched.readers().remove(storeName);
        boolean last = watched.users().remove(storeName) && watched.users().isEmpty();
        if (last) {
            watched.cache().close();
        }
        return last;
    }

    /** The number of running caches, for tests. */
    synchronized int size() {
        return all().stream().mapToInt(Map::size).sum();
    }

    private List<Map<String, ? extends Watched<?>>> all() {
        return List.of(pods, nodes, ingresses);
    }

    private Watched<Pod> watchPods(String namespace) {
        Consumer<Pod> trim = pod -> {
            pod.getMetadata().setOwnerReferences(List.of());
            pod.setSpec(null);
            pod.setStatus(null);
        };
        return watch(
                "pods",
                kubernetes.pods().inNamespace(namespace),
                trim,
                pod -> pod.getMetadata().getLabels());
    }

    private Watched<Node> watchNodes() {
        Consumer<Node> trim = node -> {
            node.getMetadata().setLabels(Map.of());
            node.setSpec(null);
            node.setStatus(new NodeStatusBuilder()
                    .withAddresses(node.getStatus().getAddresses())
                    .build());
        };
        return watch("nodes", kubernetes.nodes(), trim, Node::getStatus);
    }

    private Watched<Ingress> watchIngresses(String namespace) {
        return watch(
                "ingresses",
                kubernetes.network().v1().ingresses().inNamespace(namespace),
                ingress -> {},
                ingress -> ingress);
    }

    private <T extends HasMetadata> Watched<T> watch(
            String kind, Informable<T> source, Consumer<T> trim, Function<T, ?> relevant) {
        ObjectCache<T> cache = new ObjectCache<>(kind, source, trim);
        Set<String> readers = ConcurrentHashMap.newKeySet();
        Runnable wake = () -> List.copyOf(readers).forEach(name -> {
            readers.remove(name);
            changed.accept(name);
        });
        cache.onChangeOf(relevant, wake);
        cache.start(wake);
        return new Watched<>(kind, cache, new HashSet<>(), readers);
    }

    @Override
    public synchronized void close() {
        closed = true;
        all().forEach(caches ->
                caches.values().forEach(watched -> watched.cache().close()));
    }
}
