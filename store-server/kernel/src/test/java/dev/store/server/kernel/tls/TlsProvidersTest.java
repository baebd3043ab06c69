package dev.store.server.kernel.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.tls.TlsTrouble;
import dev.store.server.kernel.admission.Lane;
import dev.store.server.kernel.tls.EchoPort.Handshake;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import io.netty.util.ReferenceCounted;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the JDK and BoringSSL serve clients alike, and where they differ. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TlsProvidersTest {
    private static final String JDK = "jdk";
    private static final String BORINGSSL = "boringssl";

    @TempDir
    Path directory;

    private TestCa ca;

    @BeforeEach
    void issue() {
        ca = new TestCa(directory, "ca");
        ca.revoke("ca.crl");
        renew(Algorithm.ecp256);
    }

    private X509Bundle renew(Algorithm key) {
        return ca.write(
                "n1", ca.issue("CN=n1", builder -> builder.algorithm(key).addSanDnsName("n1.member.store")));
    }

    private X509Bundle alice(Algorithm key) {
        return ca.issue("CN=alice", builder -> builder.algorithm(key));
    }

    private Map<String, String> settings(String provider) {
        Map<String, String> settings = ca.settings("n1", "require");
        settings.put("tls.revocations", directory.resolve("ca.crl").toString());
        settings.put("tls.provider", provider);
        return settings;
    }

    private Handshake call(EchoPort port, @Nullable X509Bundle client) throws Exception {
        try (SSLSocket socket = port.connect(ca.ca(), client)) {
            assertThat(EchoPort.echoes(socket)).isTrue();
            return port.next();
        }
    }

    private static String provider(Handshake handshake) {
        return handshake.engine() instanceof ReferenceCountedOpenSslEngine ? BORINGSSL : JDK;
    }

    private static void assertAuthenticated(Handshake handshake, X509Bundle client) {
        assertThat(Objects.requireNonNull(handshake.client()).certificate()).isEqualTo(client.getCertificate());
    }

    @ParameterizedTest
    @EnumSource(names = {"ecp256", "ecp384", "rsa2048", "ed25519", "ed448"})
    void byDefaultEveryKeyTypeAuthenticatesAClient(Algorithm key) throws Exception {
        try (EchoPort port = new EchoPort(ca.settings("n1", "require"))) {
            X509Bundle alice = alice(key);

            assertAuthenticated(call(port, alice), alice);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ecp256", "ecp384", "rsa2048"})
    void boringSslServesAndAuthenticatesWithTheCommonKeyTypes(Algorithm key) throws Exception {
        renew(key);
        try (EchoPort port = new EchoPort(settings(BORINGSSL))) {
            X509Bundle alice = alice(key);

            Handshake handshake = call(port, alice);

            assertThat(provider(handshake)).isEqualTo(BORINGSSL);
            assertAuthenticated(handshake, alice);
            assertThat(call(port, null).client()).isNull();
        }
    }

    /** This is why BoringSSL is not the default (ADR 0022). */
    @Test
    void boringSslDoesNotAskForAnEd25519CertificateSoMembersGetTheJdk() throws Exception {
        try (EchoPort port = new EchoPort(settings(BORINGSSL))) {
            X509Bundle alice = alice(Algorithm.ed25519);
            assertThat(call(port, alice).client()).isNull();

            port.lane = Lane.CONTROL;
            assertAuthenticated(call(port, alice), alice);
            port.lane = Lane.FORWARDING;
            assertAuthenticated(call(port, alice), alice);
        }
    }

    @Test
    void aNodeUsesTheJdkWhileBoringSslCannotUseItsKey() throws Exception {
        try (EchoPort port = new EchoPort(settings(BORINGSSL))) {
            renew(Algorithm.ed25519);
            port.tls.reload();
            assertThat(provider(call(port, null))).isEqualTo(JDK);

            renew(Algorithm.ecp256);
            port.tls.reload();
            assertThat(provider(call(port, null))).isEqualTo(BORINGSSL);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "TLSv1.3, TLS_AES_128_GCM_SHA256",
        "TLSv1.3, TLS_AES_256_GCM_SHA384",
        "TLSv1.3, TLS_CHACHA20_POLY1305_SHA256",
        "TLSv1.2, TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLSv1.2, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLSv1.2, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256"
    })
    void boringSslHasTheSameProtocolsAndCiphersAndPrefersHttp1(String protocol, String cipher) throws Exception {
        X509Bundle alice = alice(Algorithm.ecp256);
        try (EchoPort port = new EchoPort(settings(BORINGSSL));
                SSLSocket socket = port.connect(ca.ca(), alice)) {
            SSLParameters offer = new SSLParameters(new String[] {cipher}, new String[] {protocol});
            offer.setApplicationProtocols(new String[] {"h2", "http/1.1"});
            socket.setSSLParameters(offer);

            assertThat(EchoPort.echoes(socket)).isTrue();
            assertThat(socket.getApplicationProtocol()).isEqualTo("http/1.1");
            assertAuthenticated(port.next(), alice);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JDK, BORINGSSL})
    void aReloadKeepsOpenConnectionsAndGivesNewOnesTheNewCertificateAndCas(String provider) throws Exception {
        try (EchoPort port = new EchoPort(settings(provider));
                SSLSocket open = port.connect(ca.ca(), alice(Algorithm.ecp256))) {
            assertThat(EchoPort.echoes(open)).isTrue();
            port.next();
            X509Bundle renewed = renew(Algorithm.ecp256);
            TestCa added = new TestCa(directory, "added");
            Files.writeString(
                    directory.resolve("ca.crt"),
                    ca.ca().getCertificatePEM() + added.ca().getCertificatePEM());

            port.tls.reload();

            assertThat(EchoPort.echoes(open)).isTrue();
            X509Bundle bob = added.issue("CN=bob", builder -> builder);
            try (SSLSocket next = port.connect(ca.ca(), bob)) {
                assertThat(next.getSession().getPeerCertificates()[0]).isEqualTo(renewed.getCertificate());
                assertAuthenticated(port.next(), bob);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JDK, BORINGSSL})
    void aRevokedCertificateLosesItsConnectionAndIsRefused(String provider) throws Exception {
        X509Bundle alice = alice(Algorithm.ecp256);
        try (EchoPort port = new EchoPort(settings(provider));
                SSLSocket open = port.connect(ca.ca(), alice)) {
            assertThat(EchoPort.echoes(open)).isTrue();
            port.next();

            ca.revoke("ca.crl", alice);
            port.tls.reload();

            assertThat(open.getInputStream().read()).isNegative();
            assertRefused(port, alice, "certificate", "the certificate of CN=alice is revoked");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JDK, BORINGSSL})
    void bothSidesLearnWhyAClientIsRefused(String provider) throws Exception {
        Map<String, String> settings = settings(provider);
        settings.put("tls.client-certificates", "require");
        TestCa namesake = new TestCa(Files.createDirectory(directory.resolve("other")), "ca");
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        X509Bundle expired = ca.issue(
                "CN=alice",
                builder -> builder.notBefore(yesterday.minusSeconds(1)).notAfter(yesterday));
        try (EchoPort port = new EchoPort(settings)) {
            assertRefused(port, null, "requires a trusted client certificate", "client certificate");
            assertRefused(port, expired, "certificate", "NotAfter");
            assertRefused(port, namesake.issue("CN=alice", builder -> builder), "certificate", "Signature");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JDK, BORINGSSL})
    void theLogNamesTheAlertOfAClientThatDoesNotTrustTheNode(String provider) throws Exception {
        try (EchoPort port = new EchoPort(settings(provider));
                SSLSocket socket = port.connect(new TestCa(directory, "other").ca(), null)) {
            assertThat(catchThrowable(socket::startHandshake)).isNotNull();

            assertThat(port.next().failure())
                    .containsIgnoringCase("certificate_unknown")
                    .doesNotContain("OPENSSL");
        }
    }

    @Test
    void nativeMemoryIsFreedWithoutAGarbageCollection() throws Exception {
        ReferenceCounted last;
        try (EchoPort port = new EchoPort(settings(BORINGSSL))) {
            ReferenceCounted first;
            try (SSLSocket open = port.connect(ca.ca(), null)) {
                assertThat(EchoPort.echoes(open)).isTrue();
                first = context(port.next());
                X509Bundle stranger = new TestCa(Files.createDirectory(directory.resolve("other")), "ca")
                        .issue("CN=alice", builder -> builder);
                assertRefused(port, stranger, "certificate", "Signature");

                renew(Algorithm.ecp256);
                port.tls.reload();
                TestCluster.await("only the open connection holds the old context", () -> first.refCnt() == 1);
            }
            TestCluster.await("the old context is freed", () -> first.refCnt() == 0);
            last = context(call(port, null));
        }
        TestCluster.await("the last context is freed", () -> last.refCnt() == 0);
    }

    /** Each engine holds a reference to its context until the engine is freed. */
    private static ReferenceCounted context(Handshake handshake) throws ReflectiveOperationException {
        Field field = ReferenceCountedOpenSslEngine.class.getDeclaredField("parentContext");
        field.setAccessible(true);
        return (ReferenceCounted) field.get(handshake.engine());
    }

    private void assertRefused(EchoPort port, @Nullable X509Bundle client, String explained, String logged)
            throws Exception {
        try (SSLSocket socket = port.connect(ca.ca(), client)) {
            Throwable failure = catchThrowable(() -> socket.getInputStream().read());
            String log = port.next().failure();

            assertThat(TlsTrouble.explain(failure)).as(String.valueOf(failure)).contains(explained);
            assertThat(log).contains(logged);
        }
    }
}
