package dev.store.raft.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list of encoded messages, which caches its serialized form as a repeated field. A thousand watchers of one key get
 * the same bytes, so each of them costs only one copy.
 */
public final class EncodedList {
    private static final EncodedList EMPTY = new EncodedList(List.of());

    private final List<ByteString> elements;
    private volatile @Nullable Field field;

    /** The list serialized as the field with this number. All users of a list write it in the same protocol. */
    private record Field(int number, ByteString bytes) {}

    private EncodedList(List<ByteString> elements) {
        this.elements = elements;
    }

    /** Wraps a list of encoded messages, which must not change afterwards. */
    public static EncodedList of(List<ByteString> elements) {
        return elements.isEmpty() ? EMPTY : new EncodedList(elements);
    }

    /** The encoded messages, in order. */
    public List<ByteString> elements() {
        return elements;
    }

    /**
     * Serializes the messages as a repeated field of another message: tag, length and bytes for each.
     *
     * @param number the field number
     */
    public ByteString asField(int number) {
        if (elements.isEmpty()) {
            return ByteString.EMPTY;
        }
        Field known = field;
        return known != null && known.number == number ? known.bytes : make(number);
    }

    private synchronized ByteString make(int number) {
        Field known = field;
        if (known != null && known.number == number) {
            return known.bytes;
        }
        long size = 0;
        for (ByteString element : elements) {
            size += CodedOutputStream.computeBytesSize(number, element);
        }
        byte[] bytes = new byte[Math.toIntExact(size)];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (ByteString element : elements) {
                out.writeBytes(number, element);
            }
        } catch (IOException e) {
            throw new IllegalStateException(
                    "an array of " + size + " bytes is too small for " + elements.size() + " messages", e);
        }
        out.checkNoSpaceLeft();
        ByteString made = UnsafeByteOperations.unsafeWrap(bytes);
        field = new Field(number, made);
        return made;
    }
}
