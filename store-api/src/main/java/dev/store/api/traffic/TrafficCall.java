package dev.store.api.traffic;

import dev.store.api.Internal;
import org.jspecify.annotations.Nullable;

/** A call as routes see it. */
@Internal
public interface TrafficCall {
    /** Path, with the query if there is one; of gRPC {@code /package.Service/Method}. */
    String path();

    /** Method of HTTP; calls of gRPC are all POST. */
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
}
