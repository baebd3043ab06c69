package dev.store.server.kernel.subscription;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/** The checksums by which a resuming subscriber identifies its state. They are the same on every member. */
public final class Checksums {
    private Checksums() {}

    public static long of(ByteString bytes) {
        return Hashing.farmHashFingerprint64().hashBytes(bytes.toByteArray()).asLong();
    }
}
