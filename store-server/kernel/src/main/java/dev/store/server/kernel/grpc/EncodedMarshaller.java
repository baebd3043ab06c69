package dev.store.server.kernel.grpc;

import com.google.protobuf.ByteString;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC marshaller for responses that were serialized once for all their recipients. The transport drains the bytes
 * directly into its buffers, without an intermediate copy.
 */
public final class EncodedMarshaller<T> implements MethodDescriptor.Marshaller<T> {
    private final ToIntFunction<T> size;
    private final Writer<T> writer;

    /** Writes a serialized response. */
    @FunctionalInterface
    public interface Writer<T> {
        void write(T response, OutputStream target) throws IOException;
    }

    /**
     * Creates a marshaller.
     *
     * @param size returns the size of a response in bytes
     * @param writer writes exactly that many bytes
     */
    public EncodedMarshaller(ToIntFunction<T> size, Writer<T> writer) {
        this.size = size;
        this.writer = writer;
    }

    @Override
    public InputStream stream(T response) {
        return new EncodedStream(response);
    }

    /** Never called, because a server does not parse its own responses. */
    @Override
    public T parse(InputStream stream) {
        throw new UnsupportedOperationException("a server only writes encoded responses");
    }

    /** The bytes of a response that the in-process transport delivers. A response that is a byte string is not copied. */
    public static ByteString read(InputStream stream) throws IOException {
        return stream instanceof EncodedMarshaller<?>.EncodedStream encoded
                        && encoded.response instanceof ByteString bytes
                ? bytes
                : ByteString.readFrom(stream);
    }

    private final class EncodedStream extends InputStream implements Drainable, KnownLength {
        private @Nullable T response;
        private @Nullable InputStream partial;

        EncodedStream(T response) {
            this.response = response;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            T whole = response;
            if (whole == null) {
                return partial == null ? 0 : Math.toIntExact(partial.transferTo(target));
            }
            response = null;
            writer.write(whole, target);
            return size.applyAsInt(whole);
        }

        @Override
        public int available() throws IOException {
            T whole = response;
            return whole != null ? size.applyAsInt(whole) : partial == null ? 0 : partial.available();
        }

        @Override
        public int read() throws IOException {
            return bytes().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return bytes().read(target, offset, length);
        }

        /** Transports that read instead of drain (the in-process one) get an ordinary stream. */
        private InputStream bytes() throws IOException {
            InputStream open = partial;
            if (open == null && response instanceof ByteString bytes) {
                response = null;
                open = bytes.newInput();
                partial = open;
            } else if (open == null) {
                ByteArrayOutputStream copy = new ByteArrayOutputStream();
                drainTo(copy);
                open = new ByteArrayInputStream(copy.toByteArray());
                partial = open;
            }
            return open;
        }
    }
}
