package dev.store.server.node.console.openapi;

import dev.store.server.kernel.http.ApiErrors;
import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.node.console.api.ApiMethod;
import dev.store.server.node.console.api.ApiMethods;
import dev.store.server.node.console.api.JsonApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates the OpenAPI 3.1 document of the JSON API from the proto descriptors. The parts that do not depend on the
 * methods are in the resource {@code base.json}. Run this class to print the document without starting a node.
 */
public final class OpenApiDocument {
    private static final String JSON = "application/json";

    private final ObjectNode document = base();
    private final ProtoComments comments = new ProtoComments();
    private final Schemas schemas;

    private OpenApiDocument(ApiMethods methods) {
        schemas = new Schemas(
                document.withObject("/components/schemas"),
                comments,
                methods.all().stream()
                        .map(method -> method.proto().getOutputType())
                        .toList());
        methods.all().stream()
                .map(method -> method.proto().getService())
                .distinct()
                .forEach(service -> Schemas.describe(
                        document.withArrayProperty("tags").addObject().put("name", service.getName()),
                        comments.of(service)));
        methods.all().forEach(this::addPath);
    }

    /** Prints the document for all services of {@code store.v1} to standard output. */
    public static void main(String[] arguments) throws IOException {
        System.out.writeBytes(of(ApiMethods.onClassPath()));
        System.out.flush();
    }

    /** Returns the document as UTF-8. */
    static byte[] of(ApiMethods methods) {
        return (new OpenApiDocument(methods).document.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static ObjectNode base() {
        try (InputStream base = OpenApiDocument.class.getResourceAsStream("base.json")) {
            return (ObjectNode) JsonMappers.DEFAULT.readTree(base);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addPath(ApiMethod method) {
        ObjectNode path = document.withObjectProperty("paths").putObject(ApiErrors.API_PREFIX + method.path());
        ObjectNode request = schemas.request(method.proto().getInputType());
        ObjectNode post = path.putObject("post");
        describeOperation(post, method, "");
        setContent(post.putObject("requestBody"), JSON, request);
        if (method.allowsGet()) {
            ObjectNode get = path.putObject("get");
            describeOperation(get, method, "_Get");
            ObjectNode parameter = get.withArrayProperty("parameters")
                    .addObject()
                    .put("name", JsonApi.REQUEST)
                    .put("in", "query")
                    .put("description", "The request, as URL-encoded JSON.");
            setContent(parameter, JSON, request);
        }
    }

    private void describeOperation(ObjectNode operation, ApiMethod method, String idSuffix) {
        String service = method.proto().getService().getName();
        operation.put("operationId", service + "_" + method.proto().getName() + idSuffix);
        operation.put("summary", service + "." + method.proto().getName());
        Schemas.describe(operation, comments.of(method.proto()));
        operation.putArray("tags").add(service);
        ArrayNode parameters = operation.putArray("parameters");
        parameters.addObject().put("$ref", "#/components/parameters/Timeout");
        if (method.allowsGet()) {
            parameters.addObject().put("$ref", "#/components/parameters/LastEventId");
        }
        ObjectNode responses = operation.putObject("responses");
        String description =
                method.isStream() ? "Server-sent events. The schema describes the data of each event." : "Success.";
        setContent(
                responses.putObject("200").put("description", description),
                method.isStream() ? "text/event-stream" : JSON,
                schemas.response(method.proto().getOutputType()));
        responses.putObject("default").put("$ref", "#/components/responses/Error");
    }

    private static void setContent(ObjectNode owner, String mediaType, ObjectNode schema) {
        owner.putObject("content").putObject(mediaType).set("schema", schema);
    }
}
