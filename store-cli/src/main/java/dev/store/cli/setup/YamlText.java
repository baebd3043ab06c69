package dev.store.cli.setup;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Writes a setup file as YAML, with one line for each grant and each setting, so that it merges well in git. */
final class YamlText {
    /** Text that no version of YAML reads as anything else. */
    private static final Pattern PLAIN = Pattern.compile(
            "(?!(?i:null|true|false|yes|no|on|off|y|n)$)([A-Za-z_/]([\\w./@*:-]*[\\w/*])?|\\d+(ms|[smhd]|[KMGT]iB))");

    private YamlText() {}

    static List<String> document(JsonObject mapping) {
        List<String> lines = new ArrayList<>();
        mapping.asMap().forEach((key, value) -> {
            List<String> block = value instanceof JsonObject inner
                    ? document(inner)
                    : value instanceof JsonArray list
                                    && !list.isEmpty()
                                    && list.get(0).isJsonObject()
                            ? members(list).stream().map(line -> "- " + line).toList()
                            : List.of();
            lines.add(scalar(key) + ":" + (block.isEmpty() ? " " + flow(value) : ""));
            block.forEach(line -> lines.add("  " + line));
        });
        return lines;
    }

    /** One line for each element of a list, or each key of a mapping. */
    static List<String> members(JsonElement value) {
        return value instanceof JsonObject mapping
                ? mapping.entrySet().stream()
                        .map(entry -> scalar(entry.getKey()) + ": " + flow(entry.getValue()))
                        .toList()
                : value.getAsJsonArray().asList().stream().map(YamlText::flow).toList();
    }

    private static String flow(JsonElement value) {
        if (value instanceof JsonPrimitive single) {
            return single.isString() ? scalar(single.getAsString()) : single.toString();
        }
        String members = String.join(", ", members(value));
        return value.isJsonObject() ? "{" + members + "}" : "[" + members + "]";
    }

    private static String scalar(String text) {
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().forEach(c -> {
            if (c == '"' || c == '\\') {
                quoted.append('\\').appendCodePoint(c);
            } else if ((c >= ' ' && c <= '~') || Character.isLetterOrDigit(c)) {
                quoted.appendCodePoint(c);
            } else {
                quoted.append(Character.isBmpCodePoint(c) ? "\\u%04x".formatted(c) : "\\U%08x".formatted(c));
            }
        });
        return quoted.append('"').toString();
    }
}
