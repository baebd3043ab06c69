package dev.store.server.kernel.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.settings.TlsSettings;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestProduct;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.AbstractThrowableAssert;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests common mistakes with TLS files. Each must be reported in one line that names the file and the remedy. */
class TlsCredentialsTest {
    @TempDir
    Path directory;

    private TestCa ca;
    private Map<String, String> settings;

    @BeforeEach
    void issue() {
        ca = new TestCa(directory, "ca");
        ca.write("n1", "CN=n1", List.of("n1.member.store"));
        settings = ca.settings("n1", "require");
    }

    private TlsCredentials read() {
        return read(settings);
    }

    static TlsCredentials read(Map<String, String> settings) {
        return TlsCredentials.of(
                CredentialFiles.read(TestProduct.settings(settings).tls(), Map.of()), "n1.member.store", Instant.now());
    }

    private AbstractThrowableAssert<?, ?> refusal() {
        return assertThatThrownBy(this::read).isInstanceOf(TlsException.class).hasMessageNotContaining("\n");
    }

    private void write(String file, CertificateBuilder more) throws Exception {
        ca.write(file, more.ecp256().buildIssuedBy(ca.ca()));
    }

    private static CertificateBuilder n1() {
        return new CertificateBuilder().subject("CN=n1").addSanDnsName("n1.member.store");
    }

    @Test
    void filesThatFitAreTaken() {
        assertThat(read().chain()).hasSize(1);
    }

    @Test
    void keysAreReadInTheFormsThatToolsWrite() throws Exception {
        for (boolean rsa : List.of(true, false)) {
            X509Bundle certificate =
                    ca.issue("CN=n1", builder -> (rsa ? builder.rsa2048() : builder).addSanDnsName("n1.member.store"));
            ca.write("n1", certificate);
            StringWriter old = new StringWriter();
            try (JcaPEMWriter writer = new JcaPEMWriter(old)) {
                writer.writeObject(certificate.getKeyPair().getPrivate());
            }
            assertThat(old.toString()).contains(rsa ? "BEGIN RSA PRIVATE KEY" : "BEGIN EC PRIVATE KEY");
            Files.writeString(directory.resolve("n1.key"), "text before\n" + old);

            assertThat(read().key()).isEqualTo(certificate.getKeyPair().getPrivate());
        }
    }

    @Test
    void missingAndEmptyFilesAreNamed() throws IOException {
        Files.delete(directory.resolve("n1.crt"));
        refusal().hasMessageStartingWith("tls.certificate: " + directory.resolve("n1.crt") + ": does not exist");
        Files.writeString(directory.resolve("n1.crt"), "");
        refusal().hasMessageContaining("holds no certificate");
    }

    @Test
    void swappedFilesAreNoticed() {
        settings.put("tls.certificate", directory.resolve("n1.key").toString());
        refusal().hasMessageContaining("n1.key: holds no certificate");
        settings.put("tls.certificate", directory.resolve("n1.crt").toString());
        settings.put("tls.key", directory.resolve("n1.crt").toString());
        refusal().hasMessageContaining("n1.crt: holds no private key");
    }

    @Test
    void aKeyOfAnotherCertificateIsRefused() {
        ca.write("n2", "CN=n2", List.of("n2.member.store"));
        settings.put("tls.key", directory.resolve("n2.key").toString());
        refusal().hasMessageContaining("n2.key: is not the key of tls.certificate");
    }

    @Test
    void aKeyWithAPasswordIsRefusedWithTheCommandThatTakesItAway() throws IOException {
        Files.writeString(directory.resolve("n1.key"), """
                -----BEGIN RSA PRIVATE KEY-----
                Proc-Type: 4,ENCRYPTED
                DEK-Info: X

                AAAA
                -----END RSA PRIVATE KEY-----
                """);
        refusal().hasMessageContaining("is protected by a password").hasMessageContaining("openssl pkey");
    }

    @Test
    void expiredAndFutureCertificatesSaySo() throws Exception {
        Instant now = Instant.now();
        write("n1", n1().notBefore(now.minus(Duration.ofDays(9))).notAfter(now.minus(Duration.ofDays(2))));
        refusal().hasMessageContaining("expired at ").hasMessageContaining("a renewed certificate");
        write("n1", n1().notBefore(now.plus(Duration.ofDays(2))).notAfter(now.plus(Duration.ofDays(9))));
        refusal().hasMessageContaining("is not valid before ").hasMessageContaining("a correct clock");
    }

    @Test
    void aCertificateThatOtherMembersWouldRefuseIsRefusedHere() throws Exception {
        write("n1", new CertificateBuilder().subject("CN=n1").addSanDnsName("host.example"));
        refusal().hasMessageContaining("has the DNS names [host.example] (expected: n1.member.store among them");
        write("n1", n1().addExtendedKeyUsageServerAuth());
        refusal().hasMessageContaining("is not valid for both servers and clients");
        new TestCa(directory, "other").write("n1", "CN=n1", List.of("n1.member.store"));
        refusal()
                .hasMessageContaining("was issued by CN=other, which is not in tls.authorities")
                .hasMessageContaining("CN=ca");
    }

    @Test
    void anExpiredOrFutureCertificateThatIsPutInPlaceIsReported() throws Exception {
        Instant now = Instant.now();
        TlsSettings tls = TestProduct.settings(settings).tls();
        try (NodeTls node = Objects.requireNonNull(NodeTls.open(tls, "n1"))) {
            write("n1", n1().notBefore(now.minus(Duration.ofDays(9))).notAfter(now.minus(Duration.ofDays(2))));
            node.reload();
            node.reload();
            assertThat(node.problems()).singleElement().asString().contains("expired at");

            write("n1", n1().notBefore(now.plus(Duration.ofDays(2))).notAfter(now.plus(Duration.ofDays(9))));
            node.reload();
            node.reload();
            assertThat(node.problems()).singleElement().asString().contains("is not valid before");
        }
    }

