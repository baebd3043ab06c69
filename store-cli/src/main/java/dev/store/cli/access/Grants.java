package dev.store.cli.access;

import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.util.List;

/** Formats permission grants as text and as JSON. */
final class Grants {
    private Grants() {}

    /** Formats a grant, for example as {@code read, write keys shop/* in eu-*}. */
    static String text(Grant grant) {
        String what = String.join(", ", ActionName.of(grant.getActionsList())) + " " + KindName.of(grant.getKind());
        if (grant.hasNames()) {
            what += " " + names(grant.getNames());
        }
        boolean clusterWide = KindName.of(grant.getKind()).equals("cluster")
                || KindName.of(grant.getKind()).equals("access");
        if (clusterWide) {
            return what;
        }
        String namespace = grant.getNamespace();
        return what + (namespace.equals("*") ? " everywhere" : " in " + (namespace.isEmpty() ? "default" : namespace));
    }

    private static String names(KeySelector names) {
        return switch (names.getKindCase()) {
            case KEY -> Text.line(names.getKey());
            case PREFIX -> Text.line(names.getPrefix()) + "*";
            case SPAN ->
                "from " + Text.line(names.getSpan().getStart()) + " to "
                        + (names.getSpan().getEnd().isEmpty()
                                ? "the end"
                                : Text.line(names.getSpan().getEnd()));
            case KIND_NOT_SET -> "none";
        };
    }

    /** Writes the grants as an array field. */
    static void write(Json json, String field, List<Grant> grants) {
        json.array(field);
        for (Grant grant : grants) {
            json.object();
            fields(json, grant);
            json.endObject();
        }
        json.endArray();
    }

    static void fields(Json json, Grant grant) {
        json.field("namespace", grant.getNamespace().isEmpty() ? "default" : grant.getNamespace())
                .field("kind", KindName.of(grant.getKind()))
                .array("actions");
        ActionName.of(grant.getActionsList()).forEach(json::element);
        json.endArray();
        if (!grant.hasNames()) {
            return;
        }
        KeySelector names = grant.getNames();
        switch (names.getKindCase()) {
            case KEY -> json.bytes("name", names.getKey());
            case PREFIX -> json.bytes("prefix", names.getPrefix());
            case SPAN ->
                json.bytes("from", names.getSpan().getStart())
                        .bytes("to", names.getSpan().getEnd());
            case KIND_NOT_SET -> {
                // The grant covers no names.
            }
        }
    }

    static void names(Json json, String field, List<String> names) {
        json.array(field);
        names.forEach(json::element);
        json.endArray();
    }
}
