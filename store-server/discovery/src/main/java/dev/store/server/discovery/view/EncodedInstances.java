package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.ByteArrayOutputStream;

/**
 * Builds a repeated protobuf field from encoded instances. Large instances are not copied, so all responses that
 * contain them share the bytes.
 */
final class EncodedInstances {
    /** From this size on, a copy costs more than a reference. */
    private static final int SHARED_BYTES = 512;

    private final int field;
    private final ByteArrayOutputStream copied;
    private ByteString done = ByteString.EMPTY;

    /**
     * Creates an empty builder.
     *
     * @param field the protobuf field number
     * @param expectedBytes the approximate size of the result
     */
    EncodedInstances(int field, int expectedBytes) {
        this.field = field;
        this.copied = new ByteArrayOutputStream(expectedBytes);
    }

    void add(LiveInstance instance) {
        ByteString encoded = instance.encoded();
        SnapshotChange.writeTagAndLength(copied, field, encoded.size());
        if (encoded.size() < SHARED_BYTES) {
            copied.writeBytes(encoded.toByteArray());
        } else {
            done = bytes().concat(encoded);
            copied.reset();
        }
    }

    int size() {
        return done.size() + copied.size();
    }

    /** The encoding of all added instances. */
    ByteString bytes() {
        return copied.size() == 0 ? done : done.concat(UnsafeByteOperations.unsafeWrap(copied.toByteArray()));
    }

    void clear() {
        done = ByteString.EMPTY;
        copied.reset();
    }
}
