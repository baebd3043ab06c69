package dev.store.server.eureka;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.store.api.Limits;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.directory.ServiceIndex;
import dev.store.server.kernel.collections.ConcatenatedList;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.kernel.http.JsonChunks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Presents services as Eureka's applications. Names that differ only in letter case are one application.
 *
 * <p>An id is unique within an application. The registry can still hold it twice, on two nodes: released versions
 * allowed that, and two first registrations can race. The newest registration then hides the others, which get no
 * renewals and expire.
 */
final class Applications {
    static final String NAMESPACE = "default";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final Comparator<EurekaInstance> BY_AGE =
            Comparator.comparingLong(instance -> instance.state().getModRevision());

    private final ServiceDirectory services;
    private final ServiceIndex byVip;

    Applications(ServiceDirectory services) {
        this.services = services;
        this.byVip = new ServiceIndex(services, EurekaInstance::vips);
    }

    /** The names of all applications. */
    Set<String> names() {
        return namesOf(services.populated(NAMESPACE));
    }

    /** Completes with the sorted names of the applications that may have an instance with a virtual address. */
    CompletableFuture<Set<String>> withVip(String vip, Executor worker) {
        return byVip.find(NAMESPACE, vip.toLowerCase(Locale.ROOT), worker).thenApply(Applications::namesOf);
    }

