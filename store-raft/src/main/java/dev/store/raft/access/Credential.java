package dev.store.raft.access;

import com.google.protobuf.ByteString;

/**
 * The stored form of a secret that a caller authenticates with.
 *
 * @param principal the owner, as named in a {@link dev.store.raft.v1.Command}
 * @param hash the SHA-256 of the secret
 * @param expiresAtMs the expiry in ms since 1970; 0 for never
 */
public record Credential(String principal, ByteString hash, long expiresAtMs) {
    /** The credential's id: the first eight bytes of the hash. */
    public long id() {
        return id(hash);
    }

    /** The id of the credential with the given hash. */
    public static long id(ByteString hash) {
        return hash.asReadOnlyByteBuffer().getLong();
    }

    /** Whether the credential has expired at the given time. */
    public boolean isExpired(long nowMs) {
        return expiresAtMs != 0 && expiresAtMs <= nowMs;
    }
}
