package dev.store.server.eureka;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.store.api.v1.InstanceState;
import dev.store.server.records.KnownService;
import dev.store.server.records.KnownServices;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Services as Eureka's applications. Names that differ in letter case only are one application. */
final class Applications {
    static final String NAMESPACE = "default";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final KnownServices services;

    Applications(KnownServices services) {
        this.services = services;
    }

    /** What became of an instance. */
    record Changed(InstanceState state, boolean isProtected, String action) {}

    /** A service as it is; null if it is not known. */
    @Nullable
    KnownService service(String name) {
        return services.service(NAMESPACE, name);
    }

    /** The services of an application; none if it is not known. */
    List<KnownService> of(String application) {
        KnownService usual = services.service(NAMESPACE, Registration.service(application));
        List<KnownService> found = new ArrayList<>();
        if (usual != null) {
            found.add(usual);
        }
        for (String name : services.names(NAMESPACE)) {
            if (name.equalsIgnoreCase(application) && !name.equals(Registration.service(application))) {
                KnownService other = services.service(NAMESPACE, name);
                if (other != null) {
                    found.add(other);
                }
            }
        }
        return found;
    }

    /** All services that are known. */
    List<KnownService> all() {
        List<KnownService> all = new ArrayList<>();
        for (String name : services.names(NAMESPACE)) {
            KnownService service = services.service(NAMESPACE, name);
            if (service != null) {
                all.add(service);
            }
        }
        return all;
    }

    /** An instance of an application; null if it is not known here. */
    @Nullable
    Shown find(String application, String id) {
        return find(of(application), id);
    }

    /** An instance of one of these services; null if none has it. */
    static @Nullable Shown find(List<KnownService> services, String id) {
        for (KnownService service : services) {
            for (InstanceState state : service.instances()) {
                if (Shown.id(state.getInstance()).equals(id)) {
                    return new Shown(state, service.isProtected());
                }
            }
        }
        return null;
    }

    /** One application with its instances. */
    ObjectNode application(String name, List<KnownService> found) {
        ObjectNode json = JSON.objectNode().put("name", name);
        ArrayNode instances = json.putArray("instance");
        for (KnownService service : found) {
            service.instances().forEach(state -> instances.add(new Shown(state, service.isProtected()).json("ADDED")));
        }
        return json;
    }

    /** A list of applications with those of their instances that are wanted. */
    ObjectNode list(Predicate<Shown> wanted) {
        List<Changed> fitting = new ArrayList<>();
        for (KnownService service : all()) {
            for (InstanceState state : service.instances()) {
                if (wanted.test(new Shown(state, service.isProtected()))) {
                    fitting.add(new Changed(state, service.isProtected(), "ADDED"));
                }
            }
        }
        return list(fitting, hash(fitting));
    }

    /** A list of what has changed, by which clients bring up to date what they have. */
    ObjectNode list(List<Changed> instances, String hash) {
        Map<String, ArrayNode> applications = new TreeMap<>();
        for (Changed each : instances) {
            applications
                    .computeIfAbsent(Shown.application(each.state.getInstance().getService()), name -> JSON.arrayNode())
                    .add(new Shown(each.state, each.isProtected).json(each.action));
        }
        ObjectNode json = JSON.objectNode();
        ObjectNode list = json.putObject("applications");
        list.put("versions__delta", "1").put("apps__hashcode", hash);
        ArrayNode named = list.putArray("application");
        applications.forEach((name, some) -> {
            ObjectNode application = named.addObject().put("name", name);
            application.set("instance", some);
        });
        return json;
    }

    /** How many instances have each status, by which clients notice that they have missed something. */
    String hash() {
        List<Changed> all = new ArrayList<>();
        for (KnownService service : all()) {
            service.instances().forEach(state -> all.add(new Changed(state, service.isProtected(), "")));
        }
        return hash(all);
    }

    private static String hash(List<Changed> instances) {
        Map<Status, Integer> counts = new EnumMap<>(Status.class);
        instances.forEach(each -> counts.merge(new Shown(each.state, each.isProtected).status(), 1, Integer::sum));
        Map<String, Integer> sorted = new TreeMap<>();
        counts.forEach((status, count) -> sorted.put(status.name(), count));
        StringBuilder hash = new StringBuilder();
        sorted.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        return hash.toString();
    }
}
