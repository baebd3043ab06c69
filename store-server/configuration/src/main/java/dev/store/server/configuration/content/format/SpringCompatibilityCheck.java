package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.content.spring.SpringProperties;
import dev.store.server.configuration.content.spring.UnreadableFileException;
import dev.store.server.configuration.content.spring.Yaml11;
import dev.store.server.configuration.model.names.ConfigRequests;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.nodes.Tag;
import tools.jackson.databind.JsonNode;

/**
 * Finds content that a Spring application reads differently from a schema. Schemas see YAML 1.2 and {@link java.util.Properties},
 * while Spring Boot uses YAML 1.1 and its own properties parser.
 */
public final class SpringCompatibilityCheck {
    /** Entries of this group are known to be for Spring, so a difference is an error there and a warning elsewhere. */
    public static final String GROUP = "spring";

    private static final LoadSettings SETTINGS = LoadSettings.builder().build();

    private SpringCompatibilityCheck() {}

    /** Describes the first difference in well-formed content, given the tree that a schema sees. */
    public static Optional<String> difference(ConfigType type, ByteString content, JsonNode tree) {
        String marked = content.toStringUtf8();
        String text = FileText.withoutMark(marked);
        try {
            return switch (type) {
                case CONFIG_TYPE_YAML -> inYaml(text);
                case CONFIG_TYPE_PROPERTIES -> inProperties(text, tree);
                default -> Optional.empty();
            };
        } catch (UnreadableFileException e) {
            return Optional.of("Spring cannot read it: " + ConfigRequests.abbreviate(String.valueOf(e.getMessage())));
        }
    }

    /** Returns whether an unquoted scalar has the same meaning in YAML 1.1 and 1.2. */
    static boolean isUnambiguous(String text) {
        try {
            return isSame(YamlScalars.plain(text), Yaml11.plain(text));
        } catch (UnreadableFileException e) {
            return false;
        }
    }

    /** Whether Spring gives an application the characters of an unquoted scalar. */
    static boolean keepsText(String text) {
        try {
            return text.equals(String.valueOf(Yaml11.plain(text)));
        } catch (UnreadableFileException e) {
            return false;
        }
    }

    /** The role of the next node in a YAML stream. */
    private enum Position {
        KEY,
        VALUE,
        ITEM
    }

    private static Optional<String> inYaml(String text) {
        Deque<Position> open = new ArrayDeque<>(List.of(Position.ITEM));
        for (Event event : new Parse(SETTINGS).parseString(text)) {
            switch (event.getEventId()) {
                case Scalar -> {
                    Optional<String> difference = inScalar((ScalarEvent) event, advance(open) == Position.KEY);
                    if (difference.isPresent()) {
                        return difference;
                    }
                }
                case Alias -> advance(open);
                case MappingStart, SequenceStart -> {
                    advance(open);
                    open.push(event.getEventId() == Event.ID.MappingStart ? Position.KEY : Position.ITEM);
                }
                case MappingEnd, SequenceEnd -> open.pop();
                default -> {
                    // The boundaries of the stream and its documents.
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the position of the current node. */
    private static Position advance(Deque<Position> open) {
        Position current = open.pop();
        open.push(
                switch (current) {
                    case KEY -> Position.VALUE;
                    case VALUE -> Position.KEY;
                    case ITEM -> Position.ITEM;
                });
        return current;
    }

    private static Optional<String> inScalar(ScalarEvent scalar, boolean isKey) {
        String text = scalar.getValue();
        boolean typed = scalar.getTag()
                .map(tag -> !tag.equals(Tag.STR.getValue()) && !tag.equals(Tag.BINARY.getValue()))
                .orElse(scalar.isPlain());
        if (!typed || (isKey ? String.valueOf(Yaml11.plain(text)).equals(text) : isUnambiguous(text))) {
            return Optional.empty();
        }
        int line = scalar.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
        return Optional.of("in line " + line + ", Spring reads " + ConfigRequests.abbreviate(text) + " as "
                + shown(Yaml11.plain(text)) + " (YAML 1.1), but the schema sees "
                + ConfigRequests.abbreviate(
                        isKey ? '"' + text + '"' : YamlScalars.plain(text).toString())
                + "; quote it, or write the intended value as true, false or a decimal number");
    }

    private static String shown(@Nullable Object value) {
        return ConfigRequests.abbreviate(value instanceof String ? "\"" + value + "\"" : String.valueOf(value));
    }

    private static boolean isSame(JsonNode ours, @Nullable Object spring) {
        if (spring instanceof BigInteger whole) {
            return ours.isIntegralNumber() && ours.bigIntegerValue().equals(whole);
        }
        if (spring instanceof Double fraction) {
            return ours.isDouble()
                    ? fraction.equals(ours.doubleValue())
                    : ours.isNumber()
                            && Double.isFinite(fraction)
                            && ours.decimalValue().compareTo(BigDecimal.valueOf(fraction)) == 0;
        }
        if (spring instanceof Boolean) {
            return ours.isBoolean();
        }
        return spring == null ? ours.isNull() : ours.isString();
    }

    private static Optional<String> inProperties(String text, JsonNode tree) {
        List<Map<String, Property>> documents = SpringProperties.read(text, (name, property) -> {});
        if (documents.size() > 1) {
            return Optional.of("Spring splits it into " + documents.size()
                    + " documents at #---, but the schema sees one; publish one entry for each profile");
        }
        return documents.stream()
                .flatMap(document -> document.entrySet().stream())
                .filter(property -> !property.getValue()
                        .text()
                        .equals(tree.path(property.getKey()).stringValue(null)))
                .findFirst()
                .map(property -> "Spring reads " + ConfigRequests.abbreviate(property.getKey()) + " as "
                        + shown(property.getValue().value())
                        + ", which the schema does not see; write it as one plain line name=value");
    }
}
