package dev.store.server.kernel.multiplex;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.server.kernel.auth.EncodedResponse;
import dev.store.server.kernel.grpc.ZeroCopy;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@code SubscribeResponse} that is assembled from serialized messages without copying them. All its updates belong to
 * one namespace, in which the authorizer checks them.
 */
final class UpdateFrame implements EncodedResponse {
    /** Three tags, two lengths and an id. */
    private static final int MAX_PREFIX_BYTES = 3 + 2 * 5 + 10;

    private final String namespace;
    private final boolean observed;
    private final List<ByteString> parts = new ArrayList<>();
    private int size;

    /**
     * @param observed whether denials are only reported. Each subscription has reported its own, so the frame is not
     *     checked. If the mode changes to {@code enforce} meanwhile, the authorizer closes the stream instead of sending it.
     */
    UpdateFrame(String namespace, boolean observed) {
        this.observed = observed;
        this.namespace = namespace;
    }

    /** Adds an update whose field with this number holds the message. */
    void add(long id, int field, ByteString message) {
        byte[] prefix = new byte[MAX_PREFIX_BYTES];
        CodedOutputStream out = CodedOutputStream.newInstance(prefix);
        try {
            out.writeTag(SubscribeResponse.UPDATES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(CodedOutputStream.computeInt64Size(SubscriptionUpdate.ID_FIELD_NUMBER, id)
                    + CodedOutputStream.computeBytesSize(field, message));
            out.writeInt64(SubscriptionUpdate.ID_FIELD_NUMBER, id);
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(message.size());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen in memory", e);
        }
        parts.add(UnsafeByteOperations.unsafeWrap(prefix, 0, out.getTotalBytesWritten()));
        parts.add(message);
        size += out.getTotalBytesWritten() + message.size();
    }

    int size() {
        return size;
    }

    void writeTo(OutputStream target) throws IOException {
        for (ByteString part : parts) {
            ZeroCopy.write(part, target);
        }
    }

    @Override
    public ByteString data() {
        return observed ? ByteString.EMPTY : ByteString.copyFrom(parts);
    }

    @Override
    public String namespace() {
        return namespace;
    }
}
