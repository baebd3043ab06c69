package dev.store.server.compat.eureka;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.auth.ReadFilter;
import dev.store.server.core.http.AdapterCalls;
import dev.store.server.core.http.LargeHttpResponses;
import dev.store.server.core.http.NonStreamingService;
import dev.store.server.core.http.Utf8Targets;
import dev.store.server.core.records.Records;
import dev.store.server.core.records.ResolvedService;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The HTTP service for {@code /eureka/}. As in Eureka, responses are XML unless the client accepts JSON. */
final class EurekaService implements NonStreamingService {
    static final String PATH = "/eureka/";

    private static final String REPLICATION_HEADER = "x-netflix-discovery-replication";
    private static final String OVERRIDE_PARAMETER = "overriddenstatus";

    /** The {@code versions__delta} of a list that was selected by virtual address. */
    private static final long NO_VERSION = -1;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final AdapterCalls store;
    private final Authorizer authorizer;
    private final Applications applications;
    private final EurekaWrites writes;
    private final ApplicationListCache allApplications;
    private final ApplicationListCache delta;

    EurekaService(
            AdapterCalls store,
            Applications applications,
            RecentChanges changes,
            Authorizer authorizer,
            Records records) {
        this.authorizer = authorizer;
        this.store = store;
        this.applications = applications;
        this.writes = new EurekaWrites(applications, records, System::currentTimeMillis);
        this.allApplications =
                new ApplicationListCache(changes::registryVersion, () -> applications.list(instance -> true, 1));
        this.delta = new ApplicationListCache(changes::deltaVersion, changes::list);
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
                    ? LargeHttpResponses.gather(context, () -> read(context, route, json))
                    : request.aggregate().thenCompose(body -> applyWrite(context, route, body.content(), json));
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return HttpResponse.of(response.exceptionally(failure -> {
            EurekaException error = EurekaException.of(failure);
            return HttpResponse.of(HttpStatus.valueOf(error.status()), MediaType.PLAIN_TEXT_UTF_8, error.text());
        }));
    }

    private CompletableFuture<HttpResponse> read(ServiceRequestContext context, EurekaRoute route, boolean json) {
        return switch (route.operation()) {
            case GET_ALL -> list(context, json, () -> allApplications.bytes(json));
            case GET_DELTA -> list(context, json, () -> delta.bytes(json));
            case GET_VIP, GET_SECURE_VIP -> {
                boolean secure = route.operation() == EurekaRoute.Operation.GET_SECURE_VIP;
                Predicate<EurekaInstance> wanted = instance -> instance.hasVip(route.name(), secure);
                yield list(context, json, () -> bytes(applications.list(wanted, NO_VERSION), json));
            }
            case GET_BY_ID ->
                list(
                        context,
                        json,
                        () -> bytes(root("instance", byId(route.name()).json()), json));
            default -> application(context, route, json);
        };
    }

    private EurekaInstance byId(String id) {
        return applications
                .all()
                .filter(instance -> instance.id().equals(id))
                .findFirst()
                .orElseThrow(EurekaException::notFound);
    }

    /** A list can be large, so it is serialized off the event loops. */
    private CompletableFuture<HttpResponse> list(
            ServiceRequestContext context, boolean json, Supplier<HttpData> bytes) {
        return requireRead(context, NameRange.ALL)
                .thenApplyAsync(done -> response(context, bytes.get(), json), context.blockingTaskExecutor());
    }

    private CompletableFuture<HttpResponse> application(
            ServiceRequestContext context, EurekaRoute route, boolean json) {
        return requireRead(context, NameRange.of(EurekaRegistration.service(route.name())))
                .thenApply(caller -> {
                    List<ResolvedService> found = permitted(context, caller, route.name(), RequiredPermission::read);
                    if (route.operation() == EurekaRoute.Operation.GET_INSTANCE) {
                        EurekaInstance instance = Applications.find(found, route.id());
                        if (instance == null) {
                            throw EurekaException.notFound();
                        }
                        return response(context, bytes(root("instance", instance.json()), json), json);
                    }
                    Collection<EurekaInstance> instances =
                            Applications.instances(found).values();
                    if (instances.isEmpty()) {
                        throw EurekaException.notFound();
                    }
                    ObjectNode application =
                            Applications.application(EurekaInstance.application(route.name()), instances);
                    return response(context, bytes(root("application", application), json), json);
                });
    }

    /** A permission for some services of a namespace. */
    private interface Permission {
        RequiredPermission of(AccessKind kind, String namespace, NameRange names);
    }

    /** The services of an application, without those that differ in letter case and belong to another tenant. */
    private List<ResolvedService> permitted(
            ServiceRequestContext context, Caller caller, String application, Permission permission) {
        ReadFilter filter = authorizer.filter(caller, context.method() + " " + context.path());
        return applications.of(application).stream()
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
                    () -> permitted(context, caller, route.name(), RequiredPermission::any));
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
                            bytes(root("instance", newer.get().json()), json)));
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

    static HttpData bytes(ObjectNode tree, boolean json) {
        try {
            return json ? HttpData.wrap(JSON.writeValueAsBytes(tree)) : HttpData.ofUtf8(EurekaXml.write(tree));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write the response as JSON", e);
        }
    }

    private static HttpResponse response(ServiceRequestContext context, HttpData bytes, boolean json) {
        LargeHttpResponses.need(context, bytes.length());
        return LargeHttpResponses.send(context, type(json), bytes);
    }

    private static MediaType type(boolean json) {
        return json ? MediaType.JSON : MediaType.APPLICATION_XML_UTF_8;
    }
}
