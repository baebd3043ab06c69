package dev.store.server.spring;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigInstance;
import dev.store.server.http.Calls;
import dev.store.server.http.HttpErrors;
import dev.store.server.http.LargeBodies;
import dev.store.server.http.Utf8Targets;
import dev.store.server.http.WholeAnswers;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes requests below {@code /spring/}, as a server of Spring Cloud Config does. */
final class SpringService implements WholeAnswers {
    static final String PATH = "/spring/";

    /** The group of applications that name no label. */
    static final String GROUP = "spring";

    /** Where clients of Spring Cloud Config put a token. */
    private static final String TOKEN = "x-config-token";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Calls store;

    SpringService(Calls store) {
        this.store = store;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        if (request.method() != HttpMethod.GET) {
            return HttpErrors.notAllowed(HttpMethod.GET);
        }
        if (!Utf8Targets.isValid(context)) {
            return HttpErrors.answer(Status.Code.INVALID_ARGUMENT, Utf8Targets.ERROR);
        }
        CompletableFuture<HttpResponse> answer;
        try {
            answer = answer(context, request);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return HttpResponse.of(answer.exceptionally(failure ->
                HttpErrors.answer(GrpcErrors.toGrpc(GrpcErrors.unwrap(failure)).getStatus())));
    }

    private CompletableFuture<HttpResponse> answer(ServiceRequestContext context, HttpRequest request) {
        Wanted wanted = Wanted.of(context.decodedPath().substring(PATH.length()));
        RequestHeaders headers = request.headers();
        String token = headers.get(TOKEN, "");
        if (!token.isEmpty() && !headers.contains(HttpHeaderNames.AUTHORIZATION)) {
            context.updateRequest(
                    request.withHeaders(headers.toBuilder().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token)));
        }
        Entries entries = new Entries(
                store.by(context),
                headers.get("x-store-namespace", ""),
                wanted.label().isEmpty() ? GROUP : wanted.label(),
                reader(headers));
        boolean resolve = !"false".equals(context.queryParam("resolvePlaceholders"));
        CompletableFuture<List<ConfigEntry>> read = LargeBodies.gather(
                context, () -> entries.read(wanted.names(), bytes -> LargeBodies.need(context, bytes)));
        return read.thenCompose(found -> {
            if (!found.isEmpty() || wanted.label().isEmpty()) {
                return CompletableFuture.completedFuture(written(context, wanted, found, resolve));
            }
            // Who names several labels goes on to the next one if there is no such label.
            return entries.exist()
                    .thenApply(exists -> exists
                            ? written(context, wanted, found, resolve)
                            : HttpErrors.answer(
                                    Status.Code.NOT_FOUND,
                                    "label: " + wanted.label() + " (expected: a group with configuration)"));
        });
    }

    /** Who asks, for whom a gray release may hold another version. */
    private static ConfigInstance reader(RequestHeaders headers) {
        ConfigInstance.Builder reader = ConfigInstance.newBuilder().setId(headers.get("x-store-instance", ""));
        for (String label : headers.get("x-store-labels", "").split(",", -1)) {
            int equals = label.indexOf('=');
            if (equals > 0) {
                reader.putLabels(
                        label.substring(0, equals).strip(),
                        label.substring(equals + 1).strip());
            } else if (!label.isBlank()) {
                throw new StoreException(
                        ErrorCode.INVALID_ARGUMENT,
                        "x-store-labels: " + PrintableText.of(label) + " (expected: NAME=VALUE,…)");
            }
        }
        return reader.build();
    }

    private static HttpResponse written(
            ServiceRequestContext context, Wanted wanted, List<ConfigEntry> entries, boolean resolve) {
        List<PropertySource> sources = PropertySource.of(entries, wanted.profiles());
        return switch (wanted.form()) {
            case SOURCES -> json(context, sources(wanted, entries, sources));
            case JSON -> json(context, Written.tree(Merged.of(sources, resolve)));
            case PROPERTIES -> text(context, Written.properties(Merged.of(sources, resolve)));
            case YML, YAML -> text(context, Written.yaml(Merged.of(sources, resolve)));
        };
    }

    private static ObjectNode sources(Wanted wanted, List<ConfigEntry> entries, List<PropertySource> sources) {
        ObjectNode json = JSON.createObjectNode()
                .put(
                        "name",
                        String.join(
                                ",",
                                wanted.applications()
                                        .subList(1, wanted.applications().size())));
        wanted.profiles().forEach(json.putArray("profiles")::add);
        json.put("label", wanted.label().isEmpty() ? null : wanted.label());
        // Tells two states apart; the revision of the newest entry among them.
        json.put(
                "version",
                entries.stream().mapToLong(ConfigEntry::getRevision).max().stream()
                        .mapToObj(Long::toString)
                        .findFirst()
                        .orElse(null));
        json.putNull("state");
        ArrayNode list = json.putArray("propertySources");
        for (PropertySource source : sources) {
            ObjectNode values = list.addObject().put("name", source.name()).putObject("source");
            source.values().forEach(values::set);
        }
        return json;
    }

    private static HttpResponse json(ServiceRequestContext context, Object tree) {
        try {
            return LargeBodies.send(context, MediaType.JSON, HttpData.wrap(JSON.writeValueAsBytes(tree)));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("an answer cannot be written as JSON", e);
        }
    }

    private static HttpResponse text(ServiceRequestContext context, String text) {
        return LargeBodies.send(context, MediaType.PLAIN_TEXT_UTF_8, HttpData.ofUtf8(text));
    }
}
