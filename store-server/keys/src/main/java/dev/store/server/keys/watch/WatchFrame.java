package dev.store.server.keys.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.server.kernel.auth.EncodedResponse;
import dev.store.server.kernel.grpc.EncodedMarshaller;
import dev.store.server.kernel.grpc.ZeroCopy;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A watch response whose events were serialized once for all watches that receive them. Only the head (watch id,
 * revision, flags) is serialized per watch. On the wire it is an ordinary protobuf message, because the order of fields
 * does not matter.
 */
public final class WatchFrame implements EncodedResponse {
    public static final EncodedMarshaller<WatchFrame> MARSHALLER =
            new EncodedMarshaller<>(WatchFrame::sizeBytes, WatchFrame::writeTo);

    private final byte[] head;
    private final ByteString lists;
    private final @Nullable String namespace;

    private WatchFrame(byte[] head, ByteString lists, @Nullable String namespace) {
        this.head = head;
        this.lists = lists;
        this.namespace = namespace;
    }

    /** A frame without pre-serialized events. */
    public static WatchFrame of(MessageLite message) {
        return of(message, ByteString.EMPTY);
    }

    /**
     * A frame for any protocol.
     *
     * @param head the message without its repeated fields
     * @param lists the serialized repeated fields, which follow the head
     */
    public static WatchFrame of(MessageLite head, ByteString lists) {
        return new WatchFrame(head.toByteArray(), lists, null);
    }

    /** A frame whose head is already serialized. */
    public static WatchFrame of(byte[] encodedHead, ByteString lists) {
        return new WatchFrame(encodedHead, lists, null);
    }

    /** Returns this frame tagged with its namespace, for a stream whose watches may be in different namespaces. */
    public WatchFrame in(String watched) {
        return new WatchFrame(head, lists, watched);
    }

    @Override
    public ByteString data() {
        return lists;
    }

    @Override
    public @Nullable String namespace() {
        return namespace;
    }

    int sizeBytes() {
        return head.length + lists.size();
    }

    void writeTo(OutputStream out) throws IOException {
        out.write(head);
        ZeroCopy.write(lists, out);
    }
}
