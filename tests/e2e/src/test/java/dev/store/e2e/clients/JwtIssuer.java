package dev.store.e2e.clients;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/** Signs the drivers' tokens. Unlike a token that Store issues, a JWT can expire in less than a minute. */
final class JwtIssuer {
    private static final String NAME = "https://issuer.test";
    /** Members accept a JWT for this long after its expiry time. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(30);

    private final KeyPair keys;

    JwtIssuer() throws GeneralSecurityException {
        keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    }

    /** Writes the public key to a file, and returns the node settings that trust it. */
    Map<String, String> settings(Path file) throws IOException {
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        Files.write(
                file,
                json("{'keys': [{'kty': 'RSA', 'n': '" + encode(key.getModulus().toByteArray()) + "', 'e': '"
                        + encode(key.getPublicExponent().toByteArray()) + "'}]}"));
        return Map.of("access.jwt-issuer", NAME, "access.jwt-audience", "store", "access.jwt-keys", file.toString());
    }

    /** A token that members accept for this long. */
    String token(String user, Duration life) throws GeneralSecurityException {
        long expiry = Instant.now().plus(life).minus(CLOCK_SKEW).getEpochSecond();
        String claims = "{'iss': '%s', 'aud': 'store', 'sub': '%s', 'exp': %d}".formatted(NAME, user, expiry);
        String signed = encode(json("{'alg': 'RS256'}")) + "." + encode(json(claims));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.UTF_8));
        return signed + "." + encode(signature.sign());
    }

    private static byte[] json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
