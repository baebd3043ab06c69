package dev.store.api.client;

import com.google.protobuf.MapFieldReflectionAccessor;
import dev.store.api.v1.ResponseHeader;

/**
 * Checks that the application's protobuf runtime can run the generated messages. Otherwise, the first sign of a wrong
 * version would be a linkage error on a network thread, and a call that never completes.
 */
final class ProtobufCheck {
    private ProtobufCheck() {}

    static void requireSupportedVersion() {
        try {
            // Map fields need this class, which was added in 3.25.
            var unusedClass = MapFieldReflectionAccessor.class.getName();
            // Versions 4.26.0 to 4.27.3 lack the base classes of messages that protoc 3 generates.
            var unusedMessage = ResponseHeader.newBuilder().build();
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "the Store client cannot run on this version of com.google.protobuf:protobuf-java;"
                            + " use 3.25.x, or 4.27.4 or newer",
                    e);
        }
    }
}
