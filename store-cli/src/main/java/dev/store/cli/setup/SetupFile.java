package dev.store.cli.setup;

import com.google.gson.JsonObject;
import dev.store.api.Limits;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupPlanRequest;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The content of a setup file.
 *
 * @param sections those that it has, even if they are empty; it says nothing about the others
 * @param namespace the only namespace that it describes; empty for the whole cluster
 */
record SetupFile(List<Section> sections, List<SetupItem> items, String namespace) {
    /** A file with this key describes one namespace, so that it never prunes another. */
    private static final String NAMESPACE = "namespace";

    /** @param selected the namespace that the user has selected; empty for none */
    static SetupFile read(Context context, String path, String selected) throws IOException {
        String source = path.equals("-") ? "standard input" : path;
        SetupFile file = parse(source, Input.text(context, path, Limits.SETUP_BYTES));
        if (selected.isEmpty()) {
            return file;
        }
        if (file.items.stream().noneMatch(item -> item.getNamespace().equals(selected))
                && !file.namespace.equals(selected)) {
            // With a mistyped name, a comparison would pass, and pruning would delete everything there.
            throw new IllegalArgumentException(source + " has nothing for namespace " + selected
                    + " (expected: a namespace of the file, or no -n)");
        }
        return new SetupFile(file.sections, file.items, selected);
    }

    static SetupFile parse(String source, String text) {
        YamlValue root = YamlValue.parse(source, text);
        List<String> keys = Stream.concat(Stream.of(Section.values()).map(Section::name), Stream.of(NAMESPACE))
                .toList();
        Map<String, YamlValue> fields = root.fields(keys);
        YamlValue only = fields.get(NAMESPACE);
        SetupFile file = new SetupFile(new ArrayList<>(), new ArrayList<>(), only == null ? "" : only.text());
        for (Section section : Section.values()) {
            YamlValue value = fields.get(section.name());
            if (value != null) {
                file.sections.add(section);
                file.add(section, List.of(), value);
            }
        }
        if (file.sections.isEmpty()) {
            throw root.invalid("no sections", "some of " + Arrays.toString(Section.values()));
        }
        return file;
    }

    private void add(Section section, List<String> path, YamlValue value) {
        if (path.size() < section.depth) {
            value.mapping()
                    .forEach((key, inner) -> add(
                            section,
                            Stream.concat(path.stream(), Stream.of(key)).toList(),
                            inner));
            return;
        }
        SetupItem item = section.read(path, value);
        if (!namespace.isEmpty() && !item.getNamespace().equals(namespace)) {
            throw value.invalid(
                    "outside of namespace " + namespace,
                    "only items of that namespace, or a file without the key " + NAMESPACE);
        }
        items.add(item);
    }

    SetupPlanRequest.Builder request(boolean prune) {
        return SetupPlanRequest.newBuilder()
                .setNamespace(namespace)
                .addAllItems(items)
                .addAllPrune(
                        prune ? sections.stream().map(section -> section.kind).toList() : List.of());
    }

    JsonObject document() {
        JsonObject document = new JsonObject();
        if (!namespace.isEmpty()) {
            document.addProperty(NAMESPACE, namespace);
        }
        sections.forEach(section -> document.add(section.name(), new JsonObject()));
        for (SetupItem item : items) {
            Section section = Section.of(item);
            List<String> path = section.path(item);
            JsonObject parent = document.getAsJsonObject(section.name());
            if (path.size() > 1) {
                parent = parent.asMap()
                        .computeIfAbsent(path.getFirst(), _ -> new JsonObject())
                        .getAsJsonObject();
            }
            parent.add(path.getLast(), section.write(item));
        }
        return document;
    }
}
