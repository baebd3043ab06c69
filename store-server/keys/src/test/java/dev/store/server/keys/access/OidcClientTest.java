package dev.store.server.keys.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.FinishOidcLoginResponse;
import dev.store.api.v1.OidcAttempt;
import dev.store.api.v1.OidcTokens;
import dev.store.raft.access.AccessTable;
import dev.store.server.kernel.settings.IdentityProvider;
import dev.store.server.testing.MockIssuer;
import dev.store.server.testing.TestCa;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests sign-in with responses that a correct provider never sends. console/test/oidc.spec.js uses a real provider. */
class OidcClientTest {
    private static final String REDIRECT_URI = "https://store.test/ui/";

    @TempDir
    Path directory;

    private MockIssuer server;
    private JWK key;
    private IdentityProvider provider;
    private OidcAttempt attempt;

    @BeforeEach
    void start() throws Exception {
        TestCa authority = new TestCa(directory, "ca");
        server = new MockIssuer(authority.issue("CN=issuer", builder -> builder.addSanIpAddress("127.0.0.1")));
        key = new ECKeyGenerator(Curve.P_256).keyID("published").generate();
        server.serveIssuer("", key);
        serveDiscovery(server.url() + "/authorize");
        IdentityProvider.Keys keys =
                new IdentityProvider.Keys("", Optional.of(directory.resolve("ca.crt")), Optional.empty());
        provider = new IdentityProvider(
                "corp",
                "",
                Optional.of(new IdentityProvider.Jwt(server.url(), List.of("api", "store"), keys, "sub")),
                Optional.empty(),
                false,
                List.of(),
                Optional.of(new IdentityProvider.Client("store", Optional.empty(), List.of())));
        attempt = newMember().start(REDIRECT_URI).getAttempt();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void anotherMemberFinishesTheLoginEvenBeforeItHasLoadedTheKeys() throws Exception {
        serveToken(key, Map.of());

        FinishOidcLoginResponse.Builder response = newMember().finish(attempt, query());

        assertThat(response.getPrincipal()).isEqualTo("idp:corp:alice");
        assertThat(response.getTokens().getTtlMs()).isBetween(1L, 600_000L);
        OidcTokens renewed = newMember().renew("unrotated");
        assertThat(renewed.getRefreshToken()).isEqualTo("unrotated");
    }

    @Test
    void aResponseForAnotherAttemptOrFromAnotherIssuerIsRefused() throws Exception {
        serveToken(key, Map.of());
        OidcClient member = newMember();
        String state = "state=" + attempt.getState();

        assertRefused(() -> member.finish(attempt, query().replace("state=", "state=x")), "another sign-in");
        assertRefused(() -> member.finish(attempt, query().replace("iss=", "iss=x")), "does not name the issuer");
        assertRefused(() -> member.finish(attempt, "code=c&" + state), "does not name the issuer");
        assertRefused(() -> member.finish(attempt, query().replace("code=c", "")), "no authorization code");
        assertRefused(() -> member.finish(attempt, "%zz&" + state + "=%"), "start again");
    }

    @Test
    void aUserWithoutOfflineAccessGetsAdvice() {
        String refusal = "error=not_allowed&error_description=Offline+tokens+not+allowed&state=" + attempt.getState();

        assertRefused(() -> newMember().finish(attempt, refusal), "scopes: [profile, email]");
    }

    @Test
    void anIdTokenWithWrongClaimsOrAnUnknownKeyIsRefused() throws Exception {
        OidcClient member = newMember();
        for (Map.Entry<String, String> wrong : Map.of("nonce", "other", "aud", "api", "iss", "https://other.test")
                .entrySet()) {
            serveToken(key, Map.of(wrong.getKey(), wrong.getValue()));
            assertRefused(() -> member.finish(attempt, query()), "the ID token is not valid");
        }
        serveToken(new ECKeyGenerator(Curve.P_256).keyID("published").generate(), Map.of());
        assertRefused(() -> member.finish(attempt, query()), "Invalid signature");
    }

    @Test
    void aWrongClockIsNamed() throws Exception {
        OidcClient member = newMember();
        long now = Instant.now().getEpochSecond();

        serveToken(key, Map.of("iat", now + 3_600, "exp", now + 3_900));
        assertRefused(() -> member.finish(attempt, query()), "s ahead of this member's");
        serveToken(key, Map.of("iat", now - 3_600, "exp", now - 3_300));
        assertRefused(() -> member.finish(attempt, query()), "s behind this member's");
    }

    @Test
    void anUnusableProviderIsReportedAsUnavailable() {
        OidcClient member = newMember();

        assertFails(() -> member.renew("token"), ErrorCode.PROVIDER_UNAVAILABLE, "HTTP 404");
        server.serve("/token", Map.of("access_token", "x".repeat(KeyFetcher.MAX_BYTES)));
        assertFails(() -> member.renew("token"), ErrorCode.PROVIDER_UNAVAILABLE, "more than 524288 bytes");
        serveDiscovery("javascript:void(0)");
        assertFails(() -> member.start(REDIRECT_URI), ErrorCode.PROVIDER_UNAVAILABLE, "which is not https");
    }

    private OidcClient newMember() {
        return new IdentityProviders(List.of(provider), AccessTable::empty)
                .oidcClients()
                .get(0);
    }

    private String query() {
        return "code=c&state=" + attempt.getState() + "&iss=" + URLEncoder.encode(server.url(), StandardCharsets.UTF_8);
    }

    private void serveDiscovery(String authorizationEndpoint) {
        server.serve(
                "/.well-known/openid-configuration",
                Map.ofEntries(
                        Map.entry("issuer", server.url()),
                        Map.entry("jwks_uri", server.url() + "/jwks"),
                        Map.entry("authorization_endpoint", authorizationEndpoint),
                        Map.entry("token_endpoint", server.url() + "/token"),
                        Map.entry("subject_types_supported", List.of("public")),
                        Map.entry("authorization_response_iss_parameter_supported", true)));
    }

    private void serveToken(JWK signer, Map<String, ?> changes) throws Exception {
        Map<String, Object> claims =
                new HashMap<>(Map.of("iss", server.url(), "aud", "store", "sub", "alice", "nonce", attempt.getNonce()));
        claims.put("iat", Instant.now().getEpochSecond());
        claims.putAll(changes);
        String token = MockIssuer.sign(signer, "JWT", JSONObjectUtils.toJSONString(claims));
        server.serve("/token", Map.of("token_type", "Bearer", "access_token", "unused", "id_token", token));
    }

    private static void assertRefused(ThrowingCallable call, String message) {
        assertFails(call, ErrorCode.UNAUTHENTICATED, message);
    }

    private static void assertFails(ThrowingCallable call, ErrorCode code, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
