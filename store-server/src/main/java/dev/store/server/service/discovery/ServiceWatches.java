package dev.store.server.service.discovery;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.core.records.ChangeFanOut;
import dev.store.server.core.records.Records;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.service.discovery.request.InstanceRequests;
import dev.store.server.service.discovery.view.ServiceView;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fans out service changes to this member's watches. The view thread only records the changed services, another thread
 * finds the affected watches, and each watch writes in its own task, so a slow watcher delays no other.
 */
final class ServiceWatches implements ServiceDirectory.ChangeListener {
    private record WatchKey(String namespace, @Nullable String service) {}

    private final Executor executor;
    private final ChangeFanOut<WatchKey, ServiceWatch> watches;
    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean stopped;

    /**
     * @param executor runs the send loops of watches; each watch is queued at most once
     */
    ServiceWatches(Executor executor) {
        this.executor = executor;
        this.watches = new ChangeFanOut<>(executor, this::dispatch, this::dispatchAll);
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        if (count.get() > 0) {
            services.forEach(service -> watches.changed(new WatchKey(namespace, service)));
        }
    }

    @Override
    public void replaced() {
        watches.allChanged();
    }

    private void dispatchAll() {
        watches.forEach(ServiceWatch::allChanged);
    }

    private void dispatch(WatchKey place) {
        String service = place.service;
        if (service != null) {
            watches.subscribers(place).forEach(watch -> watch.changed(service));
            watches.subscribers(new WatchKey(place.namespace, null)).forEach(watch -> watch.changed(service));
        }
    }

    /** Starts a watch once this member has reached the revision that the caller has already seen. */
    void open(Caller caller, WatchServicesRequest request, ServerCallStreamObserver<ByteString> call, Sources sources) {
        String namespace = caller.namespace();
        Requests.revision("at_least_revision", request.getAtLeastRevision());
        String service = null;
        switch (request.getScopeCase()) {
            case SERVICE -> service = InstanceRequests.service("service", request.getService());
            case ALL_INSTANCES, NAMES -> {}
            case SCOPE_NOT_SET ->
                throw InstanceRequests.invalid("scope", "not set", "one of service, all_instances, names");
        }
        if (count.incrementAndGet() > Limits.SERVICE_WATCHES) {
            count.decrementAndGet();
            throw DiscoveryService.tooManyWatches();
        }
        WatchKey place = new WatchKey(namespace, service);
        ServiceWatch watch = new ServiceWatch(
                call,
                new ServiceWatch.WatchScope(namespace, service, request.hasNames(), request.getNodes()),
                sources,
                executor);
        watch.listen();
        var unusedToo = watch.whenClosed().thenRun(() -> {
            count.decrementAndGet();
            watches.unsubscribe(place, watch);
        });
        ReadOptions read = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(request.getAtLeastRevision())
                .build();
        var unused = sources.records.fresh(read).whenComplete((revision, failure) -> {
            if (failure != null) {
                watch.fail(GrpcErrors.fromGrpc(failure));
                return;
            }
            watches.subscribe(place, watch);
            if (watch.whenClosed().isDone()) {
                watches.unsubscribe(place, watch);
                return;
            }
            // Start after subscribing, so that no change is missed in between.
            watch.start();
            if (stopped) {
                watch.stop();
            }
        });
    }

    /** Closes all current watches. */
    void closeAll(StoreException cause) {
        watches.forEach(watch -> watch.fail(cause));
    }

    int count() {
        return count.get();
    }

    /** Closes all current and future watches. */
    void stop() {
        stopped = true;
        watches.forEach(ServiceWatch::stop);
    }

    /**
     * The data that watches read.
     *
     * @param reached supplies the revision that the views have reached
     */
    record Sources(ServiceView view, Records records, LongSupplier reached, LongSupplier nanoClock) {
        Sources(ServiceView view, Records records, LongSupplier reached) {
            this(view, records, reached, System::nanoTime);
        }
    }
}
