package dev.store.api.traffic;

import dev.store.api.Internal;
import org.jspecify.annotations.Nullable;

/** The attributes of a call that routes match on. */
@Internal
public interface TrafficCall {
    /** The path with its query, if any; for gRPC {@code /package.Service/Method}. */
    String path();

    /** The HTTP method, which is always POST for gRPC. */
    default String method() {
        return "POST";
    }

    /** Host that is called, with or without a port; empty if it is not known. */
    default String host() {
        return "";
    }

    /**
     * Value of a header, or null if the call has none of that name; several are joined by commas.
     *
     * @param name in lower case
     */
    default @Nullable String header(String name) {
        return null;
    }

    /** Whether routes see repeated slashes in the path, instead of one. */
    default boolean keepsDoubleSlashes() {
        return false;
    }
}
