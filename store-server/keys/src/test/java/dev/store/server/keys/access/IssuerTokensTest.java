package dev.store.server.keys.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.access.AccessTable;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.server.kernel.auth.Identity;
import dev.store.server.kernel.settings.AccessSettings;
import dev.store.server.testing.Fuzz;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests authentication with the JWTs of identity providers. */
class IssuerTokensTest {
    private static final String ISSUER = "https://issuer.example";
    private static final String AUDIENCE = "store";
    private static final Instant NOW = Instant.ofEpochMilli(1_800_000_000_000L);

    private static ECKey key;
    private static ECKey other;

    private final AtomicLong clockMs = new AtomicLong(NOW.toEpochMilli());
    private final AtomicLong nanos = new AtomicLong();
    private final AccessTable table = AccessTable.empty().withUser("alice", AccessUserRecord.getDefaultInstance());

    @TempDir
    Path directory;

    private Path file;

    @BeforeAll
    static void makeKeys() throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID("first").generate();
        other = new ECKeyGenerator(Curve.P_256).keyID("second").generate();
    }

    @BeforeEach
    void writeKeys() throws IOException {
        file = directory.resolve("keys.json");
        Files.writeString(file, new JWKSet(key).toString());
    }

    @Test
    void aStoredUserIsAuthenticatedUntilTheTokenExpires() throws JOSEException {
        IssuerTokens tokens = tokens(file.toString());
        String token = token(key, claims -> {});

        Identity alice = tokens.verify(token);

        assertThat(alice).isEqualTo(new Identity("alice", 0, NOW.plusSeconds(90).toEpochMilli()));
        assertThat(tokens.verify(token)).isEqualTo(alice);
        clockMs.addAndGet(Duration.ofSeconds(89).toMillis());
        assertThat(tokens.verify(token)).isEqualTo(alice);
        clockMs.addAndGet(Duration.ofSeconds(2).toMillis());
        assertRefused(tokens, token, "Expired JWT");
    }

    @Test
    void aTokenThatIsNotAJwtIsLeftToOtherVerifiers() {
        assertThat(tokens(file.toString()).verify("sto_abc")).isNull();
    }

    @Test
    void aTokenWithAnotherAudienceOrIssuerIsRejected() throws JOSEException {
        IssuerTokens tokens = tokens(file.toString());

        assertRefused(tokens, token(key, claims -> claims.issuer("https://else.example")), "issuer");
        assertRefused(tokens, token(key, claims -> claims.audience("another")), "aud");
        assertRefused(tokens, token(key, claims -> claims.expirationTime(null)), "exp");
        assertRefused(tokens, token(key, claims -> claims.notBeforeTime(in(40))), "before");
        assertThat(tokens.verify(token(key, claims -> claims.notBeforeTime(in(20)))))
                .isNotNull();
        assertRefused(tokens, token(key, claims -> claims.subject("mallory")), "\"mallory\"");
        assertRefused(tokens, "ey.nonsense", "cannot be parsed");
    }

    @Test
    void anUnsignedOrForgeableTokenIsRejected() throws JOSEException, IOException {
        OctetSequenceKey shared =
                new OctetSequenceKey.Builder(new byte[32]).keyID("first").build();
        Files.writeString(file, new JWKSet(List.of(key, shared)).toString(false));
        IssuerTokens tokens = tokens(file.toString());
        SignedJWT symmetric = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("first").build(), claims(claims -> {}));
        symmetric.sign(new MACSigner(new byte[32]));

        assertRefused(tokens, new PlainJWT(claims(claims -> {})).serialize(), "Unsecured");
        assertRefused(tokens, symmetric.serialize(), "");
        ECKey stranger = new ECKey.Builder(other).keyID("first").build();
        assertRefused(tokens, token(stranger, claims -> {}), "Invalid signature");
    }

    @Test
    void anUnknownKeyTriggersARateLimitedReload() throws Exception {
        AtomicReference<String> published = new AtomicReference<>(new JWKSet(key).toString());
        AtomicInteger fetched = new AtomicInteger();
        HttpServer issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext("/", exchange -> {
            fetched.incrementAndGet();
            byte[] body = String.valueOf(published.get()).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        issuer.start();
        try {
            IssuerTokens tokens =
                    tokens("http://127.0.0.1:" + issuer.getAddress().getPort() + "/keys");
            assertThat(tokens.verify(token(key, claims -> {}))).isNotNull();
            published.set(new JWKSet(other).toString());
            String rotated = token(other, claims -> {});

            assertRefused(tokens, rotated, "no matching key");
            nanos.addAndGet(Duration.ofSeconds(11).toNanos());
            assertThatThrownBy(() -> tokens.verify(rotated))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.NOT_READY));

            assertThat(tokens.verify(rotated)).isNotNull();
            assertThat(fetched).hasValue(2);
        } finally {
            issuer.stop(0);
        }
    }

    @Test
    void aCachedTokenIsRejectedOnceItsKeyIsWithdrawn() throws Exception {
        IssuerTokens tokens = tokens(file.toString());
        String token = token(key, claims -> {});
        assertThat(tokens.verify(token)).isNotNull();

        Files.writeString(file, new JWKSet(other).toString());
        nanos.addAndGet(Duration.ofSeconds(11).toNanos());
        assertThatThrownBy(() -> tokens.verify(token(other, claims -> {}))).hasMessageContaining("being reloaded");

        assertRefused(tokens, token, "no matching key");
    }

    @Test
    void keysThatWereReadStayWhileTheFileIsDamaged() throws Exception {
        IssuerTokens tokens = tokens(file.toString());
        Files.writeString(file, "{");
        nanos.addAndGet(Duration.ofMinutes(6).toNanos());

        assertThatThrownBy(() -> tokens.verify(token(other, claims -> {}))).isInstanceOf(StoreException.class);

        assertThat(tokens.verify(token(key, claims -> {}))).isNotNull();
    }

    @Test
    void withoutKeysTheErrorIsRetryableAtAnotherMember() throws Exception {
        Files.delete(file);
        String token = token(key, claims -> {});

        assertThatThrownBy(() -> tokens(file.toString()).verify(token))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.NOT_READY));
    }

    @Test
    void aDamagedHeaderOrPayloadIsRefusedWithAReason() throws Exception {
        IssuerTokens tokens = tokens(file.toString());
        SignedJWT valid = SignedJWT.parse(token(key, claims -> {}));
        String header = valid.getHeader().toString();
        String payload = valid.getPayload().toString();

        Fuzz.damage(List.of(header + "\n" + payload), text -> {
            String[] parts = (text + "\n").split("\n", -1);
            try {
                Identity identity = tokens.verify(
                        Base64URL.encode(parts[0]) + "." + Base64URL.encode(parts[1]) + "." + valid.getSignature());
                assertThat(identity == null || (parts[0].equals(header) && parts[1].equals(payload)))
                        .isTrue();
            } catch (StoreException e) {
                assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
            }
        });
    }

    private IssuerTokens tokens(String place) {
        Issuer issuer = new Issuer(
                new AccessSettings(ISSUER, AUDIENCE, place, "sub", List.of(), Optional.empty())
                        .allProviders()
                        .get(0),
                Runnable::run,
                nanos::get,
                clockMs::get);
        issuer.keys().refresh();
        return new IssuerTokens(List.of(issuer), () -> table, clockMs::get);
    }

    private static Date in(int seconds) {
        return Date.from(NOW.plusSeconds(seconds));
    }

    private static JWTClaimsSet claims(Consumer<JWTClaimsSet.Builder> change) {
        JWTClaimsSet.Builder claims = new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .audience(AUDIENCE)
                .subject("alice")
                .expirationTime(in(60));
        change.accept(claims);
        return claims.build();
    }

    private static String token(ECKey by, Consumer<JWTClaimsSet.Builder> change) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .keyID(by.getKeyID())
                        .type(JOSEObjectType.JWT)
                        .build(),
                claims(change));
        token.sign(new ECDSASigner(by));
        return token.serialize();
    }

    private static void assertRefused(IssuerTokens tokens, @Nullable String token, String why) {
        assertThatThrownBy(() -> tokens.verify(String.valueOf(token)))
                .isInstanceOfSatisfying(StoreException.class, failure -> {
                    assertThat(failure.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
                    assertThat(failure).hasMessageContaining(why);
                });
    }
}
