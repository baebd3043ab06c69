package dev.store.server.keys.audit;

import dev.store.server.kernel.json.JsonMappers;
import java.io.StringWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * Formats an audit log line as one JSON object that begins with {@code time} and {@code event}. Everything but ASCII is
 * escaped, so that no name can start a line or move a terminal's cursor.
 */
final class JsonLine {
    private static final JsonFactory JSON = JsonMappers.factory(JsonMappers.limits())
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    private JsonLine() {}

    /** Writes the fields that follow {@code event}. */
    @FunctionalInterface
    interface Fields {
        void write(JsonGenerator json);
    }

    /** A line, including its line break. */
    static String of(Instant time, String event, Fields fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeStringProperty("time", time.truncatedTo(ChronoUnit.MILLIS).toString());
            json.writeStringProperty("event", event);
            fields.write(json);
            json.writeEndObject();
        }
        return text.append('\n').toString();
    }

    /** Whether a line has the given event. It is the second field, and the time before it holds no comma. */
    static boolean hasEvent(String line, String event) {
        return line.startsWith(",\"event\":\"" + event + "\"", line.indexOf(','));
    }
}
