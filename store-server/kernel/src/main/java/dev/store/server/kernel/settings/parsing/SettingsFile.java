package dev.store.server.kernel.settings.parsing;

import com.google.protobuf.ByteString;
import dev.store.api.files.FileAccess;
import dev.store.api.files.InputFiles;
import dev.store.api.text.FileText;
import dev.store.api.text.YamlErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Parses {@code store.yaml} into raw values with their line numbers. */
public final class SettingsFile {
    private static final int MAX_BYTES = 1 << 20;
    private static final Set<String> CONTEXTS_KEYS = Set.of("current", "contexts");

    private final SettingsCatalog catalog;
    private final String label;
    private final SettingsErrors errors;
    private final Map<String, RawValue> given = new LinkedHashMap<>();

    private SettingsFile(SettingsCatalog catalog, String label, SettingsErrors errors) {
        this.catalog = catalog;
        this.label = label;
        this.errors = errors;
    }

    /** Reads the settings of a file, and adds any errors to {@code errors}. */
    public static Map<String, RawValue> read(SettingsCatalog catalog, Path file, SettingsErrors errors) {
        SettingsFile reader = new SettingsFile(catalog, file.toString(), errors);
        try {
            long size = Files.size(file);
            if (size > MAX_BYTES) {
                errors.add(file + ": " + size + " bytes (expected: at most " + MAX_BYTES + ")");
                return Map.of();
            }
            reader.parse(text(file));
        } catch (IllegalArgumentException e) {
            errors.add(file + ": " + e.getMessage());
        } catch (IOException e) {
            errors.add(file + ": cannot be read: " + FileAccess.readFailure(e));
        }
        return reader.given;
    }

    /** Returns whether a regular file has the top-level keys of the command line's contexts file, and no others. */
    public static boolean holdsContexts(Path file) {
        try {
            return Files.isRegularFile(file)
                    && compose(file.toString(), text(file)).orElse(null) instanceof MappingNode root
                    && !root.getValue().isEmpty()
                    && root.getValue().stream()
                            .allMatch(entry -> entry.getKeyNode() instanceof ScalarNode key
                                    && CONTEXTS_KEYS.contains(key.getValue()));
        } catch (IOException | IllegalArgumentException | YamlEngineException e) {
            return false; // Reading it as settings reports the problem.
        }
    }

    private static String text(Path file) throws IOException {
        return FileText.decode(ByteString.copyFrom(InputFiles.read(file, MAX_BYTES)));
    }

    private static Optional<Node> compose(String label, String text) {
        return new Compose(LoadSettings.builder()
                        .setLabel(label)
                        .setSchema(new CoreSchema())
                        .setMaxAliasesForCollections(0)
                        .build())
                .composeString(text);
    }

    private void parse(String text) {
        try {
            compose(label, text).ifPresent(this::readRoot);
        } catch (MarkedYamlEngineException e) {
            errors.add(e.getProblemMark().map(this::at).orElse(label) + ": not YAML: " + e.getProblem());
        } catch (YamlEngineException | NumberFormatException e) {
            errors.add(label + ": not YAML: " + YamlErrors.describe(e));
        }
    }

    private void readRoot(Node root) {
        if (root instanceof MappingNode mapping) {
            readMapping("", mapping);
        } else if (!(root instanceof ScalarNode scalar && scalar.getValue().isBlank())) {
            errors.add(at(root) + ": the document is not a mapping (expected: sections such as node: and cluster:)");
        }
    }

    private void readMapping(String prefix, MappingNode mapping) {
        for (NodeTuple entry : mapping.getValue()) {
            if (!(entry.getKeyNode() instanceof ScalarNode name)) {
                errors.add(at(entry.getKeyNode()) + ": a key is not a string");
                continue;
            }
            String path = prefix + name.getValue();
            Node value = entry.getValueNode();
            if (value instanceof MappingNode nested) {
                readMapping(path + ".", nested);
            } else if (value instanceof SequenceNode sequence) {
                readSequence(path, name, sequence);
            } else if (value instanceof ScalarNode scalar && !(isNull(scalar) && isSection(path))) {
                put(path, name, isNull(scalar) ? "" : scalar.getValue());
            }
        }
    }

    private void readSequence(String path, Node name, SequenceNode sequence) {
        boolean list = catalog.find(path).map(setting -> setting.type().list()).orElse(true);
        if (!list) {
            errors.add(at(sequence) + ": " + path + ": a list (expected: one value)");
            return;
        }
        StringJoiner joined = new StringJoiner(",");
        for (Node item : sequence.getValue()) {
            if (item instanceof ScalarNode scalar) {
                joined.add(scalar.getValue());
            } else {
                errors.add(at(item) + ": " + path + ": a list item is not a string");
            }
        }
        put(path, name, joined.toString());
    }

    private void put(String path, Node name, String text) {
        if (catalog.find(path).isEmpty()) {
            errors.add(at(name) + ": unknown key " + path + Suggestion.forName(path, catalog.names()));
            return;
        }
        RawValue before = given.put(path, new RawValue(text, at(name)));
        if (before != null) {
            errors.add(at(name) + ": " + path + ": set twice (first at " + before.origin() + ")");
        }
    }

    /** Whether a name is that of a section. A section is null in YAML if all its keys are commented out. */
    private boolean isSection(String name) {
        return catalog.sections().stream().anyMatch(section -> section.name().equals(name));
    }

    private static boolean isNull(ScalarNode scalar) {
        return scalar.getTag().equals(Tag.NULL);
    }

    private String at(Node node) {
        return node.getStartMark().map(this::at).orElse(label);
    }

    private String at(Mark mark) {
        return label + ":" + (mark.getLine() + 1);
    }
}
