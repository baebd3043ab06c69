package dev.store.server.eureka;

import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.kernel.json.LenientJson;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses a registration in JSON or XML into one tree. Eureka's two decoders differ in small ways, and this class applies those
 * differences, so that {@link EurekaRegistration} need not know the format.
 */
final class RegistrationParser {
    /** Keeps the digits of a number in metadata, such as the version {@code 1.10}. */
    private static final ObjectMapper JSON = JsonMappers.mapper(JsonMappers.limits())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private RegistrationParser() {}

    /** Parses a body. Its first character decides the format. */
    static JsonNode read(byte[] body) {
        for (byte each : body) {
            if (each == '<') {
                return xml(body);
            }
            if (each == '{') {
                break;
            }
        }
        return json(body);
    }

    private static JsonNode xml(byte[] body) {
        JsonNode tree = EurekaXml.read(body);
        if (tree.path("instance") instanceof ObjectNode form) {
            List.of("status", "overriddenStatus", "overriddenstatus").forEach(field -> toUpperCase(form, field));
            if (form.path("port") instanceof ObjectNode port) {
                port.put("@enabled", !port.path("@enabled").asString("").equals("false"));
            }
            if (form.path("dataCenterInfo") instanceof ObjectNode dataCenter
                    && dataCenter.path("name").asString("").equalsIgnoreCase(EurekaRegistration.AMAZON)) {
                dataCenter.put("name", EurekaRegistration.AMAZON);
            }
        }
        return tree;
    }

    private static JsonNode json(byte[] body) {
        JsonNode tree = parse(body);
        if (tree.path("instance") instanceof ObjectNode form) {
            toUpperCase(form, "appGroupName");
            if (form.path("dataCenterInfo") instanceof ObjectNode dataCenter
                    && dataCenter.path("@class").asString("").equals(EurekaRegistration.AMAZON_CLASS)) {
                dataCenter.put("name", EurekaRegistration.AMAZON);
            }
            // Early Spring Cloud clients put their id into the metadata.
            String id = LenientJson.text(form.path("metadata").path("instanceId"));
            String host = LenientFields.of(form, "hostName");
            if (!form.hasNonNull("instanceId") && !id.isBlank()) {
                form.put("instanceId", id.startsWith(host) ? id : host + ":" + id);
            }
        }
        return tree;
    }

    private static JsonNode parse(byte[] body) {
        try {
            JsonNode tree = JSON.readTree(body);
            return tree == null ? MissingNode.getInstance() : tree;
        } catch (JacksonIOException | NumberFormatException e) {
            throw EurekaException.badRequest("JSON: cannot be read");
        } catch (JacksonException e) {
            throw EurekaException.badRequest("JSON: cannot be read at line "
                    + (e.getLocation() == null ? 1 : e.getLocation().getLineNr()));
        }
    }

    private static void toUpperCase(ObjectNode form, String field) {
        if (form.hasNonNull(field)) {
            form.put(field, LenientFields.of(form, field).toUpperCase(Locale.ROOT));
        }
    }
}
