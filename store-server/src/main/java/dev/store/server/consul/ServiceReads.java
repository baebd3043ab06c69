package dev.store.server.consul;

import dev.store.api.Limits;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.server.http.LargeBodies;
import dev.store.server.http.PermissionChecks;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Reads services, and waits for their changes. */
final class ServiceReads {
    /** What the registry takes as a name. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:@-]{1," + Limits.DISCOVERY_NAME_CHARACTERS + "}");

    /** Keeps an answer short: instances are hardly called so, and would not be looked at. */
    private static final String NO_VERSION = " none ";

    private ServiceReads() {}

    /**
     * Instances as they were at some moment.
     *
     * @param services names, with those that have no instances
     * @param index that of the last change of any of them, also of those that are gone
     */
    record Found(List<InstanceState> instances, List<String> services, long index, long revision) {
        /** The index to tell, for one who knows another. */
        long index(long known) {
            return Math.max(index, known <= revision ? known : 0);
        }

        long weight() {
            return ServiceReads.weight(instances);
        }
    }

    /** About as many bytes are to be written as JSON. */
    private static long weight(List<InstanceState> instances) {
        return instances.stream()
                .mapToLong(state -> state.getInstance().getSerializedSize() + Shown.FRAME_BYTES)
                .sum();
    }

    /** All instances of one service, whatever their status. */
    static CompletableFuture<Found> one(Ask ask, String service) {
        return LargeBodies.gather(ask.context(), () -> one(ask, ask.read(), service));
    }

    /** The same for a {@link Waits.Query}. */
    static CompletableFuture<Found> one(Ask ask, ReadOptions read, String service) {
        if (!NAME.matcher(service).matches()) {
            // Consul takes any name, so that its clients take this for a service that nobody has registered yet.
            PermissionChecks.declarePublic(ask.context());
            return CompletableFuture.completedFuture(new Found(List.of(), List.of(service), 0, 0));
        }
        ResolveRequest request = ResolveRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setRead(read)
                .setService(service)
                .setEvery(true)
                .build();
        return ask.look(DiscoveryGrpc.getResolveMethod(), request).thenApply(response -> {
            LargeBodies.need(ask.context(), weight(response.getInstancesList()));
            return new Found(
                    response.getInstancesList(),
                    List.of(service),
                    response.getLastChangeRevision(),
                    response.getHeader().getRevision());
        });
    }

    /** When one service changed last, without its instances. */
    static CompletableFuture<Found> lastChange(Ask ask, ReadOptions read, String service) {
        ResolveRequest request = ResolveRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setRead(read)
                .setService(service)
                .setVersion(NO_VERSION)
                .build();
        return ask.look(DiscoveryGrpc.getResolveMethod(), request)
                .thenApply(response -> new Found(
                        List.of(),
                        List.of(service),
                        response.getLastChangeRevision(),
                        response.getHeader().getRevision()));
    }

    /** All instances of a namespace, for a caller that may read all of its services. */
    static CompletableFuture<Found> all(Ask ask, ReadOptions read) {
        return ask.backend()
                .requireAllServices(ask)
                .thenCompose(permissions -> some(ask, read, permissions, service -> true));
    }

    /** The instances of the wanted services. The predicate must select only services that the caller may know of. */
    static CompletableFuture<Found> some(Ask ask, ReadOptions read, Permissions permissions, Predicate<String> wanted) {
        return ask.backend()
                .fresh(ask, read)
                .thenCompose(
                        revision -> LargeBodies.gather(ask.context(), () -> CompletableFuture.completedFuture(revision)
                                .thenApply(reached -> {
                                    Found found = ask.backend().find(permissions.namespace(), reached, wanted);
                                    LargeBodies.need(ask.context(), found.weight());
                                    return found;
                                })));
    }

    /** Waits for a change of one service, which need not exist. */
    static Waits.Watch changes(Ask ask, String service) {
        if (!NAME.matcher(service).matches()) {
            return (index, changed) -> {};
        }
        return changes(ask, WatchServicesRequest.newBuilder().setService(service));
    }

    /** Waits for a change of any service. */
    static Waits.Watch changes(Ask ask) {
        return changes(ask, WatchServicesRequest.newBuilder().setNames(true));
    }

    private static Waits.Watch changes(Ask ask, WatchServicesRequest.Builder request) {
        return (index, changed) ->
                watch(ask, request.setNamespace(ask.namespace()).build(), changed, message -> {
                    for (ServiceSummary service : message.getServicesList()) {
                        if (service.getLastChangeRevision() > index) {
                            changed.complete(service.getLastChangeRevision());
                        }
                    }
                    if (message.getServicesRemovedCount() > 0) {
                        changed.complete(message.getRevision());
                    }
                    return changed.isDone();
                });
    }

    /** Follows services until there is an answer. */
    private static void watch(
            Ask ask,
            WatchServicesRequest request,
            CompletableFuture<?> answer,
            Predicate<WatchServicesResponse> isLast) {
        ClientCall<WatchServicesRequest, WatchServicesResponse> call =
                ask.store().newCall(DiscoveryGrpc.getWatchServicesMethod(), ask.options());
        ClientCalls.asyncServerStreamingCall(call, request, new StreamObserver<>() {
            @Override
            public void onNext(WatchServicesResponse message) {
                try {
                    if (!answer.isDone() && isLast.test(message)) {
                        call.cancel("has been answered", null);
                    }
                } catch (RuntimeException e) {
                    answer.completeExceptionally(e);
                }
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                answer.completeExceptionally(Status.UNAVAILABLE.asRuntimeException());
            }
        });
        var unused = answer.whenComplete((done, failure) -> call.cancel("has been answered", null));
    }
}
