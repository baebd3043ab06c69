package dev.store.compat.proxy;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;

/** Signs JSON Web Tokens with a new P-256 key. */
final class TokenIssuer {
    private static final int COORDINATE_BYTES = 32;

    private final KeyPair keys;

    TokenIssuer() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        keys = generator.generateKeyPair();
    }

    /** The public key as a JSON Web Key Set. */
    String keySet() {
        // The encoded key ends with its two coordinates.
        byte[] key = keys.getPublic().getEncoded();
        int y = key.length - COORDINATE_BYTES;
        return "{\"keys\": [{\"kty\": \"EC\", \"crv\": \"P-256\", \"x\": \"%s\", \"y\": \"%s\"}]}"
                .formatted(
                        encode(Arrays.copyOfRange(key, y - COORDINATE_BYTES, y)),
                        encode(Arrays.copyOfRange(key, y, key.length)));
    }

    /** The value of an Authorization header. A negative lifetime gives an expired token. */
    String bearer(String issuer, String audience, String subject, Duration lifetime) throws GeneralSecurityException {
        return bearer("{\"iss\":\"%s\",\"aud\":\"%s\",\"sub\":\"%s\",\"exp\":%d}"
                .formatted(
                        issuer, audience, subject, Instant.now().plus(lifetime).getEpochSecond()));
    }

    /** The same for claims that are given as JSON. */
    String bearer(String claims) throws GeneralSecurityException {
        String signed = encode(bytes("{\"alg\":\"ES256\"}")) + "." + encode(bytes(claims));
        Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
        signature.initSign(keys.getPrivate());
        signature.update(bytes(signed));
        return "Bearer " + signed + "." + encode(signature.sign());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
