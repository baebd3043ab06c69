package dev.store.server.node.runtime;

import java.io.ObjectInputFilter;

/**
 * Disables Java deserialization in this process, because deserializing untrusted bytes can run arbitrary code. Ratis
 * 3.3.1 would deserialize the exceptions that other members send ({@code GrpcUtil.tryUnwrapThrowable}). With this
 * filter it falls back to their class names.
 */
public final class DeserializationFilter {
    static final ObjectInputFilter REJECT_ALL = object ->
            object.serialClass() == null ? ObjectInputFilter.Status.UNDECIDED : ObjectInputFilter.Status.REJECTED;

    private DeserializationFilter() {}

    /** Installs the filter for the whole process, unless the operator has set {@code jdk.serialFilter}. */
    public static void install() {
        if (ObjectInputFilter.Config.getSerialFilter() == null) {
            ObjectInputFilter.Config.setSerialFilter(REJECT_ALL);
        }
    }
}
