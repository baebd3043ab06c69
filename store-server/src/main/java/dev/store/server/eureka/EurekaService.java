package dev.store.server.eureka;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.Demand;
import dev.store.raft.access.NameSpan;
import dev.store.server.edge.Gate;
import dev.store.server.edge.ReadFilter;
import dev.store.server.http.Calls;
import dev.store.server.http.LargeBodies;
import dev.store.server.http.Utf8Targets;
import dev.store.server.http.WholeAnswers;
import dev.store.server.records.KnownService;
import dev.store.server.records.Records;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Takes requests below {@code /eureka/}, and writes the answers as Eureka does: XML, or JSON for those who accept it. */
final class EurekaService implements WholeAnswers {
    static final String PATH = "/eureka/";

    /** The same in front of paths of Eureka's own second version, which changed nothing here. */
    private static final String VERSION = "v2/";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Calls store;
    private final Gate gate;
    private final Applications applications;
    private final RecentChanges changes;
    private final Changing changing;
    private final WholeList whole;

    EurekaService(Calls store, Applications applications, RecentChanges changes, Gate gate, Records records) {
        this.gate = gate;
        this.store = store;
        this.applications = applications;
        this.changes = changes;
        this.changing = new Changing(records);
        this.whole = new WholeList(changes::version, () -> applications.list(shown -> true));
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        if (!Utf8Targets.isValid(context)) {
            return HttpResponse.of(HttpStatus.BAD_REQUEST, MediaType.PLAIN_TEXT_UTF_8, Utf8Targets.ERROR);
        }
        String path = context.decodedPath().substring(PATH.length());
        List<String> parts = List.of((path.startsWith(VERSION) ? path.substring(VERSION.length()) : path).split("/"));
        boolean json = request.headers().get(HttpHeaderNames.ACCEPT, "").contains("json");
        CompletableFuture<HttpResponse> answer;
        try {
            answer = request.method() == HttpMethod.GET
                    ? LargeBodies.gather(context, () -> read(context, parts, json))
                    : request.aggregate().thenCompose(whole -> change(context, parts, whole.content()));
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return HttpResponse.of(answer.exceptionally(failure -> {
            EurekaException error = EurekaException.of(failure);
            return HttpResponse.of(HttpStatus.valueOf(error.status()), MediaType.PLAIN_TEXT_UTF_8, error.text());
        }));
    }

    private CompletableFuture<HttpResponse> read(ServiceRequestContext context, List<String> parts, boolean json) {
        String what = parts.get(0);
        if (what.equals("apps") && parts.size() == 1) {
            return list(context, json, () -> whole.bytes(json));
        }
        if (what.equals("apps") && parts.size() == 2 && parts.get(1).equals("delta")) {
            return list(context, json, () -> bytes(changes.list(), json));
        }
        if (what.equals("apps") && parts.size() <= 3) {
            return application(context, parts, json);
        }
        if (parts.size() != 2) {
            throw EurekaException.notFound();
        }
        String name = parts.get(1);
        return switch (what) {
            case "vips", "svips" ->
                list(context, json, () -> {
                    ObjectNode found = applications.list(shown -> shown.hasVip(name, what.equals("svips")));
                    if (found.path("applications").path("application").isEmpty()) {
                        throw EurekaException.notFound();
                    }
                    return bytes(found, json);
                });
            case "instances" ->
                list(context, json, () -> {
                    for (KnownService service : applications.all()) {
                        Shown shown = applications.find(service.name(), name);
                        if (shown != null) {
                            return bytes(root("instance", shown.json("ADDED")), json);
                        }
                    }
                    throw EurekaException.notFound();
                });
            default -> throw EurekaException.notFound();
        };
    }

    /** What may be long is written beside the event loops. */
    private CompletableFuture<HttpResponse> list(
            ServiceRequestContext context, boolean json, Supplier<HttpData> bytes) {
        return may(context, NameSpan.ALL)
                .thenApplyAsync(done -> response(context, bytes.get(), json), context.blockingTaskExecutor());
    }

    private CompletableFuture<HttpResponse> application(
            ServiceRequestContext context, List<String> parts, boolean json) {
        String name = parts.get(1);
        return may(context, NameSpan.of(Registration.service(name))).thenApply(caller -> {
            List<KnownService> found = permitted(context, caller, name, Demand::read);
            if (parts.size() == 3) {
                Shown shown = Applications.find(found, parts.get(2));
                if (shown == null) {
                    throw EurekaException.notFound();
                }
                return response(context, bytes(root("instance", shown.json("ADDED")), json), json);
            }
            if (found.stream().allMatch(service -> service.instances().isEmpty())) {
                throw EurekaException.notFound();
            }
            return response(
                    context,
                    bytes(root("application", applications.application(Shown.application(name), found)), json),
                    json);
        });
    }

    /** A permission for some services of a namespace. */
    private interface Permission {
        Demand of(AccessKind kind, String namespace, NameSpan names);
    }

    /** The services of an application, without those that differ in letter case and belong to another tenant. */
    private List<KnownService> permitted(
            ServiceRequestContext context, Caller caller, String application, Permission permission) {
        ReadFilter filter = gate.filter(caller, context.method() + " " + context.path());
        return applications.of(application).stream()
                .filter(service -> filter.allows(permission.of(
                        AccessKind.ACCESS_KIND_SERVICES, Applications.NAMESPACE, NameSpan.of(service.name()))))
                .toList();
    }

    private CompletableFuture<Caller> may(ServiceRequestContext context, NameSpan names) {
        return store.admit(context, Demand.read(AccessKind.ACCESS_KIND_SERVICES, Applications.NAMESPACE, names));
    }

    private CompletableFuture<HttpResponse> change(
            ServiceRequestContext context, List<String> parts, HttpData content) {
        if (!parts.get(0).equals("apps") || parts.size() < 2 || parts.size() > 4) {
            throw EurekaException.notFound();
        }
        // Checked first, so that the status does not tell other callers whether the instance exists.
        String application = parts.get(1);
        Demand any = Demand.any(
                AccessKind.ACCESS_KIND_SERVICES,
                Applications.NAMESPACE,
                NameSpan.of(Registration.service(application)));
        return store.admit(context, any).thenCompose(caller -> {
            Changing.Asked asked = new Changing.Asked(
                    store.by(context),
                    application,
                    parts.size() == 2 ? "" : parts.get(2),
                    () -> permitted(context, caller, application, Demand::any));
            return change(context, parts, content, asked);
        });
    }

    private CompletableFuture<HttpResponse> change(
            ServiceRequestContext context, List<String> parts, HttpData content, Changing.Asked asked) {
        String last = parts.size() == 4 ? parts.get(3) : "";
        CompletableFuture<?> done =
                switch (context.method() + (parts.size() == 2 ? "" : " id") + (last.isEmpty() ? "" : " " + last)) {
                    case "POST" -> changing.register(asked, form(content));
                    case "PUT id" -> changing.renew(asked, context.queryParams());
                    case "DELETE id" -> changing.cancel(asked);
                    case "PUT id status" ->
                        changing.override(asked, context.queryParams().get("value", ""));
                    case "DELETE id status" -> changing.override(asked, "");
                    case "PUT id metadata" -> changing.addMetadata(asked, context.queryParams());
                    default -> throw new EurekaException(405, "method " + context.method() + " not allowed");
                };
        HttpStatus status = parts.size() == 2 ? HttpStatus.NO_CONTENT : HttpStatus.OK;
        return done.thenApply(changed -> HttpResponse.of(status));
    }

    /** The tree of a form in JSON or XML, whichever it looks like. */
    static JsonNode form(HttpData content) {
        byte[] bytes = content.array();
        for (byte each : bytes) {
            if (each == '<') {
                return Xml.read(bytes);
            }
            if (each == '{') {
                break;
            }
        }
        try {
            JsonNode form = JSON.readTree(bytes);
            return form == null ? JsonNodeFactory.instance.missingNode() : form;
        } catch (JsonProcessingException e) {
            throw EurekaException.badRequest("JSON: cannot be read at line "
                    + (e.getLocation() == null ? 1 : e.getLocation().getLineNr()));
        } catch (IOException e) {
            throw EurekaException.badRequest("JSON: cannot be read");
        }
    }

    private static ObjectNode root(String name, ObjectNode value) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.set(name, value);
        return root;
    }

    static HttpData bytes(ObjectNode tree, boolean json) {
        try {
            return json ? HttpData.wrap(JSON.writeValueAsBytes(tree)) : HttpData.ofUtf8(Xml.write(tree));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("an answer cannot be written as JSON", e);
        }
    }

    private static HttpResponse response(ServiceRequestContext context, HttpData bytes, boolean json) {
        LargeBodies.need(context, bytes.length());
        return LargeBodies.send(context, json ? MediaType.JSON : MediaType.APPLICATION_XML_UTF_8, bytes);
    }
}
