package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.api.format.Assignments;
import dev.store.api.format.SyntaxException;
import dev.store.api.v1.ConfigType;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Parses INI and dotenv content into a JSON object of strings, in which a section is a nested object. */
final class AssignmentsContent {
    private AssignmentsContent() {}

    static JsonNode parse(ConfigType type, String text) throws ContentParser.Malformed {
        try {
            return JsonContent.MAPPER.valueToTree(Assignments.parse(type, text).tree());
        } catch (SyntaxException e) {
            throw new ContentParser.Malformed(String.valueOf(e.getMessage()), e.line(), e.column());
        }
    }

    /** Null if the text is malformed. */
    static @Nullable Assignments ifAny(ConfigType type, String text) {
        try {
            return Assignments.parse(type, text);
        } catch (SyntaxException e) {
            return null;
        }
    }

    static Optional<String> warning(ConfigType type, ByteString content) {
        return Optional.ofNullable(ifAny(type, content.toStringUtf8())).map(Assignments::warning);
    }
}
