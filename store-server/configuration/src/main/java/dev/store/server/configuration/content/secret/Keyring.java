package dev.store.server.configuration.content.secret;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The cluster's data keys, as far as this member's master keys decrypt them. Immutable.
 *
 * @param stored the record
 * @param masters the master keys that were tried
 * @param keys one element for each wrapped key
 */
record Keyring(KeyringView.Stored stored, List<AesKey> masters, List<Optional<AesKey>> keys) {
    static Keyring unwrap(KeyringView.Stored stored, List<AesKey> masters) {
        return new Keyring(
                stored,
                masters,
                stored.wrappedKeys().stream()
                        .map(wrapped -> masters.stream()
                                .flatMap(master -> master.unwrap(wrapped).stream())
                                .findFirst())
                        .toList());
    }

    /** Encrypts with the newest data key; empty if this member lacks it. */
    Optional<ByteString> encrypt(ByteString plain, String context) {
        int newest = keys.size() - 1;
        ByteString position =
                ByteString.copyFrom(ByteBuffer.allocate(Integer.BYTES).putInt(0, newest));
        return key(newest).map(key -> position.concat(key.encrypt(plain, context)));
    }

    /** Empty if this member lacks the data key. */
    Optional<ByteString> decrypt(ByteString sealed, String context) {
        int position = sealed.substring(0, Integer.BYTES).asReadOnlyByteBuffer().getInt();
        return key(position).flatMap(key -> key.decrypt(sealed.substring(Integer.BYTES), context));
    }

    /** Whether the key that encrypts new content exists, but cannot be decrypted here. */
    boolean isLocked() {
        return !keys.isEmpty() && key(keys.size() - 1).isEmpty();
    }

    private Optional<AesKey> key(int position) {
        return position >= 0 && position < keys.size() ? keys.get(position) : Optional.empty();
    }
}
