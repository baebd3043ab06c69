package dev.store.bench.load;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Generates the keys and values of a run. Thread-safe. */
public final class DataGenerator {
    /**
     * The number of distinct random values. It is large enough that a storage block does not repeat one value and
     * compress well.
     */
    private static final int VALUES = 64;

    private static final int STAMP_BYTES = Long.BYTES;

    private final LoadSettings settings;
    private final ByteString[] values = new ByteString[VALUES];
    private final AtomicLong next = new AtomicLong();

    /** Creates a generator for the sizes in the settings. */
    public DataGenerator(LoadSettings settings) {
        this.settings = settings;
        Random random = new Random(42);
        for (int i = 0; i < VALUES; i++) {
            byte[] value = new byte[settings.valueBytes()];
            random.nextBytes(value);
            values[i] = ByteString.copyFrom(value);
        }
    }

    /** Encodes a number as a big-endian key, so that keys sort like their numbers. */
    public ByteString key(long number) {
        byte[] key = new byte[settings.keyBytes()];
        long rest = number;
        for (int i = key.length - 1; i >= 0 && rest != 0; i--) {
            key[i] = (byte) rest;
            rest >>>= 8;
        }
        return ByteString.copyFrom(key);
    }

    /** Returns the next key, sequential or random. */
    public ByteString nextKey() {
        return key(nextNumber());
    }

    /** Returns the number of the next key. */
    public long nextNumber() {
        return settings.sequential()
                ? next.getAndIncrement() % settings.keySpace()
                : ThreadLocalRandom.current().nextLong(settings.keySpace());
    }

    /** Returns a random value. */
    public ByteString value() {
        return values[ThreadLocalRandom.current().nextInt(VALUES)];
    }

    /** Returns a value of at least eight bytes that contains the start time of its put. */
    ByteString stampedValue(long nanos) {
        byte[] value = new byte[Math.max(STAMP_BYTES, settings.valueBytes())];
        ByteBuffer.wrap(value).putLong(nanos);
        return ByteString.copyFrom(value);
    }

    /** Returns the start time stored in a value. */
    static long stamp(ByteString value) {
        return value.asReadOnlyByteBuffer().getLong();
    }
}
