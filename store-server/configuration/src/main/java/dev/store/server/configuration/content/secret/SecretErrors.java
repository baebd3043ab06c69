package dev.store.server.configuration.content.secret;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.configuration.model.names.EntryName;
import java.util.HashMap;
import java.util.Map;

/** Rewrites the errors about a secret entry's content. The messages of parsers and schemas can quote it. */
public final class SecretErrors {
    /** Replaces the reason for a problem. */
    public static final String WITHHELD = "the reason is withheld because the entry is secret";

    private SecretErrors() {}

    /** Keeps only the position of a problem: its line and column, or the path of its key. */
    public static StoreException withoutContent(EntryName name, StoreException error) {
        Map<String, String> details = new HashMap<>(error.details());
        details.replace("reason", WITHHELD);
        if (error.code() == ErrorCode.SCHEMA_VIOLATED) {
            String schema = details.containsKey("schema") ? "the schema of " + details.get("schema") : "its schema";
            return new StoreException(
                    error.code(),
                    "content of " + name + " at \"" + details.getOrDefault("path", "") + "\": " + WITHHELD
                            + " (expected: content that satisfies " + schema + ")",
                    details,
                    null);
        }
        String position = details.containsKey("line")
                ? " at line " + details.get("line") + ", column " + details.getOrDefault("column", "1")
                : "";
        return new StoreException(
                error.code(),
                "content of " + name + position + ": " + WITHHELD
                        + " (expected: UTF-8 that is well-formed for its type)",
                details,
                null);
    }
}
