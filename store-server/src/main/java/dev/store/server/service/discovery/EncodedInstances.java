package dev.store.server.service.discovery;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.ByteArrayOutputStream;

/**
 * Encoded instances, each as a field of a message. Large ones are not copied: all answers and messages that hold them share the
 * bytes.
 */
final class EncodedInstances {
    /** From here on a copy costs more than a reference. */
    private static final int SHARED_BYTES = 512;

    private final int field;
    private final ByteArrayOutputStream copied;
    private ByteString done = ByteString.EMPTY;

    /**
     * Makes an empty one.
     *
     * @param field number of the field
     * @param expectedBytes how much will be added, about
     */
    EncodedInstances(int field, int expectedBytes) {
        this.field = field;
        this.copied = new ByteArrayOutputStream(expectedBytes);
    }

    void add(LiveInstance instance) {
        ByteString encoded = instance.encoded();
        SnapshotChange.writeHead(copied, field, encoded.size());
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

    /** All that was added. */
    ByteString bytes() {
        return copied.size() == 0 ? done : done.concat(UnsafeByteOperations.unsafeWrap(copied.toByteArray()));
    }

    void clear() {
        done = ByteString.EMPTY;
        copied.reset();
    }
}
