package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of an {@link Entry} that is kept in memory. Both hashes include the key.
 *
 * @param attributesHash 0 for empty attributes
 */
record Fingerprint(
        long valueHash,
        long attributesHash,
        EntryMetadata metadata,
        @Nullable Expiry expiry) {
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

    boolean isSameAs(Fingerprint other) {
        return hasContentOf(other) && metadata.equals(other.metadata) && Expiry.same(expiry, other.expiry);
    }

    /** Whether an empty target has this entry too. */
    boolean isBuiltIn() {
        return valueHash == 0 && attributesHash == 0;
    }

    /** Whether this is data that only a client deletes. */
    boolean isDurable() {
        return expiry == null && !isBuiltIn();
    }

    /** The hashes for a checkpoint. An expiring entry has none, because Store deletes it by itself. */
    List<Long> hashes() {
        if (expiry != null) {
            return List.of();
        }
        return attributesHash == 0 ? List.of(valueHash) : List.of(valueHash, attributesHash);
    }
}
