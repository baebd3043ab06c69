package dev.store.server.consul;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instance that a caller means when it names only an id, as Consul's clients do. Among the instances with that id it is the
 * newest that was registered from the caller's address or runs there, or else the only one. Instances of services on which the caller
 * has no permission are ignored, so a foreign id looks like an unknown one.
 *
 * <p>The index is a cache of this member's view of all services. It is rebuilt when an id is missing or its instance is gone.
 */
final class Places {
    private static final String OF_SERVICE = "service:";

    private final Map<String, Map<String, List<Place>>> known = new ConcurrentHashMap<>();
    // Guarded by this, by who looks.
    private final Map<String, CompletableFuture<?>> looking = new HashMap<>();
    private final Map<String, CompletableFuture<?>> next = new HashMap<>();

    /**
     * Where an instance is.
     *
     * @param from address that it was registered from
     * @param checks names of its checks
     */
    private record Place(InstanceRef ref, String from, long revision, List<String> checks) {
        static Place of(InstanceState state) {
            return new Place(
                    Places.ref(state.getInstance()),
                    state.getFromAddress(),
                    state.getModRevision(),
                    state.getChecksList().stream().map(check -> check.getName()).toList());
        }

        /** Also what stands for the sign of life of an instance without a check of that name. */
        boolean has(String check) {
            return checks.contains(check) || check.equals(OF_SERVICE + ref.getId());
        }
    }

    static InstanceRef ref(Instance instance) {
        return InstanceRef.newBuilder()
                .setService(instance.getService())
                .setNode(instance.getNode())
                .setId(instance.getId())
                .build();
    }

    /** Says that an instance is not there, so that all are looked at again. */
    static StoreException gone(InstanceRef ref) {
        return new StoreException(ErrorCode.INSTANCE_NOT_FOUND, "instance " + Json.shown(ref.getId()) + " is gone");
    }

    static boolean isWithoutCheck(Throwable failure) {
        return code(failure) == ErrorCode.CHECK_NOT_FOUND;
    }

    private static ErrorCode code(Throwable failure) {
        return GrpcErrors.fromGrpc(failure).code();
    }

    /** Notes what a caller has registered at a revision. */
    void registered(Ask ask, Instance instance, long revision) {
        Place place = new Place(
                ref(instance),
                ask.from(),
                revision,
                instance.getChecksList().stream().map(check -> check.getName()).toList());
        List<Place> places = known.computeIfAbsent(Backend.namespace(ask), name -> new ConcurrentHashMap<>())
                .computeIfAbsent(instance.getId(), id -> new CopyOnWriteArrayList<>());
        places.removeIf(other -> other.ref.equals(place.ref));
        places.add(place);
    }

    /** Changes the instance with an id; fails if there is none. */
    <T> CompletableFuture<T> service(Ask ask, String id, Function<InstanceRef, CompletableFuture<T>> then) {
        return find(ask, new Wanted(id, place -> true, AccessAction.ACCESS_ACTION_WRITE, unknownService(id)), then);
    }

    /** Reads the instance with an id; fails if there is none. */
    <T> CompletableFuture<T> read(Ask ask, String id, Function<InstanceRef, CompletableFuture<T>> then) {
        return find(ask, new Wanted(id, place -> true, AccessAction.ACCESS_ACTION_READ, unknownService(id)), then);
    }

    /** Changes the instance that has a check; fails if there is none. */
    <T> CompletableFuture<T> check(Ask ask, String check, Function<InstanceRef, CompletableFuture<T>> then) {
        String unknown =
                "Unknown check ID " + Json.shown(check) + ". Ensure that the check ID is passed, not the check name.";
        // Most checks are named after their instance, and need no search.
        String id = check.startsWith(OF_SERVICE) ? check.substring(OF_SERVICE.length()) : "";
        boolean named = known.getOrDefault(Backend.namespace(ask), Map.of()).containsKey(id);
        return find(
                ask,
                new Wanted(named ? id : null, place -> place.has(check), AccessAction.ACCESS_ACTION_WRITE, unknown),
                then);
    }

    private static String unknownService(String id) {
        return "Unknown service ID " + Json.shown(id) + ". Ensure that the service ID is passed, not the service name.";
    }

