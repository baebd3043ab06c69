package dev.store.server.consul.request;

import com.google.common.collect.Lists;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.server.consul.model.ConsulInstanceJson;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.discovery.directory.Aspect;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.collections.ConcatenatedList;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.ListBody;
import dev.store.server.kernel.http.PermissionChecks;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads services for the Consul routes, and watches them for blocking queries. */
public final class ServiceReads {

    private static final int CHECK_OVERHEAD_BYTES = 250;

    /** The memory that a list holds while it is sent. */
    private static final int HELD_PER_INSTANCE_BYTES = 24;

    private static final int HELD_PER_SERVICE_BYTES = 150;

    /** An event loop may filter this many instances itself. */
    private static final int INLINE_INSTANCES = 200;

    private ServiceReads() {}

    /**
     * The result of a read.
     *
     * @param nodes the records of all nodes, if all instances were read
     * @param index the revision of the last change of these services, including removals of instances
     */
    public record Result(List<InstanceState> instances, List<InstanceState> nodes, long index, long revision) {
        /** The index for the response. It is not lower than the client's, unless the cluster has not reached that. */
        public long index(long known) {
            return Math.max(index, known <= revision ? known : 0);
        }

        Result notBefore(long change) {
            return new Result(instances, nodes, Math.max(index, change), Math.max(revision, change));
        }

        public long estimatedBytes() {
            return ServiceReads.estimatedBytes(instances) + ServiceReads.estimatedBytes(nodes);
        }
    }

    /** The estimated size of the instances as JSON, in bytes. Counting stops once the response is large. */
    public static long estimatedBytes(List<InstanceState> instances) {
        long bytes = 0;
        for (int i = 0; i < instances.size() && bytes < LargeHttpResponses.BYTES; i++) {
            InstanceState state = instances.get(i);
            bytes += state.getSerializedSize()
                    + ConsulInstanceJson.OVERHEAD_BYTES
                    + (long) state.getChecksCount() * checkBytes(state.getInstance());
        }
        return bytes;
    }

    /** The estimated JSON size of one check, in bytes. Each check repeats the tags of its service. */
    private static int checkBytes(Instance instance) {
        return CHECK_OVERHEAD_BYTES
                + instance.getTagsList().stream().mapToInt(String::length).sum();
    }

    /** Whether a query for a name finds the registered instances of exactly one service. */
    public static boolean isSingle(ConsulRequest request, String service) {
        return otherSpellings(request, service).isEmpty() && !isMembers(request, service);
    }

    private static boolean isMembers(ConsulRequest request, String service) {
        return service.equalsIgnoreCase(ConsulBackend.MEMBERS)
                && request.remoteRegion().isEmpty();
    }

    private static List<String> otherSpellings(ConsulRequest request, String service) {
        return request.services().spellings(ConsulBackend.namespace(request), service).stream()
                .filter(name -> !name.equals(service))
                .toList();
    }

    /** All instances of the service with exactly this name, whatever their status. */
    public static CompletableFuture<Result> exactly(ConsulRequest request, String service) {
        return LargeHttpResponses.gather(request.context(), () -> resolve(request, request.readOptions(), service));
    }

    /** For a {@link BlockingQueries.Query}: the instances of the services with this name in any letter case that the caller may read. */
    public static CompletableFuture<Result> one(ConsulRequest request, ReadOptions read, String service) {
        return resolve(request, read, service).thenCompose(found -> {
            if (!ServiceDefinitionTranslator.isName(service) || isSingle(request, service)) {
                return CompletableFuture.completedFuture(found);
            }
            return request.backend().permissions(request).thenApply(permissions -> {
                Result all = ConsulBackend.find(
                        request.services(),
                        permissions.namespace(),
                        found.revision,
                        request.services().spellings(permissions.namespace(), service).stream()
                                .filter(name -> permissions.allows(AccessAction.ACCESS_ACTION_READ, name))
                                .toList(),
                        null);
                all = isMembers(request, service) ? withMembers(request, all) : all;
                LargeHttpResponses.need(request.context(), all.estimatedBytes());
                return all.notBefore(found.index);
            });
        });
    }

