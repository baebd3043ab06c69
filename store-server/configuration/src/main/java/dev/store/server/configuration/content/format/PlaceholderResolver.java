package dev.store.server.configuration.content.format;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.internal.WorkBudget;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.raft.Caller;
import dev.store.server.configuration.content.rules.WrittenScalar;
import dev.store.server.configuration.content.spring.SecretMarks;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Replaces placeholders in content with values from other entries: {@code ${group/name:key}} and {@code ${group/name}}.
 *
 * <p>A placeholder must contain a '/', so ${HOME} and similar variables of other tools are left alone. Two dollar signs
 * before a brace are an escape for one, so $${a/b} becomes ${a/b}; {@link #keepsDollars} has the exceptions. Values are
 * escaped for the format of the content; see {@link Quoting}.
 */
public final class PlaceholderResolver {
    /** The names that Docker Compose gives its files, with an optional key of a placeholder. */
    private static final Pattern COMPOSE_FILE = Pattern.compile("[^/]*/(docker-)?compose([.-][^:]*)?\\.ya?ml(:.*)?");

    private final String namespace;
    private final Function<EntryName, @Nullable ConfigEntry> entries;
    private final Function<EntryName, @Nullable JsonNode> trees;
    private int count;
    private boolean marksSecrets;

    /** Whether the entry that is being resolved is secret. The content of other secret entries is never scanned. */
    private boolean secret;

    /** Creates a resolver that parses a target anew for each placeholder. */
    public PlaceholderResolver(String namespace, Function<EntryName, @Nullable ConfigEntry> entries) {
        this(namespace, entries, name -> {
            ConfigEntry entry = Objects.requireNonNull(entries.apply(name));
            return ContentParser.verbatimTreeIfAny(ConfigTypes.of(entry), entry.getContent());
        });
    }

    /**
     * Creates a resolver for one content. It caches nothing, and calls the functions for each placeholder.
     *
     * @param entries looks up an entry; returns null if it does not exist
     * @param trees returns the parsed content of an entry that has been found
     */
    public PlaceholderResolver(
            String namespace,
            Function<EntryName, @Nullable ConfigEntry> entries,
            Function<EntryName, @Nullable JsonNode> trees) {
        this.trees = trees;
        this.namespace = namespace;
        this.entries = entries;
    }

    /** Resolves for a reader. The Spring adapter gets the values of secrets with {@link SecretMarks}. */
    public PlaceholderResolver readBy(Caller caller) {
        marksSecrets = caller.via().equals(SecretMarks.VIA);
        return this;
    }

    /** The content of a version with all placeholders replaced. */
    public String resolve(EntryName name, ConfigEntry version) {
        secret = version.getSecret();
        return resolve(name, ConfigTypes.of(version), version.getContent().toStringUtf8());
    }

    /** Resolves a text as if it were the content of an entry that is not secret. */
    public String resolve(EntryName name, ConfigType type, String content) {
        return withinBudget(name, chain -> replace(content, type, chain));
    }

    /**
     * The values of the placeholders in a text, without parsing the text. Equal lists lead to the same result, in any format but INI and
     * dotenv.
     */
    public List<?> values(EntryName name, String content) {
        List<Quoting.Value> values = new ArrayList<>();
        Quoting collecting = (start, end, value) -> {
            values.add(value);
            return value.text();
        };
        var _ = withinBudget(name, chain -> replace(content, collecting, chain));
        return values;
    }

    private static String withinBudget(EntryName name, Function<List<String>, String> replace) {
        List<String> chain = new ArrayList<>();
        chain.add(name.toString());
        return WorkBudget.attempt(WorkBudget.STEPS, () -> replace.apply(chain))
                .orElseThrow(
                        () -> unresolved(
                                "placeholders of " + name
                                        + ": replacing them takes too much work (expected: fewer placeholders, or smaller entries that they refer to)"));
    }

    private String replace(String text, ConfigType type, List<String> chain) {
        if (!text.contains("${")) {
            return text;
        }
        if (!ConfigTypes.isTextType(type)) {
            return replace(text, Quoting.of(type, text), chain);
        }
        String result = new AssignmentsRewriter(
                        type,
                        text,
                        (part, quoting) -> replace(part, quoting, chain),
                        line -> unresolved("placeholder in line " + line + " of " + chain.get(chain.size() - 1)
                                + ": its value has line breaks or control characters that "
                                + ContentParser.typeName(type)
                                + " cannot hold (expected: a value of one line)"))
                .rewrite();
        limit(result.length());
        return result;
    }

    private String replace(String text, Quoting quoting, List<String> chain) {
        int next = text.indexOf("${");
        StringBuilder result = new StringBuilder(text.length() + 64);
        int lastBrace = text.lastIndexOf('}');
        int done = 0;
        while (next >= 0) {
            int dollars = 1;
            while (next - dollars >= done && text.charAt(next - dollars) == '$') {
                dollars++;
            }
            boolean reference = next < lastBrace && namesEntry(text, next);
            boolean kept =
                    !reference && keepsDollars(chain.get(chain.size() - 1), secret && chain.size() == 1, dollars);
            // Each pair of dollar signs becomes one. An unpaired one starts a placeholder.
            result.append(text, done, next + 1 - dollars)
                    .append("$".repeat(kept ? dollars - dollars % 2 : dollars / 2));
            if (reference && dollars % 2 == 1) {
                int end = text.indexOf('}', next);
                result.append(written(quoting, next, end + 1, text.substring(next + 2, end), chain));
                done = end + 1;
            } else {
                result.append(dollars % 2 == 0 ? "{" : "${");
                done = next + 2;
            }
            limit(result.length());
            next = text.indexOf("${", done);
        }
        result.append(text, done, text.length());
        limit(result.length());
        return result.toString();
    }

    private String written(Quoting quoting, int start, int end, String reference, List<String> chain) {
        String written = quoting.write(start, end, value(reference, chain));
        if (written == null) {
            throw unresolved("placeholder: ${" + reference + "} in " + chain.get(chain.size() - 1)
                    + ": its value cannot be inserted safely at this position (expected: the placeholder"
                    + " in double quotes)");
        }
        return written;
    }

    /**
     * Whether dollar signs stay as written before a brace that opens no placeholder of Store. In general they do not, because stored
     * entries rely on that escape. It only gives wrong results in a secret, whose values arrive unchanged through a placeholder, and
     * in a Compose file, where two dollar signs are Compose's own escape.
     */
    static boolean keepsDollars(String entry, boolean secret, int dollars) {
        return secret || (dollars == 2 && COMPOSE_FILE.matcher(entry).matches());
    }

    /** Whether the dollar sign and the brace at {@code start} are followed by the name of an entry. */
    static boolean namesEntry(String text, int start) {
        int from = start + 2;
        int limit = Math.min(text.length(), from + 2 * Limits.CONFIG_NAME_CHARACTERS + 2);
        int slashes = 0;
        for (int i = from; i < limit; i++) {
            char c = text.charAt(i);
            if (c == ':' || c == '}') {
                return slashes == 1;
            } else if (c == '/' && i > from) {
                slashes++;
            } else if (!ConfigRequests.nameCharacter(c)) {
                return false;
            }
        }
        return false;
    }

    private Quoting.Value value(String reference, List<String> chain) {
        if (++count > Limits.CONFIG_PLACEHOLDERS) {
            throw unresolved("placeholders: more than " + Limits.CONFIG_PLACEHOLDERS + " (expected: fewer)");
        }
        if (chain.contains(reference)) {
            throw unresolved("placeholder: ${" + reference + "} refers to itself: "
                    + String.join(" -> ", chain.subList(chain.indexOf(reference), chain.size())) + " -> " + reference
                    + " (expected: no cycle)");
        }
        if (chain.size() > Limits.CONFIG_PLACEHOLDER_DEPTH) {
            throw unresolved("placeholder: ${" + reference + "} is nested deeper than "
                    + Limits.CONFIG_PLACEHOLDER_DEPTH + ": " + String.join(" -> ", chain));
        }
        int colon = reference.indexOf(':');
        String entry = colon < 0 ? reference : reference.substring(0, colon);
        int slash = entry.indexOf('/');
        EntryName name = new EntryName(namespace, entry.substring(0, slash), entry.substring(slash + 1));
        ConfigEntry target = entries.apply(name);
        if (target == null) {
            throw unresolved("placeholder: ${" + reference + "} in " + chain.get(chain.size() - 1)
                    + " (expected: an existing entry)");
        }
        // As a whole, an INI or dotenv entry is inserted as text.
        ConfigType whole = colon < 0 ? target.getType() : null;
        JsonNode node = colon < 0 ? null : valueOf(name, reference, reference.substring(colon + 1), chain);
        String raw = node == null ? target.getContent().toStringUtf8() : text(node);
        ConfigType type = whole != null
                ? ConfigTypes.of(target)
                : node != null && node.isContainer() ? ConfigType.CONFIG_TYPE_JSON : ConfigType.CONFIG_TYPE_TEXT;
        WorkBudget.spend(raw.length());
        chain.add(reference);
        // A password is inserted as it is, even if it looks like a placeholder.
        boolean verbatim = target.getSecret();
        String value = !verbatim ? replace(raw, type, chain) : marksSecrets ? SecretMarks.mark(raw) : raw;
        chain.remove(chain.size() - 1);
        return new Quoting.Value(value, whole, verbatim && (node == null || node.isString()));
    }

    private JsonNode valueOf(EntryName target, String reference, String key, List<String> chain) {
        JsonNode tree = trees.apply(target);
        JsonNode value = tree == null ? null : TreePath.find(tree, key);
        if (value == null) {
            throw unresolved("placeholder: ${" + reference + "} in " + chain.get(chain.size() - 1)
                    + " (expected: a key that exists in an entry of type json, yaml, toml, properties, ini or dotenv)");
        }
        boolean respelled = value instanceof WrittenScalar
                && WrittenScalar.typed(value).isNumber()
                && !YamlScalars.keepsText(value.asString());
        return respelled ? value : typed(value);
    }

    /** A copy with numbers and booleans in place of their spellings. A structure is inserted as JSON, and keeps its types. */
    private static JsonNode typed(JsonNode node) {
        if (node instanceof ObjectNode object) {
            ObjectNode copy = object.objectNode();
            object.properties().forEach(field -> copy.set(field.getKey(), typed(field.getValue())));
            return copy;
        }
        if (node instanceof ArrayNode array) {
            ArrayNode copy = array.arrayNode();
            array.forEach(item -> copy.add(typed(item)));
            return copy;
        }
        return WrittenScalar.typed(node);
    }

    private static String text(JsonNode value) {
        String text = TreePath.text(value, Limits.VALUE_BYTES);
        if (text == null) {
            throw tooLong();
        }
        return text;
    }

    static void limit(int length) {
        if (length > Limits.VALUE_BYTES) {
            throw tooLong();
        }
    }

    private static StoreException tooLong() {
        return unresolved("content after replacing placeholders: more than " + Limits.VALUE_BYTES
                + " characters (expected: fewer)");
    }

    private static StoreException unresolved(String message) {
        return new StoreException(ErrorCode.PLACEHOLDER_UNRESOLVED, message);
    }
}
