package dev.store.server.configuration.delivery.spring;

import com.google.common.collect.Maps;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.MediaType;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.content.spring.SecretMarks;
import dev.store.server.kernel.json.JsonMappers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/**
 * Computes the response to one request.
 *
 * @param groups the groups of the request's labels, by rising precedence
 * @param accepted the media type that the client prefers
 * @param resolve whether Spring's placeholders are replaced in files
 */
record SpringResponses(
        ConfigRequest request, List<String> groups, CloudPlatform platform, MediaType accepted, boolean resolve) {
    /** The media type of the Spring Cloud Config client. It adds the origin to each value. */
    static final MediaType V2 = MediaType.parse("application/vnd.spring-cloud.config-server.v2+json");

    private static final ObjectMapper JSON = JsonMappers.DEFAULT;

    /**
     * A computed response.
     *
     * @param emptyGroups the groups that had no document for the application
     */
    record Response(MediaType type, HttpData body, List<String> emptyGroups) {
        Response {
            byte[] bytes = body.array();
            body = HttpData.wrap(bytes, 0, SecretMarks.unmark(bytes));
        }
    }

    Response compute(SpringEntrySource entries) {
        ResponseBudget budget = entries.budget();
        ConfigEntry file = request.form() == ConfigRequest.ResponseFormat.PLAIN_FILE ? plainFile(entries) : null;
        List<SpringDocument> documents = new ArrayList<>();
        List<String> emptyGroups = new ArrayList<>();
        for (String group : groups) {
            List<SpringDocument> own = ConfigLoader.load(entries, request, group, platform);
            documents.addAll(0, own);
            if (own.isEmpty() && file == null) {
                emptyGroups.add(group);
            }
        }
        if (file != null) {
            String text = file.getContent().toStringUtf8();
            boolean binary = accepted.equals(MediaType.OCTET_STREAM);
            return new Response(
                    binary ? MediaType.OCTET_STREAM : MediaType.PLAIN_TEXT_UTF_8,
                    HttpData.ofUtf8(
                            resolve && !binary
                                    ? MergedProperties.placeholders(documents, budget)
                                            .resolve(text)
                                    : text),
                    emptyGroups);
        }
        return switch (request.form()) {
            case JSON ->
                new Response(MediaType.JSON, json(MergedFiles.tree(documents, resolve, budget), budget), emptyGroups);
            case PROPERTIES -> text(MergedFiles.properties(documents, resolve, budget), emptyGroups);
            case YAML -> text(MergedFiles.yaml(documents, resolve, budget), emptyGroups);
            case SOURCES, PLAIN_FILE ->
                new Response(
                        accepted.equals(V2) ? V2 : MediaType.JSON, json(environment(documents), budget), emptyGroups);
        };
    }

    /** Finds {@code nginx-PROFILE.conf} for the first profile that has one, or else {@code nginx.conf}. */
    private ConfigEntry plainFile(SpringEntrySource entries) {
        String name = request.file();
        int dot = name.lastIndexOf('.');
        List<ConfigKey> keys = new ArrayList<>();
        for (String profile : request.profiles()) {
            String variant =
                    dot < 0 ? name + "-" + profile : name.substring(0, dot) + "-" + profile + name.substring(dot);
            keys.add(EntryReader.key(groups.get(0), profile.equals("default") ? name : variant));
        }
        keys.add(EntryReader.key(groups.get(0), name));
        return entries.existing(groups.size() == 1 ? keys : List.of()).stream()
                .findFirst()
                .orElseThrow(() -> SpringErrors.notFound(
                        "file: " + name + " (expected: an entry in the group " + String.join(",", groups) + ")"));
    }

    private Map<String, @Nullable Object> environment(List<SpringDocument> documents) {
        Map<String, @Nullable Object> environment = new LinkedHashMap<>();
        environment.put("name", request.application());
        environment.put("profiles", List.of(request.profile().split(",", -1)));
        environment.put("label", request.label().isEmpty() ? null : request.label());
        environment.put(
                "version",
                documents.stream()
                        .map(SpringDocument::revision)
                        .max(Long::compare)
                        .map(String::valueOf)
                        .orElse(null));
        environment.put("state", "");
        environment.put("propertySources", documents.stream().map(this::source).toList());
        return environment;
    }

    private Map<String, Object> source(SpringDocument document) {
        Map<String, Property> properties = document.properties();
        // A view, because a copy with origins would take as much memory as the properties.
        Map<String, Object> values =
                Maps.asMap(properties.keySet(), name -> value(name, Objects.requireNonNull(properties.get(name))));
        return pair("name", document.name(), "source", values);
    }

    private Object value(String name, Property property) {
        if (!accepted.equals(V2)) {
            MergedProperties.refuseEncrypted(name, property.value());
            return property.value();
        }
        // The Spring Cloud Config client decrypts a {cipher} value, or fails to start if it has no key.
        String origin = property.origin();
        return origin == null ? property.value() : pair("value", property.value(), "origin", origin);
    }

    private static Map<String, Object> pair(String firstName, Object first, String secondName, Object second) {
        Map<String, Object> pair = new LinkedHashMap<>();
        pair.put(firstName, first);
        pair.put(secondName, second);
        return pair;
    }

    private static Response text(String text, List<String> emptyGroups) {
        return new Response(MediaType.PLAIN_TEXT_UTF_8, HttpData.ofUtf8(text), emptyGroups);
    }

    private static HttpData json(Object tree, ResponseBudget budget) {
        ResponseBudget.Body body = budget.newBody();
        try {
            JSON.writeValue(body, tree);
            return HttpData.wrap(body.toByteArray());
        } catch (JacksonException e) {
            // Jackson wraps the refusals of the budget and of encrypted values.
            if (e.getCause() instanceof RuntimeException refusal) {
                throw refusal;
            }
            throw new IllegalStateException("cannot write the response as JSON", e);
        }
    }
}
