package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * The part of an {@link Entry} that is kept in memory. Both hashes include the key. They are separate because ZooKeeper's
 * protocol cannot change data and ACL in one write.
 *
 * @param attributesHash 0 for empty attributes
 */
record Fingerprint(long valueHash, long attributesHash, long sequence, long version) {
    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(() -> {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    });

    static long hashValue(Entry entry) {
        ByteString value = entry.value();
        return value == null ? hash('n', entry.key(), ByteString.EMPTY) : hash('v', entry.key(), value);
    }

    static long hashAttributes(Entry entry) {
        return entry.attributes().isEmpty() ? 0 : hash('a', entry.key(), entry.attributes());
    }

    /** Checkpoints store these hashes, so the function must not change. */
    private static long hash(char tag, ByteString key, ByteString content) {
        MessageDigest digest = SHA_256.get();
        digest.update(ByteBuffer.allocate(6).putChar(tag).putInt(key.size()).flip());
        digest.update(key.toByteArray());
        return ByteBuffer.wrap(digest.digest(content.toByteArray())).getLong();
    }

    boolean hasContentOf(Fingerprint other) {
        return valueHash == other.valueHash && attributesHash == other.attributesHash;
    }

    List<Long> hashes() {
        return attributesHash == 0 ? List.of(valueHash) : List.of(valueHash, attributesHash);
    }
}
