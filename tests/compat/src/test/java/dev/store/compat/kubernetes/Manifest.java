package dev.store.compat.kubernetes;

import com.google.gson.JsonElement;
import java.util.List;
import java.util.Objects;

/** A Kubernetes object, or a part of one, whose fields are read by dotted paths. */
record Manifest(JsonElement json) {
    boolean has(String field) {
        return json.getAsJsonObject().has(field);
    }

    Manifest at(String path) {
        JsonElement found = json;
        for (String field : path.split("\\.", -1)) {
            found = Objects.requireNonNull(found.getAsJsonObject().get(field), path);
        }
        return new Manifest(found);
    }

    String text(String path) {
        return at(path).json.getAsString();
    }

    /** The items of a list; empty if the field is absent. */
    List<Manifest> list(String field) {
        return has(field)
                ? at(field).json.getAsJsonArray().asList().stream()
                        .map(Manifest::new)
                        .toList()
                : List.of();
    }
}
