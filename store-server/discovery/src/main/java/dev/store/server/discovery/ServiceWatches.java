package dev.store.server.discovery;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.discovery.view.SnapshotChange;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.subscription.SharedMessages;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.kernel.subscription.WatchRegistry;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fans out service changes to this member's watches. The view thread only records the changed services, another thread
 * finds the affected watches, and each stream writes in its own task, so a slow watcher delays no other.
 *
 * <p>The first change of a service is sent at once. If the service has many watchers, further changes are then held for
 * a time that is proportional to their number, and sent as one. That bounds the share of the member's time that the
 * deployment of one service can take.
 */
final class ServiceWatches extends WatchRegistry<ServiceWatches.WatchKey, ServiceWatch>
        implements ServiceDirectory.ChangeListener {
    static final MethodPermission<WatchServicesRequest> PERMISSION =
            MethodPermission.reads((permissions, caller, request) -> {
                if (request.getReadableOnly() && !request.hasService()) {
                    // An application that may only register keeps its watch of the names, which is empty.
                    permissions.requireSome(AccessKind.ACCESS_KIND_SERVICES, caller.namespace());
                } else {
                    NameRange names = request.hasService() ? NameRange.of(request.getService()) : NameRange.ALL;
                    permissions.require(
                            RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), names));
                }
            });

    private static final int HOLD_FROM_WATCHERS = 10;
    private static final Duration HOLD_PER_WATCHER = Duration.ofNanos(250_000);
    private static final int HOLD_UP_TO_WATCHERS = 1_000;

    record WatchKey(String namespace, @Nullable String service) {
        static WatchKey of(ServiceWatch.WatchScope scope) {
            String service = scope.service();
            return new WatchKey(
                    scope.namespace(), service == null ? null : scope.source().storedName(service));
        }
    }

    /**
     * The parts of a node that watches use.
     *
     * @param reached supplies the revision that the views have reached
     * @param fresh completes when they have reached a revision
     * @param quota counts a watch in a namespace, and returns the action that releases it
     * @param timer runs an action after a delay
     * @param mayRead whether a caller may read a service
     */
    record Sources(
            LongSupplier reached,
            LongFunction<CompletableFuture<?>> fresh,
            Function<String, Runnable> quota,
            BiConsumer<Duration, Runnable> timer,
            BiPredicate<Caller, String> mayRead,
            RegionView regions) {}

    private final ServiceView view;
    private final Sources sources;
    private final SharedMessages<SnapshotChange, List<ByteString>> encoded = new SharedMessages<>();
    /** The services whose changes are being held, and whether there is one. */
    private final Map<WatchKey, Boolean> held = new ConcurrentHashMap<>();

    /** @param executor finds the watches that a change affects */
    ServiceWatches(ServiceView view, Sources sources, Executor executor) {
        super(executor, ServiceWatch::allChanged);
        this.view = view;
        this.sources = sources;
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        if (count() > 0) {
            services.forEach(service -> watches.changed(new WatchKey(namespace, service)));
        }
    }

    @Override
    protected void dispatch(WatchKey key) {
        String service = Objects.requireNonNull(key.service);
        // A watch of all services is never held, so that it does not see a later change of another service first.
        watches.subscribers(new WatchKey(key.namespace, null)).forEach(watch -> watch.changed(service));
        if (held.replace(key, true) != null) {
            return;
        }
        Set<ServiceWatch> watchers = watches.subscribers(key);
        watchers.forEach(ServiceWatch::allChanged);
        if (watchers.size() >= HOLD_FROM_WATCHERS && !isStopped()) {
            held.put(key, false);
            sources.timer.accept(HOLD_PER_WATCHER.multipliedBy(Math.min(HOLD_UP_TO_WATCHERS, watchers.size())), () -> {
                if (Boolean.TRUE.equals(held.remove(key))) {
                    watches.changed(key);
                }
            });
        }
    }

    /** Opens a watch, which starts once this member has reached the revision that the caller has already seen. */
    ServiceWatch open(Caller caller, WatchServicesRequest request, Subscriber subscriber) {
        Requests.revision("at_least_revision", request.getAtLeastRevision());
        if (request.getKnownCount() > Limits.SERVICE_WATCH_KNOWN) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "known: " + request.getKnownCount() + " (expected: at most " + Limits.SERVICE_WATCH_KNOWN + ")");
        }
        String service = switch (request.getScopeCase()) {
            case SERVICE -> InstanceRequests.service("service", request.getService());
            case ALL_INSTANCES, NAMES -> null;
            case SCOPE_NOT_SET ->
                throw InstanceRequests.invalid("scope", "not set", "one of service, all_instances, names");
        };
        if (service == null && !request.getFromRegion().isEmpty()) {
            throw InstanceRequests.invalid("from_region", "set", "only in a watch of one service");
        }
        ServiceSource source = ServiceSource.of(
                        sources.regions, request.getFromRegion(), request.getLocalOnly() || request.hasNames())
                .withReserve(request.getWithReserve());
        ServiceWatch.WatchScope scope = new ServiceWatch.WatchScope(
                caller.namespace(),
                service,
                request.hasNames(),
                request.getNodes(),
                request.getReadableOnly() ? name -> sources.mayRead.test(caller, name) : name -> true,
                source);
        CompletableFuture<?> fresh = sources.fresh.apply(request.getAtLeastRevision());
        ServiceWatch watch = new ServiceWatch(
                subscriber,
                this,
                scope,
                source.region().isEmpty()
                        ? fresh
                        : fresh.thenRun(
                                () -> source.require(sources.regions, view, caller.namespace(), request.getService())),
                request.getKnownList(),
                sources.quota.apply(caller.namespace()));
        return add(watch);
    }

    @Override
    protected Collection<WatchKey> keys(ServiceWatch watch) {
        return List.of(WatchKey.of(watch.scope()));
    }

    ServiceView view() {
        return view;
    }

    long reached() {
        return sources.reached.getAsLong();
    }

    /** The messages of a change, which all watchers with the same previous version share. */
    List<ByteString> messages(SnapshotChange change) {
        return encoded.get(change, change::messages);
    }
}
