package dev.store.server.compat.eureka;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.server.core.http.LargeHttpResponses;
import dev.store.server.core.records.Instances;
import dev.store.server.core.records.ResolvedInstance;
import dev.store.server.core.records.ResolvedService;
import dev.store.server.core.records.ServiceDirectory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Presents services as Eureka's applications. Names that differ only in letter case are one application.
 *
 * <p>An id is unique within an application. The registry can still hold it twice, on two nodes: released versions
 * allowed that, and two first registrations can race. The newest registration then hides the others, which get no
 * renewals and expire.
 */
final class Applications {
    static final String NAMESPACE = "default";

    private static final int MAX_LISTED = 80_000;
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final Comparator<EurekaInstance> BY_AGE =
            Comparator.comparingLong(instance -> instance.state().getModRevision());

    private final ServiceDirectory services;

    Applications(ServiceDirectory services) {
        this.services = services;
    }

    /** The names of all applications. */
    Set<String> names() {
        return services.populated(NAMESPACE).stream()
                .map(EurekaInstance::application)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The services of an application; empty if it is unknown. */
    List<ResolvedService> of(String application) {
        return services.spellings(NAMESPACE, application).stream()
                .map(name -> services.service(NAMESPACE, name))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The instances of an application's services, by id. */
    static Map<String, EurekaInstance> instances(List<ResolvedService> services) {
        Map<String, EurekaInstance> instances = new LinkedHashMap<>();
        for (ResolvedService service : services) {
            for (InstanceState state : service.instances()) {
                EurekaInstance instance = new EurekaInstance(state, service.isProtected());
                instances.merge(instance.id(), instance, (one, other) -> BY_AGE.compare(one, other) > 0 ? one : other);
            }
        }
        return instances;
    }

    /** All registrations of an id, the newest first. */
    static List<EurekaInstance> withId(List<ResolvedService> services, String id) {
        List<EurekaInstance> found = new ArrayList<>(1);
        for (ResolvedService service : services) {
            for (InstanceState state : service.instances()) {
                if (id.endsWith(state.getInstance().getId())) {
                    found.add(new EurekaInstance(state, service.isProtected()));
                }
            }
        }
        found.removeIf(instance -> !instance.id().equals(id));
        found.sort(BY_AGE.reversed());
        return found;
    }

    /** The instance with an id; null if there is none. */
    static @Nullable EurekaInstance find(List<ResolvedService> services, String id) {
        List<EurekaInstance> found = withId(services, id);
        return found.isEmpty() ? null : found.get(0);
    }

    /** The instance with this key as it was registered, without what it inherits from its node; null if there is none. */
    @Nullable
    ResolvedInstance stored(InstanceRef ref) {
        return services.withId(NAMESPACE, ref.getId()).stream()
                .filter(known -> Instances.ref(known.registered()).equals(ref))
                .findFirst()
                .orElse(null);
    }

    /** Fails if the registry is too large to be listed as a whole, or to have its changes tracked. */
    void requireListable() {
        long instances = 0;
        for (String name : services.names(NAMESPACE)) {
            ResolvedService service = services.service(NAMESPACE, name);
            instances += service == null ? 0 : service.instances().size();
        }
        LargeHttpResponses.requireListable("instances", instances, MAX_LISTED);
    }

    /** The instances of all applications. */
    Stream<EurekaInstance> all() {
        return names().stream().flatMap(name -> instances(of(name)).values().stream());
    }

    /** The document of one application. */
    static ObjectNode application(String name, Collection<EurekaInstance> instances) {
        ObjectNode json = JSON.objectNode().put("name", name);
        ArrayNode list = json.putArray("instance");
        instances.forEach(instance -> list.add(instance.json()));
        return json;
    }

    /** The document of all applications, with only the instances that match the predicate. */
    ObjectNode list(Predicate<EurekaInstance> wanted, long version) {
        List<EurekaInstance> instances = LargeHttpResponses.listable("instances", all().filter(wanted), MAX_LISTED)
                .toList();
        return list(
                instances.stream()
                        .map(instance -> new Listed(
                                EurekaInstance.application(instance.instance().getService()), instance::json)),
                hash(instances.stream()),
                version);
    }

    /** An instance in a list. Its document is built only while it is written, because it takes several kilobytes. */
    record Listed(String application, Supplier<ObjectNode> document) {}

    /** Groups the documents of instances by application. */
    static ObjectNode list(Stream<Listed> instances, String hash, long version) {
        Map<String, List<Listed>> applications =
                instances.collect(Collectors.groupingBy(Listed::application, TreeMap::new, Collectors.toList()));
        ObjectNode json = JSON.objectNode();
        ArrayNode named = json.putObject("applications")
                .put("versions__delta", Long.toString(version))
                .put("apps__hashcode", hash)
                .putArray("application");
        applications.forEach((name, some) -> named.addObject()
                .put("name", name)
                .set("instance", new ArrayNode(JSON, Lists.transform(some, listed -> listed.document.get()))));
        return json;
    }

    /**
     * The number of instances with each status, such as {@code DOWN_1_UP_2_}. A client whose own count differs fetches
     * the whole registry.
     */
    static String hash(Stream<EurekaInstance> instances) {
        Map<String, Integer> counts = new TreeMap<>();
        instances.forEach(instance -> counts.merge(instance.status().name(), 1, Integer::sum));
        StringBuilder hash = new StringBuilder();
        counts.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        return hash.toString();
    }
}
