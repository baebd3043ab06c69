package dev.store.server.configuration.content.secret;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.subtle.AesGcmJce;
import com.google.protobuf.ByteString;
import dev.store.api.files.MasterKeyFile;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;

/** A master key or a data key, for AES-256-GCM with random nonces. Thread-safe. */
final class AesKey {
    private static final String DATA_KEY = "store data key";

    private final ByteString bytes;
    private final Aead aead;

    AesKey(byte[] bytes) {
        this.bytes = ByteString.copyFrom(bytes);
        try {
            this.aead = new AesGcmJce(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support AES-256-GCM", e);
        }
    }

    String fingerprint() {
        return MasterKeyFile.fingerprint(bytes.toByteArray());
    }

    /** @param context what the data is; decryption needs the same text */
    ByteString encrypt(ByteString plain, String context) {
        try {
            return ByteString.copyFrom(aead.encrypt(plain.toByteArray(), context.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("encryption failed", e);
        }
    }

    /** Empty if the data was encrypted with another key or for another context. */
    Optional<ByteString> decrypt(ByteString encrypted, String context) {
        try {
            return Optional.of(ByteString.copyFrom(
                    aead.decrypt(encrypted.toByteArray(), context.getBytes(StandardCharsets.UTF_8))));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    ByteString wrap(AesKey dataKey) {
        return encrypt(dataKey.bytes, DATA_KEY);
    }

    Optional<AesKey> unwrap(ByteString wrapped) {
        return decrypt(wrapped, DATA_KEY).map(key -> new AesKey(key.toByteArray()));
    }
}
