package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.network.TcpProxy;
import io.grpc.InsecureServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS in the client: encryption, verification of the members' certificates, and client certificates. */
@Timeout(60)
class TlsTest {
    @TempDir
    Path directory;

    private final FakeAuthenticator authenticator = new FakeAuthenticator();
    private TestCa certificates;

    @BeforeEach
    void createCa() throws Exception {
        authenticator.wantsTokens = false;
        certificates = new TestCa(directory, "authority");
    }

    private FakeMember member(String host, ClientAuth clients) throws Exception {
        return FakeMember.secured(
                new FakeStore(), certificates.server(certificates.issue("member", host), clients), authenticator);
    }

    private static StoreClientBuilder to(FakeMember member) {
        return StoreClient.builder()
                .endpoints(member.endpoint().replace("127.0.0.1", "localhost"))
                .failFast()
                .timeout(Duration.ofSeconds(30));
    }

    private static StoreException failure(StoreClientBuilder builder) {
        try (StoreClient client = builder.build()) {
            return GrpcErrors.fromGrpc(catchThrowable(client.kv().put("k", "v")::join));
        }
    }

    @Test
    void aMemberWithATrustedCaIsAccepted() throws Exception {
        try (FakeMember member = member("localhost", ClientAuth.NONE);
                StoreClient client = to(member).authorities(certificates.ca).build()) {
            assertThat(client.kv().put("k", "v").join().revision()).isPositive();
        }
    }

    @Test
    void environmentVariablesAreApplied() throws Exception {
        X509Bundle alice = certificates.issue("alice", "alice");
        Map<String, String> variables = Map.of(
                "STORE_CA", certificates.ca.toString(),
                "STORE_CERT", certificates.certificate(alice, "alice").toString(),
                "STORE_KEY", certificates.key(alice, "alice").toString(),
                "STORE_SERVER_NAME", "n1.member.store",
                "STORE_TOKEN", "variable");
        try (FakeMember member = member("n1.member.store", ClientAuth.REQUIRE);
                StoreClient client = to(member).environment(variables).build()) {
            assertThat(client.kv().put("k", "v").join().revision()).isPositive();
            assertThat(authenticator.names).contains("CN=alice");
            assertThat(authenticator.headers).contains("Put Bearer variable");
        }
    }

    @Test
    void aMemberWithAnotherCaIsRejectedWithAHint() throws Exception {
        Path other = new TestCa(directory, "other").ca;
        try (FakeMember member = member("localhost", ClientAuth.NONE)) {
            assertThat(failure(to(member).authorities(other))).hasMessageContaining("not signed by a trusted CA");
            assertThat(failure(to(member).tls())).hasMessageContaining("the CA file of the cluster");
        }
    }

    @Test
    void theNameInTheCertificateMustBeTheOneDialedOrNamed() throws Exception {
        try (FakeMember member = member("n1.member.store", ClientAuth.NONE)) {
            StoreClientBuilder trusting = to(member).authorities(certificates.ca);

            assertThat(failure(trusting)).hasMessageContaining("does not match the host name");
            try (StoreClient client = trusting.serverName("n1.member.store").build()) {
                assertThat(client.kv().put("k", "v").join().revision()).isPositive();
            }
            assertThat(failure(trusting.serverName("n2.member.store")))
                    .hasMessageContaining("does not match the host name");
        }
    }

    @Test
    void aRotatedCertificateIsUsedForTheNextConnection() throws Exception {
        X509Bundle first = certificates.issue("first", "c");
        Path certificate = certificates.certificate(first, "own");
        Path key = certificates.key(first, "own");
        try (FakeMember member = member("localhost", ClientAuth.REQUIRE);
                StoreClient client = to(member)
                        .authorities(certificates.ca)
                        .certificate(certificate, key)
                        .build()) {
            assertThat(client.kv().put("k", "v").join().revision()).isPositive();

            X509Bundle second = certificates.issue("second", "c");
            certificates.certificate(second, "own");
            // The key still belongs to the first certificate. No call may fail during the rotation.
            member.stop();
            member.startAgain();
            assertThat(client.kv().put("k", "v").join().revision()).isPositive();
            certificates.key(second, "own");
            member.stop();
            member.startAgain();
            while (!authenticator.names.contains("CN=second")) {
                assertThat(client.kv().put("k", "v").join().revision()).isPositive();
            }
        }
        assertThat(authenticator.names).containsSubsequence("CN=first", "CN=second");
    }

    @Test
    void aWorkingConnectionIsKeptWhileTheMembersRefuseTheNewFiles() throws Exception {
        Path trusted = certificates.write("trusted.pem", Files.readString(certificates.ca));
        try (FakeMember member = member("localhost", ClientAuth.NONE);
                TcpProxy proxy = TcpProxy.to(member.port());
                StoreClient client = to(member)
                        .endpoints("localhost:" + proxy.port())
                        .authorities(trusted)
                        .build()) {
            client.kv().get("k").join();
            int before = proxy.accepted();

            certificates.write("trusted.pem", Files.readString(new TestCa(directory, "other").ca));

            while (proxy.accepted() < before + 2) {
                assertThat(client.kv().get("k").join().utf8()).isEmpty();
            }
        }
    }

    @Test
    void tlsToAPlaintextMemberGivesAClearError() throws Exception {
        try (FakeMember member =
                FakeMember.secured(new FakeStore(), InsecureServerCredentials.create(), authenticator)) {
            assertThat(failure(to(member).authorities(certificates.ca))).hasMessageContaining("does not speak TLS");
        }
    }

    @Test
    void filesThatCannotBeUsedAreNamedBeforeAnythingIsDialed() throws Exception {
        X509Bundle alice = certificates.issue("alice", "alice");
        X509Bundle old = certificates.expired("old");
        Path certificate = certificates.certificate(alice, "alice");
        Path key = certificates.key(alice, "alice");
        Path empty = certificates.write("empty.pem", "");
        StoreClientBuilder builder = StoreClient.builder().endpoints("localhost");

        assertThatThrownBy(() -> builder.authorities(directory.resolve("none")).build())
                .hasMessageContaining("none: no such file");
        assertThatThrownBy(() -> builder.authorities(empty).build()).hasMessageContaining("not a PEM file");
        assertThatThrownBy(() -> builder.authorities(key).build()).hasMessageContaining("a private key");
        builder.authorities(certificates.ca);
        assertThatThrownBy(() -> builder.certificate(key, certificate).build()).hasMessageContaining("swapped");
        assertThatThrownBy(() -> builder.certificate(certificate, certificates.key(old, "other"))
                        .build())
                .hasMessageContaining("not the key of the certificate");
        assertThatThrownBy(() -> builder.certificate(certificates.certificate(old, "old"), certificates.key(old, "old"))
                        .build())
                .hasMessageContaining("expired at");
        assertThatThrownBy(() -> builder.certificate(certificate, cutOff(key)).build())
                .hasMessageContaining("cut off");
    }

    private Path cutOff(Path key) throws Exception {
        String text = Files.readString(key);
        return certificates.write("cut.pem", text.substring(0, text.length() / 2));
    }
}
