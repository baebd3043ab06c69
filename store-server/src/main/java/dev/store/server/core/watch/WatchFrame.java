package dev.store.server.core.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.server.core.grpc.EncodedMarshaller;
import dev.store.server.core.grpc.EncodedResponse;
import dev.store.server.core.grpc.Uncopied;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A response of a watch whose events were encoded once, long before, for all watches that receive them: only the head
 * (watch id, revision, marks) is encoded for this watch. On the wire it is an ordinary message, as the order of fields does
 * not matter there.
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

    /** A message without lists. */
    public static WatchFrame of(MessageLite message) {
        return of(message, ByteString.EMPTY);
    }

    /**
     * A message of any protocol.
     *
     * @param head the message without its lists
     * @param lists encoded fields that follow
     */
    public static WatchFrame of(MessageLite head, ByteString lists) {
        return new WatchFrame(head.toByteArray(), lists, null);
    }

    /** The same with a head that is encoded already. */
    public static WatchFrame of(byte[] encodedHead, ByteString lists) {
        return new WatchFrame(encodedHead, lists, null);
    }

    /** The same frame for a stream whose watches may be in different namespaces. */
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
        Uncopied.write(lists, out);
    }
}
