package dev.store.server.mesh.gateway;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import dev.store.api.text.PrintableText;
import java.math.BigInteger;
import java.net.URI;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks JSON Web Key Sets (RFC 7517). Envoy rejects a configuration with a key set that it cannot use, and its parser
 * is stricter than most. It therefore gets each key set written anew, with only the fields that it reads.
 */
public final class KeySets {

    private static final Map<Curve, String> EC_ALGORITHMS =
            Map.of(Curve.P_256, "ES256", Curve.P_384, "ES384", Curve.P_521, "ES512");
    private static final Set<BigInteger> RSA_EXPONENTS = Set.of(BigInteger.valueOf(3), BigInteger.valueOf(65_537));
    private static final int MIN_RSA_BITS = 2_048;
    private static final int MAX_RSA_BITS = 8_192;
    private static final int ED25519_BYTES = 32;

    private KeySets() {}

    /** The host of a key set's URL, without the brackets of an IPv6 address. */
    public static String host(URI url) {
        return url.getHost().replaceAll("[\\[\\]]", "");
    }

    /**
     * The signature keys of a key set.
     *
     * @throws IllegalArgumentException with the reason, if Envoy would reject the set or if it contains a secret
     */
    static String canonical(String text) {
        ObjectNode set = JsonNodeFactory.instance.objectNode();
        ArrayNode keys = set.putArray("keys");
        List<JWK> parsed = parse(text);
        for (int i = 0; i < parsed.size(); i++) {
            JWK key = parsed.get(i);
            if (key.isPrivate()) {
                throw new IllegalArgumentException(
                        "keys[" + i + "] is a private or symmetric key, which every reader of"
                                + " the gateway could sign tokens with (expected: public keys)");
            }
            if (!KeyUse.ENCRYPTION.equals(key.getKeyUse()) && !write(key, keys.addObject())) {
                throw new IllegalArgumentException("keys[" + i + "] cannot be used by Envoy (expected: RSA with "
                        + MIN_RSA_BITS + " to " + MAX_RSA_BITS + " bits and the exponent 65537, EC on P-256, P-384 or"
                        + " P-521, or Ed25519, with an alg that fits the key)");
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("has no signature key (expected: at least one in keys)");
        }
        return set.toString();
    }

    private static List<JWK> parse(String text) {
        try {
            return JWKSet.parse(text).getKeys();
        } catch (ParseException | RuntimeException e) {
            // The library reports some malformed keys with unchecked exceptions.
            throw new IllegalArgumentException(
                    PrintableText.of(String.valueOf(e.getMessage()))
                            + " (expected: a JSON Web Key Set, {\"keys\": [...]})",
                    e);
        }
    }

    /** Writes a public key, and returns whether Envoy can use it. */
    private static boolean write(JWK key, ObjectNode to) {
        to.put("kty", key.getKeyType().getValue());
        if (key.getKeyID() != null) {
            to.put("kid", key.getKeyID());
        }
        String algorithm = key.getAlgorithm() == null ? "" : key.getAlgorithm().getName();
        if (!algorithm.isEmpty()) {
            to.put("alg", algorithm);
        }
        if (key instanceof RSAKey rsa) {
            BigInteger modulus = rsa.getModulus().decodeToBigInteger();
            to.put("n", encoded(rsa.getModulus())).put("e", encoded(rsa.getPublicExponent()));
            return algorithm.matches("([RP]S(256|384|512))?")
                    && modulus.bitLength() >= MIN_RSA_BITS
                    && modulus.bitLength() <= MAX_RSA_BITS
                    && modulus.testBit(0)
                    && RSA_EXPONENTS.contains(rsa.getPublicExponent().decodeToBigInteger());
        }
        if (key instanceof ECKey ec) {
            to.put("crv", ec.getCurve().getName()).put("x", encoded(ec.getX())).put("y", encoded(ec.getY()));
            String fitting = EC_ALGORITHMS.get(ec.getCurve());
            return fitting != null && (algorithm.isEmpty() || algorithm.equals(fitting));
        }
        if (key instanceof OctetKeyPair edwards) {
            to.put("crv", edwards.getCurve().getName()).put("x", encoded(edwards.getX()));
            return edwards.getCurve().equals(Curve.Ed25519)
                    && edwards.getDecodedX().length == ED25519_BYTES
                    && algorithm.matches("(EdDSA)?");
        }
        return false;
    }

    private static String encoded(Base64URL value) {
        return Base64URL.encode(value.decode()).toString();
    }
}
