package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The id of a Consul session: a UUID made of the ids of its two leases.
 *
 * @param lease the lease that determines the session's lifetime
 * @param delayLease the lease that outlives the session by the lock delay
 */
public record SessionId(long lease, long delayLease) {
    /**
     * The prefix of a second key for each session that depends on checks, so that these sessions can be found without
     * reading all others.
     */
    public static final ByteString WATCHED = CompanionKeys.SESSIONS.concat(ByteString.copyFromUtf8("watched/"));

    private static final SecureRandom RANDOM = new SecureRandom();

    public static SessionId random() {
        return new SessionId(randomLease(), randomLease());
    }

    /** Returns a random positive lease id. It has 62 random bits, so collisions do not occur in practice. */
    public static long randomLease() {
        return (RANDOM.nextLong() >>> 2) + 1;
    }

    /** Parses an id; null if no session can have it. */
    public static @Nullable SessionId parse(String text) {
        try {
            UUID id = UUID.fromString(text);
            SessionId session = new SessionId(id.getMostSignificantBits(), id.getLeastSignificantBits());
            return session.lease > 0 && session.delayLease > 0 && session.text().equalsIgnoreCase(text)
                    ? session
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** The session whose id follows a prefix in a key; null if the rest of the key is not an id. */
    public static @Nullable SessionId ofKey(ByteString prefix, ByteString key) {
        return parse(key.substring(prefix.size()).toStringUtf8());
    }

    public String text() {
        return new UUID(lease, delayLease).toString();
    }

    public ByteString watchedKey() {
        return WATCHED.concat(ByteString.copyFromUtf8(text()));
    }

    /** The key that describes the session. */
    public ByteString key() {
        return CompanionKeys.SESSIONS.concat(ByteString.copyFromUtf8(text()));
    }
}
