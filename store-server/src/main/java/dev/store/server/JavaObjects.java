package dev.store.server;

import java.io.ObjectInputFilter;

/**
 * Disables Java deserialization in this process, because deserializing untrusted bytes can run arbitrary code. Ratis
 * 3.3.0 would deserialize the exceptions that other members send ({@code GrpcUtil.tryUnwrapThrowable}). With this
 * filter it falls back to their class names.
 */
final class JavaObjects {
    static final ObjectInputFilter NONE = object ->
            object.serialClass() == null ? ObjectInputFilter.Status.UNDECIDED : ObjectInputFilter.Status.REJECTED;

    private JavaObjects() {}

    /** Installs the filter for the whole process, unless the operator has set {@code jdk.serialFilter}. */
    static void refuse() {
        if (ObjectInputFilter.Config.getSerialFilter() == null) {
            ObjectInputFilter.Config.setSerialFilter(NONE);
        }
    }
}