    private static Result withMembers(ConsulRequest request, Result found) {
        List<InstanceState> instances = new ConcatenatedList<>(
                List.of(found.instances, request.backend().members(ConsulBackend.namespace(request))));
        ResolvedService nodes = request.backend().services().nodes(ConsulBackend.namespace(request));
        long index = Math.max(found.index, nodes == null ? 0 : nodes.revision());
        return new Result(
                instances, nodes == null ? List.of() : nodes.instances(), index, Math.max(index, found.revision));
    }

    private static CompletableFuture<Result> resolve(ConsulRequest request, ReadOptions read, String service) {
        if (!ServiceDefinitionTranslator.isName(service)) {
            // Consul accepts any name, so an invalid name is treated as a service without instances.
            PermissionChecks.declarePublic(request.context());
            return CompletableFuture.completedFuture(new Result(List.of(), List.of(), 0, 0));
        }
        return lastChange(request, read, service).thenApply(last -> {
            Result found = ConsulBackend.find(
                            request.services(), ConsulBackend.namespace(request), last.revision, List.of(service), null)
                    .notBefore(last.index);
            LargeHttpResponses.need(request.context(), found.estimatedBytes());
            return found;
        });
    }

    /** The index of a service does not fall when the service expires. */
    private static long index(ConsulRequest request, String service, ResolveResponse response) {
        // The response is about the local instances, whose change is visible before the callers' snapshot is.
        ResolvedService called =
                request.failsOver() ? request.services().service(ConsulBackend.namespace(request), service) : null;
        if (called != null) {
            return called.revision();
        }
        return response.getKnown()
                ? response.getLastChangeRevision()
                : Math.min(absentRevision(request), response.getHeader().getRevision());
    }

    private static long absentRevision(ConsulRequest request) {
        return request.backend().services().absentRevision(ConsulBackend.namespace(request));
    }

    /** Reads only the revision of a service's last change, without its instances. */
    public static CompletableFuture<Result> lastChange(ConsulRequest request, ReadOptions read, String service) {
        ResolveRequest storeRequest = ServiceDirectory.probe(request.namespace(), service)
                .setFromRegion(request.sourceOf(service))
                .setRead(read)
                .build();
        return request.callWithoutDeadline(DiscoveryGrpc.getResolveMethod(), storeRequest)
                .thenApply(response -> new Result(
                        List.of(),
                        List.of(),
                        index(request, service, response),
                        response.getHeader().getRevision()));
    }

    /** All instances of a namespace, for a caller that may read all of its services. */
    public static CompletableFuture<Result> all(ConsulRequest request, ReadOptions read) {
        return request.backend()
                .requireAllServices(request)
                .thenCompose(permissions -> gather(request, read, permissions.namespace()));
    }

    /** Reads only the revision of an aspect of a namespace, for a caller that may read all of its services. */
    public static CompletableFuture<Result> lastChange(ConsulRequest request, ReadOptions read, Aspect aspect) {
        return request.backend()
                .requireAllServices(request)
                .thenCompose(permissions -> request.backend()
                        .awaitFresh(request, read)
                        .thenApply(revision -> {
                            long index = revision(request, permissions.namespace(), aspect);
                            return new Result(List.of(), List.of(), index, Math.max(revision, index));
                        }));
    }

    /** Like {@link #all}, but with only one node: its record and its instances, and the members. */
    public static CompletableFuture<Result> onNode(ConsulRequest request, ReadOptions read, String node) {
        return indexed(
                request,
                read,
                (services, namespace) -> Lists.transform(services.onHost(namespace, node), ResolvedInstance::state),
                (services, namespace) -> Stream.ofNullable(services.node(namespace, node))
                        .map(ResolvedInstance::state)
                        .toList());
    }

    /** Like {@link #all}, but with only enough instances to describe each node. */
    public static CompletableFuture<Result> nodes(ConsulRequest request, ReadOptions read) {
        return LargeHttpResponses.gather(
                request.context(),
                () -> lastChange(request, read, Aspect.ALL)
                        .thenApplyAsync(
                                last -> indexed(
                                        request,
                                        last,
                                        (services, namespace) -> Lists.transform(
                                                services.firstOnEachHost(namespace), ResolvedInstance::state),
                                        ServiceReads::nodeRecords),
                                request.context().blockingTaskExecutor()));
    }

