package dev.store.server.eureka;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.ClassifiedService;
import dev.store.server.kernel.http.EncodedBody;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.ListBody;
import dev.store.server.kernel.http.NonStreamingService;
import dev.store.server.kernel.http.ResponseCache;
import dev.store.server.kernel.http.Utf8Targets;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.Records;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The HTTP service for {@code /eureka/}. As in Eureka, responses are XML unless the client accepts JSON. */
final class EurekaService implements NonStreamingService, ClassifiedService {
    static final String PATH = "/eureka/";
    private static final Logger LOG = LoggerFactory.getLogger(EurekaService.class);

    private static final String REPLICATION_HEADER = "x-netflix-discovery-replication";
    private static final String OVERRIDE_PARAMETER = "overriddenstatus";

    /** The {@code versions__delta} of a list that was selected by virtual address. */
    private static final long NO_VERSION = -1;

    /** The least size of an instance's document. */
    private static final int DOCUMENT_BYTES = 600;

    /** The memory that a list holds for each of its applications. */
    private static final int APPLICATION_BYTES = 200;

    private final AdapterCalls store;
    private final Authorizer authorizer;
    private final Records records;
    /** As callers get them, with failover. */
    private final Applications applications;

    /** As Prometheus gets them. */
    private final Applications inventory;

    /** Those that writes can name. */
    private final Applications local;

    private final EurekaWrites writes;
    private final RecentChanges changes;
    private final ResponseCache<ListKey> lists = new ResponseCache<>();

    /** @param selection what selects the instances, apart from the route */
    private record ListKey(EurekaRoute route, boolean json, Object selection) {}

    EurekaService(
            AdapterCalls store,
            Applications applications,
            Applications inventory,
            Applications local,
            RecentChanges changes,
            Authorizer authorizer,
            Records records) {
        this.authorizer = authorizer;
        this.records = records;
        this.store = store;
        this.applications = applications;
        this.local = local;
        this.inventory = inventory;
        this.writes = new EurekaWrites(local, records, System::currentTimeMillis);
        this.changes = changes;
    }

    @Override
    public ExchangeType exchangeType(RoutingContext request) {
        return request.method() == HttpMethod.GET
                ? ExchangeType.BIDI_STREAMING
                : NonStreamingService.super.exchangeType(request);
    }