    @Test
    void theWarningAboutAnIntermediateNamesTheFileThatContainsIt() throws Exception {
        X509Bundle intermediate = ca.issue(
                "CN=between",
                builder -> builder.setIsCertificateAuthority(true)
                        .notAfter(Instant.now().plus(Duration.ofDays(5))));
        X509Bundle own =
                n1().ecp256().notAfter(Instant.now().plus(Duration.ofDays(80))).buildIssuedBy(intermediate);
        ca.write("n1", own);

        assertThat(new CertificateExpiry(Clock.systemUTC(), warning -> {}).soon(read()))
                .singleElement()
                .asString()
                .contains("CN=between")
                .endsWith("in the file of tls.certificate)");
    }

    @Test
    void aRevocationListPastItsNextUpdateIsReported() {
        settings.put("tls.revocations", directory.resolve("ca.crl").toString());
        ca.revoke("ca.crl");
        List<String> warnings = new ArrayList<>();

        new CertificateExpiry(Clock.systemUTC(), warnings::add).check(read());
        assertThat(warnings).isEmpty();
        new CertificateExpiry(Clock.offset(Clock.systemUTC(), Duration.ofDays(2)), warnings::add).check(read());
        assertThat(warnings).singleElement().asString().contains("revocation list of CN=ca is stale");
    }

    @Test
    void theCaOfAnIdentityProviderCannotSignAMember() throws Exception {
        X509Certificate forged = new TestCa(directory, "spire")
                .write("n2", "CN=n2", List.of("n2.member.store"))
                .getCertificate();
        X509Certificate[] chain = {forged};
        TlsSettings tls = TestProduct.settings(settings).tls();
        try (NodeTls node =
                Objects.requireNonNull(NodeTls.open(tls, "n1", Map.of("spire", directory.resolve("spire.crt"))))) {
            assertThat(node.isMember(TlsConnectionsTest.session(read().chain().get(0))))
                    .isTrue();
            assertThat(node.isMember(TlsConnectionsTest.session(forged))).isFalse();
            assertThatThrownBy(() -> node.trustManager().checkClientTrusted(chain, "EC"))
                    .isInstanceOf(CertificateException.class);
            assertThatThrownBy(() -> node.trustManager().checkServerTrusted(chain, "UNKNOWN"))
                    .isInstanceOf(CertificateException.class);
        }
    }

    @Test
    void theCaFileMustContainOnlyCas() {
        settings.put("tls.authorities", directory.resolve("n1.crt").toString());
        refusal().hasMessageContaining("contains the certificate of CN=n1, which is not a CA");
    }

    @Test
    void revocationsAreReadAndMustBeSignedByTheirIssuer() throws IOException {
        X509Bundle mallory = ca.issue("CN=mallory", builder -> builder);
        settings.put("tls.revocations", directory.resolve("ca.crl").toString());
        ca.revoke("ca.crl", mallory);
        assertThat(read().isRevoked(List.of(mallory.getCertificate()))).isTrue();
        assertThat(read().isRevoked(read().chain())).isFalse();

        Files.createDirectory(directory.resolve("forged"));
        new TestCa(directory.resolve("forged"), "ca").revoke("ca.crl", mallory);
        settings.put("tls.revocations", directory.resolve("forged/ca.crl").toString());
        refusal().hasMessageContaining("was not signed by CN=ca");
        Files.writeString(directory.resolve("forged/ca.crl"), "nothing");
        refusal().hasMessageContaining("tls.revocations: ");
    }

    @Test
    void onlyCurrentCasAreTrustedAndExpiryIsIgnoredAfterTheHandshake() throws Exception {
        Instant now = Instant.now();
        X509Bundle old = ca.issue(
                "CN=old",
                builder -> builder.notBefore(now.minus(Duration.ofDays(9))).notAfter(now.minus(Duration.ofDays(2))));
        X509Bundle stranger = new TestCa(Files.createDirectory(directory.resolve("other")), "ca")
                .issue("CN=stranger", builder -> builder);

        assertThat(read().distrustReason(List.of(old.getCertificate()))).isNull();
        assertThat(read().distrustReason(List.of(old.getCertificate(), ca.ca().getCertificate())))
                .isNull();
        assertThat(read().distrustReason(List.of(stranger.getCertificate())))
                .contains("not issued by a CA in tls.authorities");
    }

    @Test
    void theListOfAnotherCaWithTheSameNameIsIgnoredBesideTheRightOne() throws IOException {
        X509Bundle leaked = ca.issue("CN=leaked", builder -> builder);
        X509Bundle valid = ca.issue("CN=valid", builder -> builder);
        ca.revoke("ca.crl", leaked);
        Path other = Files.createDirectory(directory.resolve("other"));
        new TestCa(other, "ca").revoke("ca.crl", valid);
        Path both = Files.write(
                other.resolve("ca.crl"), Files.readAllBytes(directory.resolve("ca.crl")), StandardOpenOption.APPEND);
        settings.put("tls.revocations", both.toString());

        assertThat(read().isRevoked(List.of(leaked.getCertificate()))).isTrue();
        assertThat(read().isRevoked(List.of(valid.getCertificate()))).isFalse();
    }
}
