package dev.store.server.keys.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import dev.store.api.text.PrintableText;
import dev.store.server.kernel.settings.IdentityProvider;
import java.time.Instant;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Verifies the signature, audience and lifetime of one identity provider's JWTs, with that provider's keys only. */
final class Issuer {
    /** The clocks of issuer and member may differ by this much. */
    static final int LEEWAY_SECONDS = 30;

    /** Asymmetric algorithms only: with a shared secret, every verifier could also sign. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512,
            JWSAlgorithm.EdDSA,
            JWSAlgorithm.Ed25519);

    /** Values of {@code typ}, without the optional prefix {@code application/}: RFC 7519, RFC 9068 and JWT-SVID. */
    private static final Set<String> TYPES = Set.of("jwt", "at+jwt", "jose");

    private final IdentityProvider provider;
    private final IdentityProvider.Jwt jwt;
    private final IssuerKeys keys;
    private final DefaultJWTClaimsVerifier<SecurityContext> claimsVerifier;

    /**
     * @param provider must issue JWTs
     * @param fetching runs the fetches of keys
     */
    Issuer(IdentityProvider provider, Executor fetching, LongSupplier nanos, LongSupplier clockMs) {
        this.provider = provider;
        this.jwt = provider.jwt().orElseThrow();
        this.keys = new IssuerKeys(provider.name(), new KeyFetcher(jwt), fetching, nanos);
        this.claimsVerifier =
                new DefaultJWTClaimsVerifier<>(new HashSet<>(jwt.audiences()), null, Set.of("exp"), null) {
                    @Override
                    protected Date currentTime() {
                        return Date.from(Instant.ofEpochMilli(clockMs.getAsLong()));
                    }
                };
        claimsVerifier.setMaxClockSkew(LEEWAY_SECONDS);
    }

    IdentityProvider provider() {
        return provider;
    }

    IssuerKeys keys() {
        return keys;
    }

    String subjectClaim() {
        return jwt.subjectClaim();
    }

    /** Whether a token claims to come from this provider. */
    boolean isNamedBy(JWTClaimsSet claims) {
        return (jwt.issuer().isEmpty() || jwt.issuer().equals(claims.getIssuer()))
                && (provider.trustDomain().isEmpty() || provider.isInTrustDomain(String.valueOf(claims.getSubject())));
    }

    /**
     * Verifies a token that {@linkplain #isNamedBy names} this provider.
     *
     * @throws BadJWTException if this provider signed it, but its claims are not acceptable
     * @throws BadJOSEException if this provider did not sign it
     */
    void verify(SignedJWT token, JWTClaimsSet claims) throws BadJOSEException, JOSEException {
        JWSHeader header = token.getHeader();
        checkHeader(header);
        List<JWK> candidates = keys.select(new JWKSelector(JWKMatcher.forJWSHeader(header)));
        for (JWK key : candidates) {
            if (token.verify(verifier(key))) {
                claimsVerifier.verify(claims, null);
                if (claims.getExpirationTime() == null) {
                    throw new BadJWTException("exp is not a time");
                }
                return;
            }
        }
        throw new BadJOSEException(candidates.isEmpty() ? "the issuer has no matching key" : "Invalid signature");
    }

    private static void checkHeader(JWSHeader header) throws BadJOSEException {
        if (!ALGORITHMS.contains(header.getAlgorithm())) {
            throw new BadJOSEException(
                    "the algorithm " + PrintableText.of(header.getAlgorithm().getName()) + " is not accepted");
        }
        JOSEObjectType type = header.getType();
        if (type != null
                && !TYPES.contains(type.getType().toLowerCase(Locale.ROOT).replaceFirst("^application/", ""))) {
            throw new BadJOSEException("the type " + PrintableText.of(type.getType()) + " is not accepted");
        }
    }

    private static JWSVerifier verifier(JWK key) throws JOSEException {
        if (key instanceof OctetKeyPair edwards) {
            return new Ed25519Verifier(edwards);
        }
        return key instanceof ECKey curve ? new ECDSAVerifier(curve) : new RSASSAVerifier(key.toRSAKey());
    }
}