    @Override
    public WorkClass workClass(ServiceRequestContext request) {
        try {
            return EurekaRoute.of(request.method(), request.path().substring(PATH.length()))
                    .work();
        } catch (EurekaException | IllegalArgumentException noRoute) {
            return WorkClass.CHANGE;
        }
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        if (!Utf8Targets.isValid(context)) {
            return HttpResponse.of(HttpStatus.BAD_REQUEST, MediaType.PLAIN_TEXT_UTF_8, Utf8Targets.ERROR);
        }
        boolean json = request.headers().get(HttpHeaderNames.ACCEPT, "").contains("json");
        CompletableFuture<HttpResponse> response;
        try {
            EurekaRoute route = EurekaRoute.of(request.method(), context.path().substring(PATH.length()));
            response = route.isRead()
                    ? whenLoaded(context).thenCompose(_ -> gather(context, route, json))
                    : request.aggregate().thenCompose(body -> applyWrite(context, route, body.content(), json));
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return HttpResponse.of(response.exceptionally(failure -> {
            EurekaException error = EurekaException.of(failure);
            if (error.status() == 500) {
                LOG.error("Eureka request failed: path={}", context.path(), failure);
            }
            return HttpResponse.of(HttpStatus.valueOf(error.status()), MediaType.PLAIN_TEXT_UTF_8, error.text());
        }));
    }

    /** A client replaces its copy of the registry with the response, so a member must not answer before it has loaded the services. */
    private CompletableFuture<Long> whenLoaded(ServiceRequestContext context) {
        CompletableFuture<Long> loaded = records.freshForClient(Reads.LOCAL);
        return loaded.isDone() ? loaded : loaded.thenApplyAsync(revision -> revision, context.eventLoop());
    }

    /**
     * A full fetch may wait for its turn to build the list. Any list that was begun since it arrived then serves it too. Otherwise,
     * while the registry changes, each waiting client would build its own.
     */
    private CompletableFuture<HttpResponse> gather(ServiceRequestContext context, EurekaRoute route, boolean json) {
        long arrivedAt = route.operation() == EurekaRoute.Operation.GET_ALL ? changes.registryVersion() : 0;
        return LargeHttpResponses.gather(context, () -> read(context, route, json, arrivedAt));
    }

    private CompletableFuture<HttpResponse> read(
            ServiceRequestContext context, EurekaRoute route, boolean json, long arrivedAt) {
        // The hash in front of a list takes a pass over all its instances.
        context.setRequestTimeout(TimeoutMode.SET_FROM_START, ListBody.TIMEOUT);
        return switch (route.operation()) {
            case GET_ALL -> {
                Applications shown = takesInventory(context) ? inventory : applications;
                yield requireRead(context, NameRange.ALL)
                        .thenCompose(_ -> list(
                                context,
                                new ListKey(route, json, takesInventory(context)),
                                arrivedAt,
                                changes.registryVersion(),
                                () -> shown.list(shown.names(), _ -> true, 1, accountant(context))));
            }
            case GET_DELTA ->
                requireRead(context, NameRange.ALL)
                        .thenCompose(_ -> changes.currentVersion(context.blockingTaskExecutor()))
                        .thenCompose(version -> list(
                                context,
                                new ListKey(route, json, ""),
                                version,
                                version,
                                () -> changes.list(accountant(context))));
            case GET_VIP, GET_SECURE_VIP ->
                requireRead(context, NameRange.ALL)
                        .thenCompose(_ -> applications.withVip(route.name(), context.blockingTaskExecutor()))
                        .thenCompose(names -> vip(context, route, names, json));
            case GET_BY_ID ->
                requireRead(context, NameRange.ALL)
                        .thenApplyAsync(
                                _ -> instance(
                                        context, inventory.withId(route.name()).orElse(null), json),
                                context.blockingTaskExecutor());
            default ->
                requireRead(context, NameRange.of(EurekaRegistration.service(route.name())))
                        .thenCompose(caller -> application(
                                context,
                                route,
                                permitted(
                                        context,
                                        caller,
                                        (route.operation() == EurekaRoute.Operation.GET_INSTANCE
                                                        ? inventory
                                                        : applications)
                                                .of(route.name()),
                                        RequiredPermission::read),
                                json));
        };
    }

    /** Prometheus reads the same list as callers do, and only its user agent tells it from them. */
    private static boolean takesInventory(ServiceRequestContext context) {
        return context.request().headers().get(HttpHeaderNames.USER_AGENT, "").startsWith("Prometheus/");
    }

    /** Accounts for the applications that are added to a list, by the number of their instances. */
    private static IntConsumer accountant(ServiceRequestContext context) {
        AtomicLong total = new AtomicLong();
        return instances -> {
            LargeHttpResponses.need(context, total.addAndGet(instances) * DOCUMENT_BYTES);
            ListBody.retain(context, APPLICATION_BYTES + (long) Integer.BYTES * instances);
        };
    }

    private static HttpResponse instance(
            ServiceRequestContext context, @Nullable EurekaInstance instance, boolean json) {
        if (instance == null) {
            throw EurekaException.notFound();
        }
        return body(root("instance", instance.json()), json).send(context, type(json));
    }

    /** A list can be large, so it is encoded off the event loops, and once for each version. A cached one may be as old as {@code oldest}. */
    private CompletableFuture<HttpResponse> list(
            ServiceRequestContext context, ListKey key, long oldest, long version, Supplier<ObjectNode> list) {
        EncodedBody cached = lists.find(key, oldest, version);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached.send(context, type(key.json)));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    Supplier<ObjectNode> tree = Suppliers.memoize(list::get)::get;
                    EncodedBody built = lists.build(key, version, () -> chunks(tree.get(), key.json));
                    return built == null
                            ? body(tree.get(), key.json).send(context, type(key.json))
                            : built.send(context, type(key.json));
                },
                context.blockingTaskExecutor());
    }

    /** Like the other overload, for a list that depends only on some services. */
    private CompletableFuture<HttpResponse> list(
            ServiceRequestContext context,
            EurekaRoute route,
            boolean json,
            List<ResolvedService> services,
            Supplier<ObjectNode> list) {
        long version = ResolvedService.version(services.stream());
        return list(
                context,
                new ListKey(
                        route,
                        json,
                        services.stream().map(ResolvedService::name).toList()),
                version,
                version,
                list);
    }

    private CompletableFuture<HttpResponse> vip(
            ServiceRequestContext context, EurekaRoute route, Set<String> names, boolean json) {
        boolean secure = route.operation() == EurekaRoute.Operation.GET_SECURE_VIP;
        return list(
                context,
                route,
                json,
                names.stream().flatMap(name -> applications.of(name).stream()).toList(),
                () -> applications.list(
                        names, instance -> instance.hasVip(route.name(), secure), NO_VERSION, accountant(context)));
    }

    private CompletableFuture<HttpResponse> application(
            ServiceRequestContext context, EurekaRoute route, List<ResolvedService> found, boolean json) {
        if (route.operation() == EurekaRoute.Operation.GET_INSTANCE) {
            return CompletableFuture.completedFuture(instance(context, inventory.find(found, route.id()), json));
        }
        return list(context, route, json, found, () -> {
            List<EurekaInstance> instances = Applications.select(found, _ -> true);
            accountant(context).accept(instances.size());
            if (instances.isEmpty()) {
                throw EurekaException.notFound();
            }
            return root(
                    "application",
                    Applications.application(
                            EurekaInstance.application(route.name()),
                            Lists.transform(instances, EurekaInstance::json)));
        });
    }

    /** A permission for some services of a namespace. */
    private interface Permission {
        RequiredPermission of(AccessKind kind, String namespace, NameRange names);
    }

    /** The services of an application, without those that differ in letter case and belong to another tenant. */
    private List<ResolvedService> permitted(
            ServiceRequestContext context, Caller caller, List<ResolvedService> services, Permission permission) {
        ReadFilter filter = authorizer.filter(caller, context.method() + " " + context.path());
        return services.stream()
                .filter(service -> filter.allows(permission.of(
                        AccessKind.ACCESS_KIND_SERVICES, Applications.NAMESPACE, NameRange.of(service.name()))))
                .toList();
    }

    private CompletableFuture<Caller> requireRead(ServiceRequestContext context, NameRange names) {
        return store.authorize(
                context, RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, Applications.NAMESPACE, names));
    }

    private CompletableFuture<HttpResponse> applyWrite(
            ServiceRequestContext context, EurekaRoute route, HttpData content, boolean json) {
        // Checked first, so that the status does not tell other callers whether the instance exists.
        RequiredPermission any = RequiredPermission.any(
                AccessKind.ACCESS_KIND_SERVICES,
                Applications.NAMESPACE,
                NameRange.of(EurekaRegistration.service(route.name())));
        return store.authorize(context, any).thenCompose(caller -> {
            EurekaWrites.WriteRequest write = new EurekaWrites.WriteRequest(
                    store.channelFor(context),
                    route.name(),
                    route.id(),
                    context.queryParams(),
                    "true".equals(context.request().headers().get(REPLICATION_HEADER)),
                    () -> permitted(context, caller, local.of(route.name()), RequiredPermission::any));
            return switch (route.operation()) {
                case REGISTER ->
                    writes.register(write, parseRegistration(content)).thenApply(done -> empty(HttpStatus.NO_CONTENT));
                case RENEW -> renew(context, write, json);
                case CANCEL -> ok(writes.cancel(write));
                case SET_OVERRIDE -> ok(writes.setOverride(write));
                case REMOVE_OVERRIDE -> ok(writes.removeOverride(write));
                case ADD_METADATA -> ok(writes.addMetadata(write));
                default -> throw new IllegalStateException(route.operation() + " is a read");
            };
        });
    }

    private CompletableFuture<HttpResponse> renew(
            ServiceRequestContext context, EurekaWrites.WriteRequest write, boolean json) {
        String override = write.params().get(OVERRIDE_PARAMETER, EurekaStatus.UNKNOWN.name());
        if (write.replicated() && !override.equals(EurekaStatus.UNKNOWN.name())) {
            throw EurekaException.badRequest(
                    OVERRIDE_PARAMETER + ": not supported in a replicated renewal; set it with PUT apps/APP/ID/status");
        }
        return writes.renew(write).thenCompose(newer -> {
            if (newer.isEmpty()) {
                return CompletableFuture.completedFuture(empty(HttpStatus.OK));
            }
            // The response shows the instance, for which the permission to write is not enough.
            return requireRead(context, NameRange.of(newer.get().instance().getService()))
                    .thenApply(caller -> HttpResponse.of(
                            HttpStatus.CONFLICT,
                            type(json),
                            body(root("instance", newer.get().json()), json).head()));
        });
    }

    private static CompletableFuture<HttpResponse> ok(CompletableFuture<?> applyWrite) {
        return applyWrite.thenApply(done -> empty(HttpStatus.OK));
    }

    private static HttpResponse empty(HttpStatus status) {
        return HttpResponse.of(ResponseHeaders.of(status));
    }

    /** The tree of a registration in JSON or XML. */
    static JsonNode parseRegistration(HttpData content) {
        return RegistrationParser.read(content.array());
    }

    private static ObjectNode root(String name, ObjectNode value) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.set(name, value);
        return root;
    }

    static ListBody body(ObjectNode tree, boolean json) {
        return ListBody.of(chunks(tree, json));
    }

    static Iterator<HttpData> chunks(ObjectNode tree, boolean json) {
        return json ? new JsonChunks(tree, false) : EurekaXml.chunks(tree);
    }

    private static MediaType type(boolean json) {
        return json ? MediaType.JSON : MediaType.APPLICATION_XML_UTF_8;
    }
}