    /**
     * What a request looks for.
     *
     * @param id null searches all instances
     * @param action what the caller is going to do with the instance
     * @param unknown the text of the error if there is no such instance
     */
    private record Wanted(@Nullable String id, Predicate<Place> fits, AccessAction action, String unknown) {}

    private <T> CompletableFuture<T> find(Ask ask, Wanted wanted, Function<InstanceRef, CompletableFuture<T>> then) {
        return ask.backend().requireSomeService(ask).thenCompose(permissions -> {
            Optional<Place> cached = pick(ask, wanted, service -> permissions.allows(wanted.action, service));
            if (cached.isEmpty()) {
                return findAfresh(ask, wanted, permissions, then);
            }
            return then.apply(cached.get().ref)
                    .exceptionallyCompose(failure -> isGone(failure)
                            ? findAfresh(ask, wanted, permissions, then)
                            : CompletableFuture.failedFuture(failure));
        });
    }

    /** If the caller may know the instance but lacks the permission for the action, the call that follows says so. */
    private <T> CompletableFuture<T> findAfresh(
            Ask ask, Wanted wanted, Permissions permissions, Function<InstanceRef, CompletableFuture<T>> then) {
        return ask.onEventLoop(look(ask))
                .thenCompose(done -> then.apply(pick(ask, wanted, service -> permissions.allows(wanted.action, service))
                        .or(() -> pick(ask, wanted, permissions::knows))
                        .orElseThrow(() -> ConsulException.notFound(wanted.unknown))
                        .ref));
    }

    private static boolean isGone(Throwable failure) {
        return !(GrpcErrors.unwrap(failure) instanceof ConsulException)
                && code(failure) == ErrorCode.INSTANCE_NOT_FOUND;
    }

    private Optional<Place> pick(Ask ask, Wanted wanted, Predicate<String> services) {
        Map<String, List<Place>> places = known.getOrDefault(Backend.namespace(ask), Map.of());
        List<Place> fitting = (wanted.id == null
                        ? places.values().stream().flatMap(List::stream)
                        : places.getOrDefault(wanted.id, List.of()).stream())
                .filter(wanted.fits)
                .filter(place -> services.test(place.ref.getService()))
                .toList();
        Comparator<Place> newest = Comparator.comparingLong(Place::revision);
        Optional<Place> own = fitting.stream()
                .filter(place ->
                        place.from.equals(ask.from()) || place.ref.getNode().equals(ask.from()))
                .max(newest);
        return own.isPresent() || fitting.size() != 1 ? own : Optional.of(fitting.get(0));
    }

    /** Rebuilds the index. Requests that arrive meanwhile share the next rebuild, because this one may miss their instances. */
    private synchronized CompletableFuture<?> look(Ask ask) {
        String namespace = Backend.namespace(ask);
        Backend backend = ask.backend();
        CompletableFuture<?> running = looking.get(namespace);
        if (running == null) {
            return begin(backend, namespace);
        }
        CompletableFuture<?> queued = next.get(namespace);
        if (queued == null) {
            queued = running.handleAsync(
                            (done, failure) -> namespace,
                            ask.context().eventLoop().withoutContext())
                    .thenCompose(done -> begin(backend, namespace));
            next.put(namespace, queued);
        }
        return queued;
    }

    private synchronized CompletableFuture<?> begin(Backend backend, String namespace) {
        next.remove(namespace);
        CompletableFuture<?> look = backend.fromAllServices(namespace, Places::index)
                .thenAccept(places -> known.compute(namespace, (name, old) -> places.isEmpty() ? null : places));
        looking.put(namespace, look);
        return look.whenComplete((done, failure) -> ended(namespace, look));
    }

    private synchronized void ended(String namespace, CompletableFuture<?> look) {
        looking.remove(namespace, look);
    }

    private static Map<String, List<Place>> index(ServiceReads.Found found) {
        Map<String, List<Place>> places = new ConcurrentHashMap<>();
        for (InstanceState state : found.instances()) {
            places.computeIfAbsent(state.getInstance().getId(), id -> new CopyOnWriteArrayList<>())
                    .add(Place.of(state));
        }
        return places;
    }
}
