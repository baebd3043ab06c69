package dev.store.server.configuration.release.plan;

import com.google.protobuf.ByteString;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes the changes of an entry's metadata and of a schema. */
final class ItemText {
    private ItemText() {}

    /** A stored version as a draft without content, which expects that version. */
    static ConfigDraft metadata(ConfigEntry stored) {
        return ConfigDraft.newBuilder()
                .setKey(stored.getKey())
                .setType(ConfigTypes.of(stored))
                .setGuessedType(stored.getGuessedType())
                .putAllLabels(stored.getLabelsMap())
                .setDescription(stored.getDescription())
                .setSecret(stored.getSecret())
                .setExpectedVersion(stored.getVersion())
                .build();
    }

    /** @param before null for a new entry */
    static List<String> details(ConfigDraft next, @Nullable ConfigDraft before) {
        List<String> details = new ArrayList<>();
        Map<String, String> old = before == null ? Map.of() : fields(before);
        fields(next).forEach((field, value) -> {
            String was = old.get(field);
            if (was == null ? !value.equals("\"\"") : !was.equals(value)) {
                details.add(field + ": " + (was == null ? "" : was + " -> ") + value);
            }
        });
        if (next.getSecret() && before != null && !before.getSecret()) {
            details.add("becomes a secret, which deletes its earlier versions");
        } else if (next.getSecret()) {
            details.add("a secret; its content is not shown");
        }
        return details;
    }

    private static Map<String, String> fields(ConfigDraft draft) {
        ConfigType type = draft.getType() == ConfigType.CONFIG_TYPE_TEXT ? draft.getGuessedType() : draft.getType();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("type", type.name().replace("CONFIG_TYPE_", "").toLowerCase(Locale.ROOT));
        fields.put(
                "labels",
                new TreeMap<>(draft.getLabelsMap())
                        .entrySet().stream()
                                .map(label -> label.getKey() + "=" + label.getValue())
                                .collect(Collectors.joining(",", "\"", "\"")));
        fields.put("description", '"' + draft.getDescription() + '"');
        return fields;
    }

    /** The lines of two schemas from the first to the last that differs. */
    static String diff(ByteString before, ByteString after) {
        List<String> old = before.toStringUtf8().lines().toList();
        List<String> next = after.toStringUtf8().lines().toList();
        int common = Math.min(old.size(), next.size());
        int head = 0;
        while (head < common && old.get(head).equals(next.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < common && old.get(old.size() - 1 - tail).equals(next.get(next.size() - 1 - tail))) {
            tail++;
        }
        return marked(" ", old.subList(Math.max(0, head - 3), head))
                + marked("-", old.subList(head, old.size() - tail))
                + marked("+", next.subList(head, next.size() - tail));
    }

    private static String marked(String sign, List<String> lines) {
        return lines.stream().map(line -> sign + line + "\n").collect(Collectors.joining());
    }
}