    private static Set<String> namesOf(Collection<String> services) {
        return services.stream().map(EurekaInstance::application).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The services of an application; empty if it is unknown. */
    List<ResolvedService> of(String application) {
        return services.spellings(NAMESPACE, application).stream()
                .map(name -> services.service(NAMESPACE, name))
                .filter(Objects::nonNull)
                .collect(Collectors.toUnmodifiableList());
    }

    /** The instances of an application's services, by id. Each is decoded when it is read. */
    static Map<String, EurekaInstance> instances(List<ResolvedService> services) {
        List<EurekaInstance> all = registrations(services);
        return Maps.transformValues(positions(all), all::get);
    }

    /** The wanted instances of an application's services. Each is decoded when it is read. */
    static List<EurekaInstance> select(List<ResolvedService> services, Predicate<EurekaInstance> wanted) {
        List<EurekaInstance> all = registrations(services);
        return LazyLists.at(
                all,
                positions(all).values().stream().mapToInt(Integer::intValue).filter(i -> wanted.test(all.get(i))));
    }

    private static List<EurekaInstance> registrations(List<ResolvedService> services) {
        List<List<EurekaInstance>> parts = services.stream()
                .map(service ->
                        Lists.transform(service.instances(), state -> new EurekaInstance(state, service.isProtected())))
                .toList();
        return parts.size() == 1 ? parts.get(0) : new ConcatenatedList<>(parts);
    }

    /** The position of the newest registration of each id. */
    private static Map<String, Integer> positions(List<EurekaInstance> all) {
        Map<String, Integer> positions = new LinkedHashMap<>();
        for (int i = 0; i < all.size(); i++) {
            positions.merge(
                    all.get(i).id(), i, (one, other) -> BY_AGE.compare(all.get(one), all.get(other)) > 0 ? one : other);
        }
        return positions;
    }

    /** All registrations of an id, the newest first. */
    List<EurekaInstance> withId(List<ResolvedService> parts, String id) {
        List<EurekaInstance> found = new ArrayList<>(1);
        for (ResolvedService service : parts) {
            for (InstanceState state : candidates(service, id)) {
                EurekaInstance instance = new EurekaInstance(state, service.isProtected());
                if (id.endsWith(state.getInstance().getId()) && instance.id().equals(id)) {
                    found.add(instance);
                }
            }
        }
        found.sort(BY_AGE.reversed());
        return found;
    }

    /** The index lacks the instances of failover targets. */
    private List<InstanceState> candidates(ResolvedService service, String id) {
        if (services.withFailover(NAMESPACE).contains(service.name())) {
            return service.instances();
        }
        List<InstanceState> found = new ArrayList<>(1);
        for (String stored : storedIds(id)) {
            services.withId(NAMESPACE, service.name(), stored).forEach(known -> found.add(known.state()));
        }
        return found;
    }

    /** The ids in the registry that an id can stand for. Both the node and the id in NODE:ID can have colons. */
    private static List<String> storedIds(String id) {
        List<String> ids = new ArrayList<>(3);
        for (int start = Math.max(0, id.length() - Limits.INSTANCE_ID_CHARACTERS); start < id.length(); start++) {
            if (start == 0 || id.charAt(start - 1) == ':') {
                ids.add(id.substring(start));
            }
        }
        return ids;
    }

    /** The instance with an id; null if there is none. */
    @Nullable
    EurekaInstance find(List<ResolvedService> parts, String id) {
        List<EurekaInstance> found = withId(parts, id);
        return found.isEmpty() ? null : found.get(0);
    }

    /** The instance with this key as it was registered, without what it inherits from its node; null if there is none. */
    @Nullable
    ResolvedInstance stored(InstanceRef ref) {
        return services.withId(NAMESPACE, ref.getService(), ref.getId()).stream()
                .filter(known -> Instances.ref(known.registered()).equals(ref))
                .findFirst()
                .orElse(null);
    }

    /** The instance with an id in the first application that has one. The index lacks the instances of failover targets. */
    Optional<EurekaInstance> withId(String id) {
        Set<String> candidates = new HashSet<>(services.withFailover(NAMESPACE));
        for (String stored : storedIds(id)) {
            services.withId(NAMESPACE, stored)
                    .forEach(known -> candidates.add(known.registered().getService()));
        }
        return candidates.stream()
                .map(EurekaInstance::application)
                .sorted()
                .flatMap(application -> Stream.ofNullable(find(of(application), id)))
                .findFirst();
    }

    /** The document of one application. Those of its instances are built while they are written, because each takes kilobytes. */
    static ObjectNode application(String name, List<ObjectNode> instances) {
        return JSON.objectNode().put("name", name).set("instance", JsonChunks.array(instances));
    }

    /**
     * The document of some applications, with only the instances that match the predicate.
     *
     * @param selected is told the number of instances of each application that the document gets
     */
    ObjectNode list(Set<String> names, Predicate<EurekaInstance> wanted, long version, IntConsumer selected) {
        List<List<ResolvedService>> applications = new ArrayList<>();
        Map<String, Integer> statuses = new TreeMap<>();
        for (String name : names) {
            List<ResolvedService> parts = of(name);
            List<EurekaInstance> instances = select(parts, instance -> {
                boolean listed = wanted.test(instance);
                if (listed) {
                    statuses.merge(instance.status().name(), 1, Integer::sum);
                }
                return listed;
            });
            if (!instances.isEmpty()) {
                selected.accept(instances.size());
                applications.add(parts);
            }
        }
        // Selecting again while the list is written saves the memory of the selections.
        return list(
                Lists.transform(
                        applications,
                        parts -> application(
                                EurekaInstance.application(parts.get(0).name()), documents(parts, wanted))),
                hash(statuses),
                version);
    }

    /** The documents of the wanted instances of an application's services. */
    static List<ObjectNode> documents(List<ResolvedService> services, Predicate<EurekaInstance> wanted) {
        return Lists.transform(select(services, wanted), EurekaInstance::json);
    }

    /** The document of a list, from the documents of its applications. */
    static ObjectNode list(Iterable<ObjectNode> applications, String hash, long version) {
        ObjectNode json = JSON.objectNode();
        json.putObject("applications")
                .put("versions__delta", Long.toString(version))
                .put("apps__hashcode", hash)
                .set("application", JsonChunks.array(applications));
        return json;
    }

    /**
     * The number of instances with each status, such as {@code DOWN_1_UP_2_}. A client whose own count differs fetches
     * the whole registry.
     */
    static String hash(Map<String, Integer> counts) {
        StringBuilder hash = new StringBuilder();
        counts.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        return hash.toString();
    }
}
