package dev.store.server.keys.access;

import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenClaimsVerifier;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.FinishOidcLoginResponse;
import dev.store.api.v1.OidcAttempt;
import dev.store.api.v1.OidcTokens;
import dev.store.api.v1.StartOidcLoginResponse;
import dev.store.server.kernel.auth.Identity;
import dev.store.server.kernel.settings.IdentityProvider;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID Connect client of one identity provider: the authorization code flow (OpenID Connect Core 1.0, section 3.1) with
 * PKCE (RFC 7636). It keeps no state between the steps. Every method blocks for seconds, and no message quotes a code or a token.
 */
final class OidcClient {
    private static final String OFFLINE_ACCESS = "offline_access";
    private static final List<String> DEFAULT_SCOPES = List.of("profile", "email", OFFLINE_ACCESS);

    private final Issuer issuer;
    private final IssuerTokens verifier;
    private final IdentityProvider.Client client;
    private final OidcEndpoints endpoints;

    /** @param issuer its provider must have a client */
    OidcClient(Issuer issuer, IssuerTokens verifier) {
        this.issuer = issuer;
        this.verifier = verifier;
        this.client = issuer.provider().client().orElseThrow();
        this.endpoints = new OidcEndpoints(issuer.provider());
    }

    String name() {
        return issuer.provider().name();
    }

    StartOidcLoginResponse.Builder start(String redirectUri) {
        OIDCProviderMetadata provider = endpoints.discover();
        Scope scope = scope(provider);
        CodeVerifier codeVerifier = new CodeVerifier();
        AuthenticationRequest request = new AuthenticationRequest.Builder(
                        ResponseType.CODE, scope, new ClientID(client.id()), URI.create(redirectUri))
                .endpointURI(provider.getAuthorizationEndpointURI())
                .state(new State())
                .nonce(new Nonce())
                .codeChallenge(codeVerifier, CodeChallengeMethod.S256)
                // Section 11: without consent, the provider ignores offline_access.
                .prompt(scope.contains(OFFLINE_ACCESS) ? new Prompt(Prompt.Type.CONSENT) : null)
                .build();
        return StartOidcLoginResponse.newBuilder()
                .setAuthorizationUrl(request.toURI().toString())
                .setAttempt(OidcAttempt.newBuilder()
                        .setProvider(name())
                        .setRedirectUri(redirectUri)
                        .setState(request.getState().getValue())
                        .setNonce(request.getNonce().getValue())
                        .setCodeVerifier(codeVerifier.getValue()));
    }

    /** Some providers refuse a scope that they do not know, so the default has only those that the provider lists. */
    private Scope scope(OIDCProviderMetadata provider) {
        Scope scope = new Scope("openid");
        Scope supported = provider.getScopes();
        if (!client.scopes().isEmpty()) {
            client.scopes().forEach(scope::add);
        } else if (supported != null) {
            DEFAULT_SCOPES.stream().filter(supported::contains).forEach(scope::add);
        }
        return scope;
    }

    FinishOidcLoginResponse.Builder finish(OidcAttempt attempt, String query) {
        URI redirectUri = URI.create(attempt.getRedirectUri());
        AuthorizationResponse response = parse(redirectUri, query);
        if (!new State(attempt.getState()).equals(response.getState())) {
            throw refused("the response belongs to another sign-in; start again");
        }
        if (!response.indicatesSuccess()) {
            throw endpoints.refusal(response.toErrorResponse().getErrorObject());
        }
        OIDCProviderMetadata provider = endpoints.discover();
        // RFC 9207: one provider's code must not be sent to another.
        if (response.getIssuer() == null
                ? provider.supportsAuthorizationResponseIssuerParam()
                : !response.getIssuer().equals(provider.getIssuer())) {
            throw refused("the response does not name the issuer " + provider.getIssuer());
        }
        AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
        if (code == null) {
            throw refused("the response has no authorization code; start again");
        }
        OIDCTokens tokens = endpoints.requestTokens(
                provider, new AuthorizationCodeGrant(code, redirectUri, new CodeVerifier(attempt.getCodeVerifier())));
        Identity identity = verify(provider, tokens.getIDToken(), new Nonce(attempt.getNonce()));
        return FinishOidcLoginResponse.newBuilder()
                .setTokens(result(tokens, identity, ""))
                .setPrincipal(identity.principal());
    }

