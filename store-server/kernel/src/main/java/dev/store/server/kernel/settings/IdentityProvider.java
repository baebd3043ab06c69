package dev.store.server.kernel.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * An external system whose JWTs or SPIFFE certificates authenticate callers.
 *
 * @param name appears in its principals, {@code idp:NAME:SUBJECT}
 * @param trustDomain the SPIFFE trust domain of all its subjects; empty if it is not a SPIFFE provider
 * @param jwt how its JWTs are verified; empty if it issues only certificates
 * @param svidCa PEM file with the CAs of its X.509 SVIDs
 * @param localUsers whether a subject is the name of a stored user, instead of an identity that the rules give roles
 * @param rules every rule that matches adds its roles
 * @param client how people sign in at it with OpenID Connect; empty if they cannot
 */
public record IdentityProvider(
        String name,
        String trustDomain,
        Optional<Jwt> jwt,
        Optional<Path> svidCa,
        boolean localUsers,
        List<RoleRule> rules,
        Optional<Client> client) {

    /**
     * The OpenID Connect client that is registered for Store at a provider.
     *
     * @param secretFile file with the client secret; empty for a public client
     * @param scopes the scopes to request; empty for the default
     */
    public record Client(String id, Optional<Path> secretFile, List<String> scopes) {}

    /**
     * How the JWTs of a provider are verified.
     *
     * @param issuer the required {@code iss}; empty for JWT-SVIDs, which need none
     * @param audiences {@code aud} must contain one of them
     * @param subjectClaim the claim that identifies the caller
     */
    public record Jwt(String issuer, List<String> audiences, Keys keys, String subjectClaim) {}

    /**
     * Where the public keys of a provider are.
     *
     * @param location file or URL of a JWKS; empty to use OIDC discovery
     * @param ca PEM file with the CAs of the HTTPS server; without it, the JVM's trust store applies
     * @param tokenFile file with the bearer token that the node presents to that server
     */
    public record Keys(String location, Optional<Path> ca, Optional<Path> tokenFile) {
        /** Keys that need neither a private CA nor a token. */
        public static Keys at(String location) {
            return new Keys(location, Optional.empty(), Optional.empty());
        }
    }

    /** Whether a subject is a SPIFFE ID of this provider's trust domain. */
    public boolean isInTrustDomain(String subject) {
        return !trustDomain.isEmpty() && subject.startsWith("spiffe://" + trustDomain + "/");
    }
}