    /** Like {@link #all}, but only with the instances and nodes that can have a check which is not passing. */
    public static CompletableFuture<Result> troubled(ConsulRequest request, ReadOptions read) {
        return indexed(
                request,
                read,
                (services, namespace) -> ConsulBackend.find(
                                services,
                                namespace,
                                0,
                                List.copyOf(services.troubled(namespace)),
                                ServiceReads::isTroubled)
                        .instances(),
                (services, namespace) -> services.troubled(namespace).contains(Instances.NODES)
                        ? LazyLists.filter(nodeRecords(services, namespace), ServiceReads::isTroubled)
                        : List.of());
    }

    private static boolean isTroubled(InstanceState state) {
        return state.getStatus() != HealthStatus.HEALTH_STATUS_PASSING
                || state.getInstance().getDraining();
    }

    private static List<InstanceState> nodeRecords(ServiceDirectory services, String namespace) {
        ResolvedService nodes = services.nodes(namespace);
        return nodes == null ? List.of() : nodes.instances();
    }

    /** Finds instances or the records of nodes in a namespace. */
    private interface Lookup extends BiFunction<ServiceDirectory, String, List<InstanceState>> {}

    private static CompletableFuture<Result> indexed(
            ConsulRequest request, ReadOptions read, Lookup instances, Lookup nodes) {
        return lastChange(request, read, Aspect.ALL).thenApply(last -> indexed(request, last, instances, nodes));
    }

    private static Result indexed(ConsulRequest request, Result last, Lookup instances, Lookup nodes) {
        ConsulBackend backend = request.backend();
        String namespace = ConsulBackend.namespace(request);
        Result found = new Result(
                new ConcatenatedList<>(
                        List.of(instances.apply(backend.services(), namespace), backend.members(namespace))),
                nodes.apply(backend.services(), namespace),
                last.index,
                last.revision);
        LargeHttpResponses.need(request.context(), found.estimatedBytes());
        retain(request, found, 0);
        return found;
    }

    /** The services that may have instances which the agent on the caller's host would list, and that the caller may read. */
    public static CompletableFuture<List<String>> namesAtAgent(ConsulRequest request, ConsulPermissions permissions) {
        ConsulBackend backend = request.backend();
        return backend.awaitFresh(request, request.readOptions())
                .thenCompose(_ -> backend.byAgent()
                        .find(
                                permissions.namespace(),
                                request.callerAddress(),
                                request.context().blockingTaskExecutor()))
                .thenApply(names -> names.stream()
                        .filter(name -> permissions.allows(AccessAction.ACCESS_ACTION_READ, name))
                        .toList());
    }

    /** The instances of some services that the agent on the caller's host would list. Call it inside {@link LargeHttpResponses#gather}. */
    public static CompletableFuture<List<InstanceState>> ofAgent(ConsulRequest request, List<String> services) {
        String namespace = ConsulBackend.namespace(request);
        long instances = services.stream()
                .flatMap(name -> Stream.ofNullable(request.backend().services().service(namespace, name)))
                .mapToLong(service -> service.instances().size())
                .sum();
        return CompletableFuture.supplyAsync(
                () -> ownInstances(request, namespace, services), executorFor(request, instances));
    }

    /** The executor that filters this many instances: the calling thread, unless they are many. */
    public static Executor executorFor(ConsulRequest request, long instances) {
        return instances <= INLINE_INSTANCES ? Runnable::run : request.context().blockingTaskExecutor();
    }

    private static List<InstanceState> ownInstances(ConsulRequest request, String namespace, List<String> services) {
        Result found = ConsulBackend.find(
                request.backend().services(),
                namespace,
                0,
                services,
                state -> InstanceIdLookup.isOwn(state, request.callerAddress()));
        LargeHttpResponses.need(request.context(), found.estimatedBytes());
        retain(request, found, services.size());
        return found.instances;
    }

    /** Reads every instance of the namespace, which takes too long for an event loop. */
    private static CompletableFuture<Result> gather(ConsulRequest request, ReadOptions read, String namespace) {
        return request.backend()
                .awaitFresh(request, read)
                .thenCompose(revision -> LargeHttpResponses.gather(
                        request.context(),
                        () -> CompletableFuture.supplyAsync(
                                () -> everyInstance(request, namespace, revision),
                                request.context().blockingTaskExecutor())));
    }

