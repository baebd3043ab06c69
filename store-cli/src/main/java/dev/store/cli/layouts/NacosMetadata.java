package dev.store.cli.layouts;

import dev.store.api.nacos.NacosNames;
import dev.store.api.text.FileText;
import dev.store.api.text.YamlErrors;
import dev.store.api.v1.ConfigKey;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * The metadata of a Nacos export, whose files are {@code GROUP/DATA_ID}. Newer exports describe every file in
 * {@code .metadata.yml}. Older ones name only the applications, in {@code .meta.yml}, which despite its name is not YAML.
 */
public final class NacosMetadata {
    public static final String FILE = ".metadata.yml";
    public static final String OLD_FILE = ".meta.yml";

    private static final Pattern ENCRYPTED =
            Pattern.compile("(.*/)?(DEFAULT_GROUP/cipher|cipher-(?i:aes|kms|sm4))-[^/]+");
    private static final int MAX_BYTES = 16 << 20;

    /** The metadata of one file. A value that Nacos does not have is empty. */
    public record Item(String type, String description, String application, String tags) {
        /** Returns the labels that keep the application and the tags. */
        public Map<String, String> labels() {
            Map<String, String> labels = new TreeMap<>(Map.of("app", application, "tags", tags));
            labels.values().removeIf(String::isEmpty);
            return labels;
        }
    }

    private NacosMetadata() {}

    /** Whether a source has Nacos' metadata, given a test for the paths of its files. */
    public static boolean isExport(Predicate<String> exists) {
        return exists.test(FILE) || exists.test(OLD_FILE);
    }

    /** Returns the entry in which Nacos' clients find a file of an export, or null if the file is in no group. */
    public static @Nullable Placement place(String path) {
        Placement plain = GroupDirectories.place(path);
        if (plain == null) {
            return null;
        }
        ConfigKey key = NacosNames.key(plain.group(), plain.name());
        return new Placement(key.getGroup(), key.getName(), plain.files());
    }

    /** Returns the labels that keep a group or data id which Store's name does not show. */
    public static Map<String, String> nameLabels(String path) {
        Placement plain = GroupDirectories.place(path);
        return plain == null ? Map.of() : NacosNames.labels(plain.group(), plain.name());
    }

    /**
     * Whether a file is an entry that Nacos keeps encrypted, and exports decrypted. An old export may have no metadata. The name
     * must then be unmistakable, unlike {@code tls/cipher-suites.yaml}.
     *
     * @param exists whether the source has a file with a given path
     * @param declared whether Store's manifest lists the file
     */
    public static boolean isEncrypted(String path, Predicate<String> exists, boolean declared) {
        return path.startsWith("cipher-", path.lastIndexOf('/') + 1)
                && (isExport(exists) || (!declared && ENCRYPTED.matcher(path).matches()));
    }

    /** Returns the items by the path of their file. The map is empty for a tree that is no Nacos export. */
    public static Map<String, Item> read(FileTree tree) throws IOException {
        if (tree.paths().contains(FILE)) {
            return parse(tree.text(FILE, MAX_BYTES).toStringUtf8());
        }
        return tree.paths().contains(OLD_FILE)
                ? parseOld(tree.text(OLD_FILE, MAX_BYTES).toStringUtf8(), tree.paths())
                : Map.of();
    }

    static Map<String, Item> parse(String text) {
        Node root;
        try {
            root = new Compose(
                            LoadSettings.builder().setCodePointLimit(MAX_BYTES).build())
                    .composeString(text)
                    .orElse(null);
        } catch (YamlEngineException | NumberFormatException e) {
            throw FileTree.invalid(FILE, YamlErrors.describe(e) + " (expected: YAML)");
        } catch (StackOverflowError e) {
            throw malformed();
        }
        if (!(field(root, "metadata") instanceof SequenceNode list)) {
            throw malformed();
        }
        Map<String, Item> items = new TreeMap<>();
        for (Node item : list.getValue()) {
            if (value(item, "group").isEmpty() || value(item, "dataId").isEmpty()) {
                throw malformed();
            }
            items.put(
                    value(item, "group") + "/" + value(item, "dataId"),
                    new Item(
                            value(item, "type"),
                            value(item, "desc"),
                            value(item, "appName"),
                            value(item, "configTags")));
        }
        return items;
    }

    /** Parses lines of {@code GROUP.DATA_ID.app=NAME}, in which a tilde replaces the last dot of the data id. */
    static Map<String, Item> parseOld(String text, Set<String> paths) {
        Map<String, String> applications = new HashMap<>();
        for (String line : FileText.withoutMark(text)
                .lines()
                .filter(line -> !line.isBlank())
                .toList()) {
            int end = line.indexOf(".app=");
            if (end < 0) {
                throw FileTree.invalid(OLD_FILE, "not from Nacos (expected: lines of GROUP.DATA_ID.app=NAME)");
            }
            applications.put(line.substring(0, end), line.substring(end + ".app=".length()));
        }
        Map<String, Item> items = new TreeMap<>();
        for (String path : paths) {
            String application =
                    applications.get(path.replaceFirst("\\.([^./]*)$", "~$1").replace('/', '.'));
            if (application != null) {
                items.put(path, new Item("", "", application, ""));
            }
        }
        return items;
    }

    private static @Nullable Node field(@Nullable Node node, String name) {
        if (node instanceof MappingNode mapping) {
            for (NodeTuple field : mapping.getValue()) {
                if (field.getKeyNode() instanceof ScalarNode key
                        && key.getValue().equals(name)) {
                    return field.getValueNode();
                }
            }
        }
        return null;
    }

    private static String value(Node item, String name) {
        return field(item, name) instanceof ScalarNode value && !value.getTag().equals(Tag.NULL)
                ? value.getValue()
                : "";
    }

    private static IllegalArgumentException malformed() {
        return FileTree.invalid(
                FILE, "not from Nacos (expected: a list `metadata` whose items have a group and a dataId)");
    }
}
