package dev.store.server.configuration.delivery.spring;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.kernel.memory.ResponseMemory;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/**
 * Estimates and limits the heap that building one response takes. The size of the entries says little about it: a short
 * property takes 20 times its size, and aliases, placeholders and list indexes expand further. Not thread-safe.
 */
final class ResponseBudget {
    private static final long PROPERTY_BYTES = 220;

    private final long maxBytes;
    private final LongConsumer listener;
    private long bytes;

    /**
     * Creates an unused budget.
     *
     * @param listener receives the total after each charge, and may throw to stop or postpone the request
     */
    ResponseBudget(long maxBytes, LongConsumer listener) {
        this.maxBytes = maxBytes;
        this.listener = listener;
    }

    /** Most of the heap that the member and its client data leave free. Large responses are built one at a time. */
    static long availableBytes() {
        long used = ResponseMemory.MEMBER_BYTES + ResponseMemory.ofProcess().heapOfClientData();
        return Math.max(8L << 20, (Runtime.getRuntime().maxMemory() - used) / 8 * 7);
    }

    /** Returns an unused budget with the same limit and listener. */
    ResponseBudget renewed() {
        return new ResponseBudget(maxBytes, listener);
    }

    /** Fails with {@code RESULT_TOO_LARGE} if the bytes do not fit. */
    void charge(long added) {
        bytes += added;
        if (bytes > maxBytes) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "the configuration of the application needs more than " + maxBytes
                            + " bytes of memory; use fewer properties, or enlarge the member's heap");
        }
        listener.accept(bytes);
    }

    long usedBytes() {
        return bytes;
    }

    void release(long freed) {
        bytes -= freed;
    }

    void chargeProperty(String name, Property property) {
        // Directives keeps a second copy of some of Spring's own properties.
        int copies = name.regionMatches(true, 0, "spring", 0, "spring".length()) ? 2 : 1;
        charge(copies * (PROPERTY_BYTES + 2L * (name.length() + property.text().length())));
    }

    Body newBody() {
        return new Body();
    }

    /** The body of a response. Each byte is charged for the growing buffer and for the final copy. */
    final class Body extends OutputStream {
        private final ByteString.Output buffer = ByteString.newOutput();

        @Override
        public void write(int value) {
            charge(3);
            buffer.write(value);
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            charge(3L * length);
            buffer.write(source, offset, length);
        }

        byte[] toByteArray() {
            return buffer.toByteString().toByteArray();
        }
    }
}
