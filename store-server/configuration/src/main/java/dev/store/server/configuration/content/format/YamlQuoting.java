package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import dev.store.api.Limits;
import dev.store.api.format.JsonComments;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigType;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;

/**
 * Quotes placeholder values for YAML. An unquoted placeholder takes the type of its value: a number, a JSON structure
 * or a string. In quotes and block scalars it is always a string.
 */
final class YamlQuoting implements Quoting {
    private static final LoadSettings SETTINGS = LoadSettings.builder()
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .build();

    /** Parsers of YAML 1.1 refuse it as an unquoted value. */
    private static final String MERGE_KEY = "<<";

    /** Printable ASCII without quotes, escapes, comments and structures, and with no indicator at its start or end. */
    private static final Pattern ORDINARY = Pattern.compile("[\\w/][ -~&&[^\"'\\\\#\\[{]]*+(?<![ :])");

    /** A scalar that contains placeholders. The start offset is inclusive and the end offset is exclusive. */
    private record Scalar(int start, int end, ScalarStyle style) {}

    private final String content;
    private final TreeMap<Integer, Scalar> scalars = new TreeMap<>();

    /** Null until a value needs its position. Parsing takes many times as long as the rest of a resolution. */
    private @Nullable Boolean wellFormed;

    YamlQuoting(String content) {
        this.content = content;
    }

    private boolean isWellFormed() {
        if (wellFormed == null) {
            try {
                findScalars();
                wellFormed = true;
            } catch (YamlEngineException | NumberFormatException e) {
                wellFormed = false;
            }
        }
        return wellFormed;
    }

    private void findScalars() {
        int codePoints = 0;
        int characters = content.length() - FileText.withoutMark(content).length();
        for (Event event : new Parse(SETTINGS).parseString(content.substring(characters))) {
            if (event instanceof ScalarEvent scalar && scalar.getValue().contains("${")) {
                int from = scalar.getStartMark().map(Mark::getIndex).orElse(0);
                int to = scalar.getEndMark().map(Mark::getIndex).orElse(from);
                int start = content.offsetByCodePoints(characters, from - codePoints);
                characters = content.offsetByCodePoints(start, to - from);
                codePoints = to;
                scalars.put(start, new Scalar(start, characters, scalar.getScalarStyle()));
            }
        }
    }

    @Override
    public @Nullable String write(int start, int end, Value value) {
        return fitsAnywhere(value) ? value.text() : atPosition(start, end, value);
    }

    /** Whether a value is inserted as it is at every position, as most numbers, names and URLs are. */
    static boolean fitsAnywhere(Value value) {
        String text = value.text();
        return (value.wholeOf() == null || value.wholeOf() == ConfigType.CONFIG_TYPE_TEXT)
                && ORDINARY.matcher(text).matches()
                && !text.contains(": ")
                && keepsMeaning(value);
    }

    /** Malformed content, which only an older release can have accepted, is treated as plain text. */
    @Nullable
    String atPosition(int start, int end, Value value) {
        if (!isWellFormed()) {
            return value.text();
        }
        Map.Entry<Integer, Scalar> before = scalars.floorEntry(start);
        Scalar scalar = before == null || before.getValue().end < end ? null : before.getValue();
        String text = value.text();
        if (scalar == null) {
            return Quoting.oneLine(text);
        }
        return switch (scalar.style) {
            case DOUBLE_QUOTED, JSON_SCALAR_STYLE -> Quoting.escaped(text);
            case SINGLE_QUOTED -> Quoting.printable(text, false) ? text.replace("'", "''") : null;
            case FOLDED -> Quoting.printable(text, false) ? text : null;
            case LITERAL -> Quoting.printable(text, true) ? text.replace("\n", "\n" + indentation(scalar)) : null;
            case PLAIN -> plain(scalar, start, end, value);
        };
    }

    /** The indentation of the first non-empty line of a block scalar. */
    private String indentation(Scalar block) {
        int line = content.indexOf('\n', block.start) + 1;
        int at = line;
        while (at < block.end && Character.isWhitespace(content.charAt(at))) {
            line = content.charAt(at) == '\n' ? at + 1 : line;
            at++;
        }
        return content.substring(line, at);
    }

    private @Nullable String plain(Scalar scalar, int start, int end, Value value) {
        String text = value.text();
        boolean first = scalar.start == start;
        boolean last = scalar.end == end;
        if (!first || !last) {
            return isPlain((first ? "" : "x") + text + (last ? "" : "x")) ? text : null;
        }
        if (value.wholeOf() != null && content.strip().length() == end - start) {
            // The placeholder is the whole document, so insert the other entry's content. YAML has other comments than
            // JSON.
            return value.wholeOf() == ConfigType.CONFIG_TYPE_JSON ? JsonComments.blank(text) : text;
        }
        JsonNode tree = structure(value);
        if (tree != null && tree.isContainer()) {
            // Null if alias expansion makes the tree too large.
            return TreePath.text(tree, Limits.VALUE_BYTES);
        }
        return isPlain(text) && keepsMeaning(value) ? text : '"' + Quoting.escaped(text) + '"';
    }

    /** A password such as 0123 or NO would become a number or a boolean for a parser of YAML 1.1. */
    private static boolean keepsMeaning(Value value) {
        String text = value.text();
        return !text.equals(MERGE_KEY)
                && SpringCompatibilityCheck.isUnambiguous(text)
                && (!value.secretString() || (YamlScalars.keepsText(text) && SpringCompatibilityCheck.keepsText(text)));
    }

    /** Parses a whole entry by its type. Any other value is a structure only if it is strict JSON. */
    private static @Nullable JsonNode structure(Value value) {
        ByteString content = ByteString.copyFromUtf8(value.text());
        ConfigType type = value.wholeOf();
        if (type != null && type != ConfigType.CONFIG_TYPE_TEXT) {
            return ContentParser.wholeTreeIfAny(type, content);
        }
        return JsonComments.blank(value.text()).equals(value.text())
                ? ContentParser.treeIfAny(ConfigType.CONFIG_TYPE_JSON, content)
                : null;
    }

    /** Whether a string parses to itself without quotes. */
    private static boolean isPlain(String text) {
        if (text.isEmpty() || !Quoting.printable(text, false)) {
            return false;
        }
        try {
            int scalars = 0;
            for (Event event : new Parse(SETTINGS).parseString(text)) {
                switch (event.getEventId()) {
                    case Scalar -> {
                        ScalarEvent scalar = (ScalarEvent) event;
                        if (!scalar.isPlain() || !scalar.getValue().equals(text) || ++scalars > 1) {
                            return false;
                        }
                    }
                    case StreamStart, StreamEnd, DocumentStart, DocumentEnd -> {
                        // These events surround the scalar.
                    }
                    default -> {
                        return false;
                    }
                }
            }
            return scalars == 1;
        } catch (YamlEngineException | NumberFormatException e) {
            return false;
        }
    }
}
