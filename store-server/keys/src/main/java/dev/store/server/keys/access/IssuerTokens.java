package dev.store.server.keys.access;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.text.TokenText;
import dev.store.raft.HeapScale;
import dev.store.raft.access.AccessTable;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.Identity;
import dev.store.server.kernel.collections.BoundedMap;
import java.text.ParseException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates callers by the JWTs of identity providers. A signature check is slow, so the result is cached until the token expires,
 * the provider's keys change, or users or roles change.
 */
final class IssuerTokens implements Authorizer.Verifier {
    private static final int CACHED_TOKENS = HeapScale.of(20_000);

    private final List<Issuer> issuers;
    private final Supplier<AccessTable> table;
    private final LongSupplier clockMs;
    private volatile Cache cache = new Cache(AccessTable.empty());

    private record Verified(Identity identity, IssuerKeys keys, long keyChanges) {}

    /** The results that are valid for one access table, by the hash of the token. */
    private record Cache(AccessTable table, Map<ByteString, Verified> results) {
        Cache(AccessTable table) {
            this(table, Collections.synchronizedMap(BoundedMap.lru(CACHED_TOKENS)));
        }
    }

    IssuerTokens(List<Issuer> issuers, Supplier<AccessTable> table, LongSupplier clockMs) {
        this.issuers = issuers;
        this.table = table;
        this.clockMs = clockMs;
    }

    @Override
    public @Nullable Identity verify(String token) {
        if (!token.startsWith("ey") || token.indexOf('.') < 0) {
            return null;
        }
        if (token.length() > TokenText.MOST_CHARACTERS) {
            throw unauthenticated(token.length() + " characters", "at most " + TokenText.MOST_CHARACTERS);
        }
        AccessTable now = table.get();
        Cache current = cache;
        if (current.table != now) {
            current = new Cache(now);
            cache = current;
        }
        ByteString hash = Authorizer.hash(token);
        Verified known = current.results.get(hash);
        if (known == null
                || known.keyChanges != known.keys.changes()
                || known.identity.expiresAtMs() <= clockMs.getAsLong()) {
            known = check(token, now);
            current.results.put(hash, known);
        }
        return known.identity;
    }

    private Verified check(String token, AccessTable now) {
        JWT parsed;
        JWTClaimsSet claims;
        try {
            parsed = JWTParser.parse(token);
            claims = parsed.getJWTClaimsSet();
        } catch (ParseException | RuntimeException e) {
            throw unauthenticated("it cannot be parsed", "a signed JWT");
        }
        if (!(parsed instanceof SignedJWT signed)) {
            throw unauthenticated("Unsecured and encrypted JWTs are not accepted", "a signed JWT");
        }
        return check(signed, claims, now);
    }

    /** Several providers may share an issuer name, as Kubernetes clusters do by default. The key then decides. */
    private Verified check(SignedJWT token, JWTClaimsSet claims, AccessTable now) {
        StoreException failure = null;
        StoreException badClaims = null;
        StoreException notReady = null;
        for (Issuer issuer :
                issuers.stream().filter(each -> each.isNamedBy(claims)).toList()) {
            long keyChanges = issuer.keys().changes();
            try {
                issuer.verify(token, claims);
            } catch (BadJWTException e) {
                badClaims =
                        unauthenticated(String.valueOf(e.getMessage()), "a current token with this cluster's audience");
                continue;
            } catch (BadJOSEException | JOSEException e) {
                failure = unauthenticated(
                        String.valueOf(e.getMessage()), "a JWT that its issuer signed with RSA, ECDSA or EdDSA");
                continue;
            } catch (StoreException e) {
                notReady = e;
                continue;
            }
            return new Verified(identity(issuer, claims, now), issuer.keys(), keyChanges);
        }
        for (StoreException mostHelpful : new StoreException[] {badClaims, notReady, failure}) {
            if (mostHelpful != null) {
                throw mostHelpful;
            }
        }
        throw unauthenticated(
                claims.getIssuer() == null
                        ? "it has no issuer, and the subject " + PrintableText.of(String.valueOf(claims.getSubject()))
                        : "it has the issuer " + PrintableText.of(claims.getIssuer()),
                "an issuer or SPIFFE trust domain of access.providers, or access.jwt-issuer");
    }

    private static Identity identity(Issuer issuer, JWTClaimsSet verified, AccessTable now) {
        boolean local = issuer.provider().localUsers();
        Map<String, Object> all = new HashMap<>(verified.getClaims());
        if (!local && String.valueOf(all.get("email_verified")).equals("false")) {
            // The caller may have typed in any address.
            all.remove("email");
        }
        Claims claims = new Claims(all);
        if (!(claims.find(issuer.subjectClaim()) instanceof String subject)) {
            throw unauthenticated(
                    "the claim " + issuer.subjectClaim() + " is missing, unverified or not a string",
                    "the caller's name");
        }
        long expiresAtMs = verified.getExpirationTime().toInstant().toEpochMilli() + Issuer.LEEWAY_SECONDS * 1_000L;
        if (!local) {
            return RoleMapping.identity(issuer.provider(), subject, claims, now, expiresAtMs);
        }
        if (!now.users().containsKey(subject)) {
            throw unauthenticated(
                    "it names the user " + PrintableText.of(subject),
                    "a user that exists, or a provider with rules in access.providers");
        }
        return new Identity(subject, 0, expiresAtMs);
    }

    private static StoreException unauthenticated(String what, String expected) {
        return new StoreException(ErrorCode.UNAUTHENTICATED, "token: " + what + " (expected: " + expected + ")");
    }
}
