package dev.store.server.kernel.auth;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A response whose data is already serialized. It exposes the bytes, so that {@link ResponseCheck} can verify that the
 * caller may read them.
 */
public interface EncodedResponse {
    /** The serialized fields of the response message that hold stored data. */
    ByteString data();

    /** The namespace of that data; null if it is the namespace of the request. */
    @Nullable
    String namespace();
}
