package dev.store.server.kernel.grpc;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Writes a {@code ByteString} to a stream without copying it. {@code ByteString.writeTo(OutputStream)} copies its
 * array, because a stream might keep or modify it. The streams of gRPC transports do neither.
 */
public final class ZeroCopy {
    private ZeroCopy() {}

    /** Writes the bytes. The target must neither modify the array nor use it after the call. */
    public static void write(ByteString bytes, OutputStream target) throws IOException {
        UnsafeByteOperations.unsafeWriteTo(bytes, new Output(target));
    }

    private static final class Output extends ByteOutput {
        private final OutputStream target;

        Output(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(byte value) throws IOException {
            target.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            target.write(bytes, offset, length);
        }

        @Override
        public void writeLazy(byte[] bytes, int offset, int length) throws IOException {
            target.write(bytes, offset, length);
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            writeLazy(bytes);
        }

        @Override
        public void writeLazy(ByteBuffer bytes) throws IOException {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            target.write(copy);
        }
    }
}