    private AuthorizationResponse parse(URI redirectUri, String query) {
        try {
            return AuthorizationResponse.parse(redirectUri, URLUtils.parseParameters(query));
        } catch (ParseException | RuntimeException e) {
            throw refused("the response cannot be parsed; start again");
        }
    }

    OidcTokens renew(String refreshToken) {
        OIDCProviderMetadata provider = endpoints.discover();
        OIDCTokens tokens = endpoints.requestTokens(provider, new RefreshTokenGrant(new RefreshToken(refreshToken)));
        return result(tokens, verify(provider, tokens.getIDToken(), null), refreshToken);
    }

    void revoke(String refreshToken) {
        endpoints.revoke(endpoints.discover(), new RefreshToken(refreshToken));
    }

    /** Makes the checks of section 3.1.3.7, and then those that every request with this token must pass. */
    private Identity verify(OIDCProviderMetadata provider, @Nullable JWT idToken, @Nullable Nonce nonce) {
        if (!(idToken instanceof SignedJWT signed)) {
            throw refused("the provider returned no signed ID token");
        }
        try {
            JWTClaimsSet claims = signed.getJWTClaimsSet();
            checkClocks(claims);
            new IDTokenClaimsVerifier(provider.getIssuer(), new ClientID(client.id()), nonce, Issuer.LEEWAY_SECONDS)
                    .verify(claims, null);
        } catch (BadJWTException | java.text.ParseException e) {
            throw refused("the ID token is not valid: " + PrintableText.of(String.valueOf(e.getMessage())));
        }
        // The code is spent, so the client could not try again after a reload in the background.
        JWKMatcher key = JWKMatcher.forJWSHeader(signed.getHeader());
        if (key != null) {
            issuer.keys().loadIfMissing(new JWKSelector(key));
        }
        try {
            Identity identity = verifier.verify(signed.getParsedString());
            if (identity == null) {
                throw refused("the ID token cannot be parsed");
            }
            return identity;
        } catch (StoreException e) {
            throw e.code() == ErrorCode.NOT_READY
                    ? endpoints.unavailable(
                            issuer.keys().problem().orElse("the ID token is signed with an unknown key"))
                    : e;
        }
    }

    /** The token was issued a moment ago, so only a wrong clock can make it expired or not yet valid. */
    private void checkClocks(JWTClaimsSet claims) {
        if (claims.getIssueTime() == null || claims.getExpirationTime() == null) {
            return;
        }
        Instant now = Instant.now();
        Instant issued = claims.getIssueTime().toInstant();
        if (issued.isAfter(now.plusSeconds(Issuer.LEEWAY_SECONDS))
                || claims.getExpirationTime().toInstant().isBefore(now)) {
            throw refused("the provider's clock is "
                    + Duration.between(now, issued).abs().toSeconds() + " s "
                    + (issued.isAfter(now) ? "ahead of" : "behind") + " this member's (expected: at most "
                    + Issuer.LEEWAY_SECONDS + " s; synchronize the clocks)");
        }
    }

    /** RFC 6749, section 6: if the provider returns no new refresh token, the previous one stays valid. */
    private static OidcTokens result(OIDCTokens tokens, Identity identity, String previousRefreshToken) {
        RefreshToken refreshToken = tokens.getRefreshToken();
        long expiresAtMs = identity.expiresAtMs() - Issuer.LEEWAY_SECONDS * 1_000L;
        return OidcTokens.newBuilder()
                .setIdToken(tokens.getIDTokenString())
                .setRefreshToken(refreshToken == null ? previousRefreshToken : refreshToken.getValue())
                .setTtlMs(Math.max(0, expiresAtMs - System.currentTimeMillis()))
                .build();
    }

    private StoreException refused(String why) {
        return new StoreException(ErrorCode.UNAUTHENTICATED, "sign-in with " + name() + " failed: " + why);
    }
}
