package dev.store.server.kernel.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.settings.ProxyTlsSettings;
import dev.store.server.kernel.settings.TlsSettings;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestProduct;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a directory of proxy certificates with missing, mismatched and expired files. */
class ProxyCertificatesTest {
    @TempDir
    Path directory;

    private TestCa ca;

    @BeforeEach
    void issue() throws IOException {
        ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        Files.createDirectory(directory.resolve("proxies"));
        Files.copy(directory.resolve("ca.crt"), directory.resolve("proxies/ca.pem"));
        write("edge", ca.issue("CN=edge", builder -> builder));
    }

    private void write(String name, X509Bundle made) throws IOException {
        Files.writeString(directory.resolve("proxies/" + name + ".pem"), made.getCertificatePathPEM());
        Files.writeString(directory.resolve("proxies/" + name + "-key.pem"), made.getPrivateKeyPEM());
    }

    private TlsSettings settings() {
        Map<String, String> settings = ca.settings("node", "require");
        settings.put("tls.proxy-certificates", directory.resolve("proxies").toString());
        return TestProduct.settings(settings).tls();
    }

    private ProxyCertificates open() {
        return Objects.requireNonNull(ProxyCertificates.open(settings()));
    }

    @Test
    void aMismatchedFileIsReportedAndThePreviousPairStays() throws IOException {
        try (ProxyCertificates certificates = open()) {
            var before = Objects.requireNonNull(certificates.of("edge")).key();
            X509Bundle next = ca.issue("CN=edge", builder -> builder);
            Files.writeString(directory.resolve("proxies/edge.pem"), next.getCertificatePathPEM());

            assertThat(certificates.reload()).isFalse();
            assertThat(certificates.problems())
                    .singleElement()
                    .asString()
                    .contains("edge-key.pem: is not the key of", "edge.pem");
            assertThat(Objects.requireNonNull(certificates.of("edge")).key()).isEqualTo(before);

            write("edge", next);
            assertThat(certificates.reload()).isTrue();
            assertThat(certificates.problems()).isEmpty();
            assertThat(Objects.requireNonNull(certificates.of("edge")).key()).isNotEqualTo(before);
        }
    }

    @Test
    void memberAndCaKeysAreNeverDistributed() throws IOException {
        write("n2", ca.issue("CN=n2", builder -> builder.addSanDnsName("n2.member.store")));
        Files.writeString(directory.resolve("proxies/ca-key.pem"), ca.ca().getPrivateKeyPEM());
        try (ProxyCertificates certificates = open()) {
            assertThat(certificates.of("n2")).isNull();
            assertThat(certificates.of("ca")).isNull();
            assertThat(certificates.problems()).singleElement().asString().contains("n2.pem: is a member certificate");
        }
    }

    @Test
    void aCertificateThatHasExpiredIsNotHandedOut() throws IOException {
        write(
                "old",
                ca.issue(
                        "CN=old",
                        builder -> builder.notBefore(Instant.now().minus(Duration.ofDays(9)))
                                .notAfter(Instant.now().minus(Duration.ofDays(1)))));
        try (ProxyCertificates certificates = open()) {
            assertThat(certificates.of("old")).isNull();
            assertThat(certificates.problems()).singleElement().asString().contains("old.pem: expired at");
        }
    }

    @Test
    void aMissingDirectoryIsReported() throws IOException {
        Files.move(directory.resolve("proxies"), directory.resolve("elsewhere"));

        assertThatThrownBy(this::open)
                .isInstanceOf(TlsException.class)
                .hasMessageContaining("tls.proxy-certificates: " + directory.resolve("proxies"));
    }