    private static Result everyInstance(ConsulRequest request, String namespace, long revision) {
        long index = revision(request, namespace, Aspect.ALL);
        Result services = ConsulBackend.find(
                        request.services(),
                        namespace,
                        revision,
                        request.services().populated(namespace),
                        null)
                .notBefore(index);
        Result found = request.remoteRegion().isEmpty() ? withMembers(request, services) : services;
        LargeHttpResponses.need(request.context(), found.estimatedBytes());
        retain(request, found, request.backend().services().populated(namespace).size());
        return found;
    }

    private static long revision(ConsulRequest request, String namespace, Aspect aspect) {
        if (!request.remoteRegion().isEmpty()) {
            request.backend().regions().requireCopy(namespace, request.remoteRegion());
        }
        return request.backend().services().revision(namespace, aspect);
    }

    private static void retain(ConsulRequest request, Result found, int services) {
        long instances = found.instances.size();
        ListBody.retain(
                request.context(),
                HELD_PER_INSTANCE_BYTES * instances + HELD_PER_SERVICE_BYTES * Math.min(services, instances));
    }

    /**
     * Waits for a change of the services with this name in any letter case. Of the spellings that are not registered
     * yet, only the given one and the one in lower case are watched.
     */
    public static BlockingQueries.Watch changesIgnoringCase(ConsulRequest request, String service) {
        return (index, changed) -> {
            changes(request, service).start(index, changed);
            Set<String> others = new TreeSet<>(otherSpellings(request, service));
            others.add(service.toLowerCase(Locale.ROOT));
            others.remove(service);
            if (others.isEmpty()) {
                return;
            }
            // If the caller cannot be identified, the first watch reports that.
            var _ = request.backend()
                    .permissions(request)
                    .thenAccept(permissions -> others.stream()
                            .filter(name -> permissions.allows(AccessAction.ACCESS_ACTION_READ, name))
                            .forEach(name -> changes(request, name, false).start(index, changed)));
        };
    }

    /** Waits for a change of one service, which need not exist. */
    public static BlockingQueries.Watch changes(ConsulRequest request, String service) {
        return changes(request, service, true);
    }

    /** Waits for a change of an aspect of the namespace. */
    public static BlockingQueries.Watch changes(ConsulRequest request, Aspect aspect) {
        return (index, changed) -> {
            var _ = request.backend().requireAllServices(request).whenComplete((permissions, failure) -> {
                if (failure != null) {
                    changed.completeExceptionally(failure);
                    return;
                }
                // Like every watch, this one counts against the quota, and fails when the member loses its leader.
                changes(request, ConsulBackend.MEMBERS, false).start(index, changed);
                request.backend()
                        .changes()
                        .await(
                                permissions.namespace(),
                                aspect,
                                index,
                                changed,
                                request.context().eventLoop());
            });
        };
    }

    /** @param mayHaveExpired whether an unknown service counts as changed if it can have been deleted after the index */
    private static BlockingQueries.Watch changes(ConsulRequest request, String name, boolean mayHaveExpired) {
        if (!ServiceDefinitionTranslator.isName(name)) {
            return (index, changed) -> {};
        }
        WatchServicesRequest storeRequest = WatchServicesRequest.newBuilder()
                .setNamespace(request.namespace())
                .setService(name)
                .setFromRegion(mayHaveExpired ? request.sourceOf(name) : "")
                .setLocalOnly(!request.failsOver())
                .build();
        return (index, changed) -> watch(request, storeRequest, changed, message -> {
            if (mayHaveExpired
                    && message.getComplete()
                    && absentRevision(request) > index
                    && request.services().service(ConsulBackend.namespace(request), name) == null) {
                changed.complete(absentRevision(request));
            }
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
            ConsulRequest request,
            WatchServicesRequest storeRequest,
            CompletableFuture<?> response,
            Predicate<WatchServicesResponse> isLast) {
        ClientCall<WatchServicesRequest, WatchServicesResponse> call =
                request.store().newCall(DiscoveryGrpc.getWatchServicesMethod(), request.options());
        ClientCalls.asyncServerStreamingCall(call, storeRequest, new StreamObserver<>() {
            @Override
            public void onNext(WatchServicesResponse message) {
                try {
                    if (!response.isDone() && isLast.test(message)) {
                        call.cancel("the blocking query has finished", null);
                    }
                } catch (RuntimeException e) {
                    response.completeExceptionally(e);
                }
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                response.completeExceptionally(Status.UNAVAILABLE.asRuntimeException());
            }
        });
        var _ = response.whenComplete((done, failure) -> call.cancel("the blocking query has finished", null));
    }
}
