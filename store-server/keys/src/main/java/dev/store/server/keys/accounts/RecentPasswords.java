package dev.store.server.keys.accounts;

import dev.store.server.kernel.collections.BoundedMap;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A cache of recently verified passwords, as HMACs under a key that exists only in this process's memory. Many clients
 * that log in with the same password cost one slow hash, while every wrong guess pays the full cost.
 */
final class RecentPasswords {
    private static final int MAX_ENTRIES = 1_000;
    private static final String MAC = "HmacSHA256";

    private final SecretKeySpec key;

    /** Keyed by the stored Argon2id hash, which changes with the password. Guarded by itself. */
    private final Map<String, byte[]> known = BoundedMap.lru(MAX_ENTRIES);

    RecentPasswords() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        key = new SecretKeySpec(random, MAC);
    }

    void add(String stored, String password) {
        byte[] hash = hash(password);
        synchronized (known) {
            known.put(stored, hash);
        }
    }

    boolean contains(String stored, String password) {
        byte[] found;
        synchronized (known) {
            found = known.get(stored);
        }
        return found != null && MessageDigest.isEqual(found, hash(password));
    }

    byte[] hash(String password) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(key);
            return mac.doFinal(password.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK must support " + MAC, e);
        }
    }
}
