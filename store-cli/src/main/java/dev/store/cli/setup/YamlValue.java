package dev.store.cli.setup;

import dev.store.api.text.YamlErrors;
import dev.store.cli.print.Text;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * A value of a YAML file, whose errors name its line and its keys. A missing value is always an error, because a file that was
 * cut off must not read as a wish to remove something.
 *
 * @param path the keys that lead to the value
 */
record YamlValue(String source, String path, Node node) {
    private static final int MAX_ALIASES = 1_000;

    static YamlValue parse(String source, String text) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setMaxAliasesForCollections(MAX_ALIASES)
                .build();
        try {
            return new YamlValue(
                    source,
                    "",
                    new Compose(settings)
                            .composeString(text)
                            .orElseThrow(() -> new IllegalArgumentException(
                                    source + ": empty (expected: a file like the output of `store setup export`)")));
        } catch (MarkedYamlEngineException e) {
            String line = e.getProblemMark()
                    .map(mark -> ", line " + (mark.getLine() + 1))
                    .orElse("");
            String expected = String.valueOf(e.getMessage()).contains("alias")
                    ? "quotes around a name that starts with *"
                    : "one YAML document";
            throw new IllegalArgumentException(
                    source + line + ": " + e.getProblem() + " (expected: " + expected + ")", e);
        } catch (YamlEngineException | NumberFormatException e) {
            throw new IllegalArgumentException(source + ": " + YamlErrors.describe(e) + " (expected: YAML)", e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException(source + ": nested too deeply (expected: a setup file)", e);
        }
    }

    Map<String, YamlValue> mapping() {
        if (!(node instanceof MappingNode mapping)) {
            throw invalid(found(), "NAME: VALUE on each line, or {} for none");
        }
        Map<String, YamlValue> values = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            YamlValue key = new YamlValue(source, path, entry.getKeyNode());
            String name = key.text();
            if (values.put(name, new YamlValue(source, path.isEmpty() ? name : path + "." + name, entry.getValueNode()))
                    != null) {
                throw key.invalid("\"" + name + "\" is there twice", "each key once");
            }
        }
        return values;
    }

    /** A mapping that may have only these keys. */
    Map<String, YamlValue> fields(Collection<String> known) {
        Map<String, YamlValue> values = mapping();
        for (NodeTuple entry : ((MappingNode) node).getValue()) {
            YamlValue key = new YamlValue(source, path, entry.getKeyNode());
            if (!known.contains(key.text())) {
                throw key.invalid("unknown key \"" + key.text() + "\"", "one of " + String.join(", ", known));
            }
        }
        return values;
    }

    List<YamlValue> list() {
        if (!(node instanceof SequenceNode list)) {
            throw invalid(found(), "a list such as [a, b], or [] for none");
        }
        return list.getValue().stream()
                .map(element -> new YamlValue(source, path, element))
                .toList();
    }

    List<String> texts() {
        return list().stream().map(YamlValue::text).toList();
    }

    /** The value as it was written, so that the version 1.10 does not become 1.1. */
    String text() {
        if (!(node instanceof ScalarNode scalar) || isMissing(scalar)) {
            throw invalid(found(), "a single value");
        }
        return scalar.getValue();
    }

    /** @param parser returns null for an invalid text */
    <T> T as(Function<String, @Nullable T> parser, String expected) {
        T value = parser.apply(text());
        if (value == null) {
            throw invalid("\"" + text() + "\"", expected);
        }
        return value;
    }

    <T> T oneOf(Map<String, T> words) {
        return as(text -> words.get(text.toLowerCase(Locale.ROOT)), "one of " + String.join(", ", words.keySet()));
    }

    IllegalArgumentException invalid(String problem, String expected) {
        String line = node.getStartMark()
                .map(mark -> ", line " + (mark.getLine() + 1))
                .orElse("");
        return new IllegalArgumentException(Text.escapeControls(source + line + ": "
                + (path.isEmpty() ? "" : path + ": ") + problem + " (expected: " + expected + ")"));
    }

    private static boolean isMissing(ScalarNode scalar) {
        return scalar.getValue().isEmpty() || scalar.getTag().equals(Tag.NULL);
    }

    /** Shows no value, because a user may have put a password there. */
    private String found() {
        return switch (node) {
            case ScalarNode scalar -> isMissing(scalar) ? "no value" : "a single value";
            case SequenceNode _ -> "a list";
            default -> "a mapping";
        };
    }
}
