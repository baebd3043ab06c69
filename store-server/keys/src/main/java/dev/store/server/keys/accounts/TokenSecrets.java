package dev.store.server.keys.accounts;

import java.security.SecureRandom;
import java.util.Base64;

/** Generates token secrets: 256 random bits after a prefix that people and secret scanners can recognize. */
public final class TokenSecrets {
    private static final int BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private TokenSecrets() {}

    /** Generates a login token. */
    static String ofLogin() {
        return of("sto_");
    }

    /** Generates a service token. */
    public static String ofService() {
        return of("stt_");
    }

    private static String of(String prefix) {
        byte[] bits = new byte[BYTES];
        RANDOM.nextBytes(bits);
        return prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(bits);
    }
}