    @Test
    void onlySoftFailWithholdsListsThatAreIncompleteOrExpired() {
        X509Bundle leaked = ca.issue("CN=leaked", builder -> builder);
        ca.revoke("revoked.crl", leaked);
        List<X509Certificate> one = List.of(ca.ca().getCertificate());
        List<X509Certificate> two =
                List.of(one.get(0), new TestCa(directory, "next").ca().getCertificate());
        List<X509CRL> lists = TlsCredentials.revocations(
                CredentialFile.read("tls.revocations", directory.resolve("revoked.crl")), one);
        List<String> problems = new ArrayList<>();
        Instant now = Instant.now();

        assertThat(ProxyRevocations.select(lists, one, List.of(), now, false, problems::add)
                        .pem())
                .startsWith("-----BEGIN X509 CRL");
        assertThat(ProxyRevocations.select(lists, two, List.of(), now, false, problems::add)
                        .pem())
                .isEmpty();
        assertThat(ProxyRevocations.select(lists, one, List.of(), now.plus(Duration.ofDays(2)), false, problems::add)
                        .pem())
                .isEmpty();
        assertThat(problems).hasSize(2).allMatch(problem -> problem.contains("proxies accept revoked certificates"));

        problems.clear();
        assertThat(ProxyRevocations.select(lists, two, List.of(), now.plus(Duration.ofDays(2)), true, problems::add)
                        .pem())
                .startsWith("-----BEGIN X509 CRL");
        assertThat(problems).hasSize(2).allMatch(problem -> problem.contains("refuse all certificates of a CA"));
    }

    private ProxyCertificates openWithRevocations() {
        Map<String, String> settings = ca.settings("node", "require");
        settings.put("tls.proxy-certificates", directory.resolve("proxies").toString());
        settings.put("tls.revocations", directory.resolve("revoked.crl").toString());
        return Objects.requireNonNull(
                ProxyCertificates.open(TestProduct.settings(settings).tls()));
    }

    @Test
    void byDefaultListsAreSentAlthoughOneCaHasNone() throws IOException {
        X509Bundle other = new TestCa(directory, "other").ca();
        Files.writeString(directory.resolve("proxies/ca.pem"), ca.ca().getCertificatePEM() + other.getCertificatePEM());
        ca.revoke("revoked.crl");
        try (ProxyCertificates certificates = openWithRevocations()) {
            assertThat(certificates.revocations().pem()).startsWith("-----BEGIN X509 CRL");
            assertThat(certificates.problems())
                    .singleElement()
                    .asString()
                    .contains("refuse all certificates of a CA", TlsCredentials.subject(other.getCertificate()));
        }
    }

    @Test
    void instancesAreVerifiedUnlessTheOperatorOptsOut() {
        Map<String, String> settings = ca.settings("node", "require");
        assertThat(proxySettings(settings).instanceCa()).isEqualTo("system");
        settings.put("tls.proxy-certificates", directory.resolve("proxies").toString());
        assertThat(proxySettings(settings).instanceCa()).isEqualTo("store");
        assertThat(proxySettings(settings).verifiesInstances()).isTrue();
        settings.put("tls.instance-ca", "none");
        assertThat(proxySettings(settings).verifiesInstances()).isFalse();
    }

    private static ProxyTlsSettings proxySettings(Map<String, String> settings) {
        return TestProduct.settings(settings).tls().proxies();
    }

    @Test
    void aListThatExpiresSoonIsReported() {
        ca.revoke("revoked.crl", Instant.now().minus(Duration.ofDays(29)));
        try (ProxyCertificates certificates = openWithRevocations()) {
            assertThat(certificates.problems()).singleElement().asString().contains("the CRL of", "expires at");

            ca.revoke("revoked.crl");
            assertThat(certificates.reload()).isTrue();
            assertThat(certificates.problems()).isEmpty();
        }
    }

    @Test
    void aListThatIsNotValidYetIsReportedAndThePreviousOneStays() {
        ca.revoke("revoked.crl");
        try (ProxyCertificates certificates = openWithRevocations()) {
            ca.revoke("revoked.crl", Instant.now().plus(Duration.ofMinutes(10)));

            assertThat(List.of(certificates.reload(), certificates.reload())).containsOnly(false);
            assertThat(certificates.problems()).singleElement().asString().contains("is not valid before");
        }
    }

    @Test
    void aRenewalThatEnvoyOrClientsWouldRefuseIsReportedAndThePreviousPairStays() throws IOException {
        try (ProxyCertificates certificates = open()) {
            write("edge", ca.issue("CN=edge", builder -> builder.algorithm(CertificateBuilder.Algorithm.ed25519)));
            assertThat(certificates.reload()).isFalse();
            assertThat(certificates.problems().toString()).contains("a key that Envoy cannot use");

            write(
                    "edge",
                    ca.issue(
                            "CN=edge",
                            builder -> builder.notBefore(Instant.now().plus(Duration.ofHours(1)))));
            assertThat(certificates.reload()).isFalse();
            assertThat(certificates.problems().toString()).contains("is not valid before");
        }
    }
}
