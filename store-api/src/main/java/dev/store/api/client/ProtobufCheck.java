package dev.store.api.client;

import dev.store.api.v1.ResponseHeader;

/**
 * Checks that the application's protobuf runtime can run the generated messages. Otherwise, the first sign of a wrong
 * version would be a linkage error on a network thread, and a call that never completes.
 */
final class ProtobufCheck {
    private ProtobufCheck() {}

    static void requireSupportedVersion() {
        try {
            var _ = ResponseHeader.newBuilder().build();
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "the Store client cannot run on this version of com.google.protobuf:protobuf-java;"
                            + " use 4.36.2 or newer",
                    e);
        }
    }
}
