package dev.store.api.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.network.TcpProxy;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a write without a response is repeated under a renewed credential, and never under another identity. */
@Timeout(60)
class WriteIdentityTest {
    @TempDir
    Path directory;

    private final FakeAuthenticator authenticator = new FakeAuthenticator();
    private TestCa ca;
    private FakeMember member;
    private TcpProxy proxy;

    @BeforeEach
    void start() throws Exception {
        ca = new TestCa(directory, "authority");
        member = FakeMember.secured(
                new FakeStore(), ca.server(ca.issue("n", "localhost"), ClientAuth.OPTIONAL), authenticator);
        proxy = TcpProxy.to(member.port());
    }

    @AfterEach
    void stop() throws InterruptedException {
        proxy.close();
        member.close();
    }

    private StoreClientBuilder builder() {
        return StoreClient.builder()
                .endpoints(proxy.endpoint())
                .serverName("localhost")
                .authorities(ca.ca)
                .timeout(Duration.ofSeconds(50));
    }

    private Path token(String token) throws Exception {
        authenticator.tokens.clear();
        authenticator.tokens.add(token);
        return ca.write("token", token);
    }

    private static String jwt(String subject, int issuedAt) {
        String claims = "{\"iss\":\"idp\",\"sub\":\"%s\",\"iat\":%d,\"jti\":\"id%<d\"}".formatted(subject, issuedAt);
        return "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(UTF_8)) + ".s"
                + issuedAt;
    }

    private Path certificate(String subject) throws Exception {
        authenticator.wantsTokens = false;
        X509Bundle issued = ca.issue(subject, "client");
        return ca.write("own.pem", issued.getCertificatePathPEM() + issued.getPrivateKeyPEM());
    }

    private CompletableFuture<PutAnswer> putWithoutResponse(StoreClient client) throws InterruptedException {
        member.next(FakeMember.Fault.HANG, ErrorCode.INTERNAL);
        CompletableFuture<PutAnswer> put = client.kv().put("a", "1");
        member.awaitRequests(1);
        return put;
    }

    private void assertNotRepeated(CompletableFuture<PutAnswer> put) {
        assertThat(GrpcErrors.fromGrpc(catchThrowable(put::join)).code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(member.requests()).hasSize(1);
    }

    @Test
    void anotherTokenMakesTheOutcomeUnknown() throws Exception {
        try (StoreClient client = builder().tokenFile(token("first")).build()) {
            var put = putWithoutResponse(client);
            token("second");
            proxy.drop();

            assertNotRepeated(put);
            assertThat(client.kv().put("b", "1").join().revision()).isPositive();
        }
    }

    @Test
    void aJwtOfAnotherSubjectMakesTheOutcomeUnknown() throws Exception {
        try (StoreClient client = builder().tokenFile(token(jwt("alice", 1))).build()) {
            var put = putWithoutResponse(client);
            token(jwt("bob", 2));
            proxy.drop();

            assertNotRepeated(put);
        }
    }

    @Test
    void aRenewedJwtRepeatsTheWrite() throws Exception {
        try (StoreClient client = builder().tokenFile(token(jwt("alice", 1))).build()) {
            var put = putWithoutResponse(client);
            token(jwt("alice", 2));
            proxy.drop();

            assertThat(put.join().revision()).isPositive();
        }
    }

    @Test
    void aCertificateOfAnotherUserMakesTheOutcomeUnknown() throws Exception {
        Path own = certificate("alice");
        try (StoreClient client = builder().certificate(own, own).build()) {
            var put = putWithoutResponse(client);
            certificate("bob");
            authenticator.refusedNames.add("CN=alice");
            proxy.drop();

            assertNotRepeated(put);
            assertThat(client.kv().put("b", "1").join().revision()).isPositive();
        }
    }

    @Test
    void aWriteDoesNotStayOnAHungConnectionThatARenewalHasRetired() throws Exception {
        Path own = certificate("alice");
        try (StoreClient client = builder().certificate(own, own).build()) {
            client.kv().get("connect").join();
            proxy.silence();
            var put = client.timeout(Duration.ofSeconds(21)).kv().put("a", "1");
            certificate("alice");

            assertThat(put.join().revision()).isPositive();
        }
    }

    @Test
    void aRenewedCertificateRepeatsTheWrite() throws Exception {
        Path own = certificate("alice");
        try (StoreClient client = builder().certificate(own, own).build()) {
            var put = putWithoutResponse(client);
            certificate("alice");
            // The client tests a new connection with a health check, and then moves to it.
            while (proxy.accepted() < 2) {
                client.kv().get("a").join();
            }
            proxy.drop();

            assertThat(put.join().revision()).isPositive();
        }
    }
}
