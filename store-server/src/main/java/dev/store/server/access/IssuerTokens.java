package dev.store.server.access;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.raft.access.AccessTable;
import dev.store.server.edge.Gate;
import dev.store.server.edge.Identity;
import dev.store.server.settings.AccessSettings;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows users by the tokens of another issuer. What was verified is remembered until it expires or the keys change: a signature
 * takes as long as a hundred lookups.
 */
final class IssuerTokens implements Gate.Verifier {
    private static final int REMEMBERED = 10_000;
    private static final int LONGEST = 8 * 1024;

    /** Clocks of issuers and members may differ by this much. */
    private static final int LEEWAY_SECONDS = 30;

    /** Who can check a signature of these cannot make one. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private final Supplier<AccessTable> table;
    private final LongSupplier clockMs;
    private final String userClaim;
    private final IssuerKeys keys;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    /** By the hash of the token. Guarded by itself. */
    private final Map<ByteString, Verified> verified = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ByteString, Verified> eldest) {
            return size() > REMEMBERED;
        }
    };

    private record Verified(String user, long expiresAtMs, long keyChanges) {}

    IssuerTokens(AccessSettings settings, IssuerKeys keys, Supplier<AccessTable> table, LongSupplier clockMs) {
        this.table = table;
        this.keys = keys;
        this.clockMs = clockMs;
        this.userClaim = settings.jwtUser();
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys));
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        DefaultJWTClaimsVerifier<SecurityContext> claims =
                new DefaultJWTClaimsVerifier<>(
                        settings.jwtAudience(),
                        new JWTClaimsSet.Builder().issuer(settings.jwtIssuer()).build(),
                        Set.of("exp", userClaim)) {
                    @Override
                    protected Date currentTime() {
                        return Date.from(Instant.ofEpochMilli(clockMs.getAsLong()));
                    }
                };
        claims.setMaxClockSkew(LEEWAY_SECONDS);
        processor.setJWTClaimsSetVerifier(claims);
    }

    @Override
    public @Nullable Identity verify(String token) {
        if (!token.startsWith("ey") || token.indexOf('.') < 0) {
            return null;
        }
        if (token.length() > LONGEST) {
            throw refused(token.length() + " characters", "at most " + LONGEST);
        }
        ByteString hash = Gate.hash(token);
        Verified known;
        synchronized (verified) {
            known = verified.get(hash);
        }
        if (known == null || known.keyChanges != keys.changes() || known.expiresAtMs <= clockMs.getAsLong()) {
            known = check(token);
            synchronized (verified) {
                verified.put(hash, known);
            }
        }
        if (!table.get().users().containsKey(known.user)) {
            throw refused("it names the user " + PrintableText.of(known.user), "one that exists here");
        }
        return new Identity(known.user, 0, known.expiresAtMs);
    }

    private Verified check(String token) {
        long keyChanges = keys.changes();
        try {
            JWTClaimsSet claims = processor.process(token, null);
            Object user = claims.getClaim(userClaim);
            if (!(user instanceof String name)) {
                throw refused("claim " + userClaim + " is no text", "the name of a user");
            }
            return new Verified(
                    name,
                    claims.getExpirationTime()
                            .toInstant()
                            .plusSeconds(LEEWAY_SECONDS)
                            .toEpochMilli(),
                    keyChanges);
        } catch (ParseException e) {
            throw refused("it cannot be read", "a signed JWT");
        } catch (BadJOSEException | JOSEException e) {
            // The library tells what is wrong with claims and keys, and nothing of the token itself.
            throw refused(String.valueOf(e.getMessage()), "a valid one of the issuer that access.jwt-issuer names");
        }
    }

    private static StoreException refused(String what, String expected) {
        return new StoreException(ErrorCode.UNAUTHENTICATED, "token: " + what + " (expected: " + expected + ")");
    }
}
