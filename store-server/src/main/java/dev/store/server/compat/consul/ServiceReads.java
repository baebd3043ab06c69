package dev.store.server.compat.consul;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.server.core.http.LargeBodies;
import dev.store.server.core.http.PermissionChecks;
import dev.store.server.core.records.KnownService;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Reads services for the Consul routes, and watches them for blocking queries. */
final class ServiceReads {

    /**
     * A version that practically no instance has, so that a resolve returns no instances. Any that it does return are
     * ignored.
     */
    private static final String NO_VERSION = " none ";

    private static final int CHECK_FRAME_BYTES = 250;

    private ServiceReads() {}

    /**
     * The result of a read.
     *
     * @param nodes the records of all nodes, if all instances were read
     * @param index the revision of the last change of these services, including removals of instances
     */
    record Found(List<InstanceState> instances, List<InstanceState> nodes, long index, long revision) {
        /** The index for the response. It is not lower than the client's, unless the cluster has not reached that. */
        long index(long known) {
            return Math.max(index, known <= revision ? known : 0);
        }

        long weight() {
            return ServiceReads.weight(instances) + ServiceReads.weight(nodes);
        }
    }

    /** The estimated size of the instances as JSON, in bytes. */
    static long weight(List<InstanceState> instances) {
        return instances.stream()
                .mapToLong(state -> state.getSerializedSize()
                        + Shown.FRAME_BYTES
                        + (long) state.getChecksCount() * checkBytes(state.getInstance()))
                .sum();
    }

    /** Each check repeats the tags of its service. */
    private static int checkBytes(Instance instance) {
        return CHECK_FRAME_BYTES
                + instance.getTagsList().stream().mapToInt(String::length).sum();
    }

    /** Whether a query for a name finds the registered instances of exactly one service. */
    static boolean isSingle(Ask ask, String service) {
        return otherSpellings(ask, service).isEmpty() && !service.equalsIgnoreCase(Backend.MEMBERS);
    }

    private static List<String> otherSpellings(Ask ask, String service) {
        return ask.backend().services().spellings(Backend.namespace(ask), service).stream()
                .filter(name -> !name.equals(service))
                .toList();
    }

    /** All instances of the service with exactly this name, whatever their status. */
    static CompletableFuture<Found> exactly(Ask ask, String service) {
        return LargeBodies.gather(ask.context(), () -> resolve(ask, ask.read(), service));
    }

    /** For a {@link Waits.Query}: the instances of the services with this name in any letter case that the caller may read. */
    static CompletableFuture<Found> one(Ask ask, ReadOptions read, String service) {
        return resolve(ask, read, service).thenCompose(found -> {
            if (!Registration.isName(service) || isSingle(ask, service)) {
                return CompletableFuture.completedFuture(found);
            }
            return ask.backend().permissions(ask).thenApply(permissions -> {
                Found all = ask.backend()
                        .find(
                                permissions.namespace(),
                                found.revision,
                                ask.backend().services().spellings(permissions.namespace(), service).stream()
                                        .filter(name -> permissions.allows(AccessAction.ACCESS_ACTION_READ, name))
                                        .toList(),
                                state -> true);
                all = service.equalsIgnoreCase(Backend.MEMBERS) ? withMembers(ask, all) : all;
                LargeBodies.need(ask.context(), all.weight());
                return all;
            });
        });
    }

    private static Found withMembers(Ask ask, Found found) {
        List<InstanceState> instances = new ArrayList<>(found.instances);
        instances.addAll(ask.backend().members(Backend.namespace(ask)));
        KnownService nodes = ask.backend().services().nodes(Backend.namespace(ask));
        long index = Math.max(found.index, nodes == null ? 0 : nodes.revision());
        return new Found(
                instances, nodes == null ? List.of() : nodes.instances(), index, Math.max(index, found.revision));
    }

    private static CompletableFuture<Found> resolve(Ask ask, ReadOptions read, String service) {
        if (!Registration.isName(service)) {
            // Consul accepts any name, so an invalid name is treated as a service without instances.
            PermissionChecks.declarePublic(ask.context());
            return CompletableFuture.completedFuture(new Found(List.of(), List.of(), 0, 0));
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
                    List.of(),
                    response.getLastChangeRevision(),
                    response.getHeader().getRevision());
        });
    }

    /** Reads only the revision of a service's last change, without its instances. */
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
                        List.of(),
                        response.getLastChangeRevision(),
                        response.getHeader().getRevision()));
    }

    /** All instances of a namespace, for a caller that may read all of its services. */
    static CompletableFuture<Found> all(Ask ask, ReadOptions read) {
        return ask.backend()
                .requireAllServices(ask)
                .thenCompose(permissions -> gather(ask, read, permissions, state -> true, true));
    }

    /** The instances that match a predicate, which must select only those that the caller may read. */
    static CompletableFuture<Found> some(
            Ask ask, ReadOptions read, Permissions permissions, Predicate<InstanceState> wanted) {
        return gather(ask, read, permissions, wanted, false);
    }

    private static CompletableFuture<Found> gather(
            Ask ask, ReadOptions read, Permissions permissions, Predicate<InstanceState> wanted, boolean whole) {
        Backend backend = ask.backend();
        String namespace = permissions.namespace();
        return backend.fresh(ask, read)
                .thenCompose(revision -> LargeBodies.gather(
                        ask.context(),
                        () -> CompletableFuture.completedFuture(revision).thenApply(reached -> {
                            Found services = backend.find(
                                    namespace, reached, backend.services().names(namespace), wanted);
                            Found found = whole ? withMembers(ask, services) : services;
                            LargeBodies.need(ask.context(), found.weight());
                            return found;
                        })));
    }

    /**
     * Waits for a change of the services with this name in any letter case. Of the spellings that are not registered
     * yet, only the given one and the one in lower case are watched.
     */
    static Waits.Watch changesIgnoringCase(Ask ask, String service) {
        return (index, changed) -> {
            changes(ask, service).begin(index, changed);
            Set<String> others = new TreeSet<>(otherSpellings(ask, service));
            others.add(service.toLowerCase(Locale.ROOT));
            others.remove(service);
            if (others.isEmpty()) {
                return;
            }
            // If the caller cannot be identified, the first watch reports that.
            var unused = ask.backend().permissions(ask).thenAccept(permissions -> others.stream()
                    .filter(name -> permissions.allows(AccessAction.ACCESS_ACTION_READ, name))
                    .forEach(name -> changes(ask, name).begin(index, changed)));
        };
    }

    /** Waits for a change of one service, which need not exist. */
    static Waits.Watch changes(Ask ask, String service) {
        if (!Registration.isName(service)) {
            return (index, changed) -> {};
        }
        return changes(ask, WatchServicesRequest.newBuilder().setService(service));
    }

    /** Waits for a change of any service or node. */
    static Waits.Watch changes(Ask ask) {
        return changes(ask, WatchServicesRequest.newBuilder().setNames(true).setNodes(true));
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

    /** Watches services until the future completes. */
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
                        call.cancel("the blocking query has finished", null);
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
        var unused = answer.whenComplete((done, failure) -> call.cancel("the blocking query has finished", null));
    }
}
