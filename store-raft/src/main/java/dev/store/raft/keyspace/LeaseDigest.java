package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** Identifies the set of keys on a lease, so that a revocation can delete exactly what its preview has shown. Apply depends on it. */
public final class LeaseDigest {
    public static final int BYTES = 32;

    private LeaseDigest() {}

    /** The digest of scoped keys, which must be in ascending order. */
    public static ByteString of(List<ByteString> scopedKeys) {
        MessageDigest digest = sha256();
        for (ByteString key : scopedKeys) {
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(key.size()).flip());
            digest.update(key.asReadOnlyByteBuffer());
        }
        return ByteString.copyFrom(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
