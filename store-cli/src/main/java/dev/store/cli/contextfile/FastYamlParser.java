package dev.store.cli.contextfile;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A fast parser for the contexts file, limited to the YAML subset that the CLI itself writes. Every command reads the
 * file, and the full parser, {@link FullYamlParser}, takes longer to load than a request to the cluster. This class avoids
 * lambdas for the same reason.
 */
final class FastYamlParser {
    private String current = "";
    private final Map<String, ClusterContext> all = new LinkedHashMap<>();
    private @Nullable Map<String, String> open;
    private boolean inContexts;

    private FastYamlParser() {}

    /** Parses the text, or returns null if it needs the full YAML parser. */
    static @Nullable ClusterContexts read(String text) {
        FastYamlParser yaml = new FastYamlParser();
        int from = 0;
        while (from < text.length()) {
            int end = text.indexOf('\n', from);
            end = end < 0 ? text.length() : end;
            int visible = end > from && text.charAt(end - 1) == '\r' ? end - 1 : end;
            if (!yaml.line(text.substring(from, visible))) {
                return null;
            }
            from = end + 1;
        }
        return new ClusterContexts(yaml.current, yaml.all);
    }

    private boolean line(String line) {
        if (line.isEmpty() || line.charAt(0) == '#') {
            return true;
        }
        int indent = 0;
        while (indent < line.length() && line.charAt(indent) == ' ') {
            indent++;
        }
        int colon = line.indexOf(':');
        if (colon < 0 || !isPlain(line, indent, colon)) {
            return false;
        }
        String name = line.substring(indent, colon);
        boolean bare = colon == line.length() - 1;
        String value = bare ? "" : value(line, colon + 1);
        if (value == null) {
            return false;
        }
        return switch (indent) {
            case 0 -> top(name, value, bare);
            case 2 -> inContexts && bare && begin(name);
            case 4 -> !bare && field(name, value);
            default -> false;
        };
    }

    private boolean top(String name, String value, boolean bare) {
        open = null;
        inContexts = name.equals("contexts");
        if (inContexts) {
            return bare && all.isEmpty();
        }
        boolean known = name.equals("current") && current.isEmpty() && !bare;
        current = known ? value : current;
        return known;
    }

    private boolean begin(String name) {
        Map<String, String> fields = new LinkedHashMap<>();
        open = fields;
        return all.put(name, new ClusterContext(fields)) == null;
    }

    private boolean field(String name, String value) {
        return open != null && ClusterContext.FIELDS.contains(name) && open.put(name, value) == null;
    }

    /** Parses a double-quoted string without escapes, and returns null for anything else. */
    private static @Nullable String value(String line, int from) {
        int last = line.length() - 1;
        if (last < from + 2 || line.charAt(from) != ' ' || line.charAt(from + 1) != '"' || line.charAt(last) != '"') {
            return null;
        }
        String value = line.substring(from + 2, last);
        return value.indexOf('"') >= 0 || value.indexOf('\\') >= 0 ? null : value;
    }

    private static boolean isPlain(String line, int from, int to) {
        for (int i = from; i < to; i++) {
            char c = line.charAt(i);
            boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            if (!letter && !(i > from && ((c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.'))) {
                return false;
            }
        }
        return to > from;
    }
}
