package dev.store.server.kernel.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which user names and SPIFFE IDs are read from a client certificate. */
class ClientCertificateFilterTest {
    private static CertificateBuilder of(String subject) {
        return new CertificateBuilder().ecp256().setIsCertificateAuthority(true).subject(subject);
    }

    private static @Nullable String name(CertificateBuilder certificate) throws Exception {
        return ClientCertificateFilter.userNames(certificate.buildSelfSigned().getCertificate()).stream()
                .findFirst()
                .orElse(null);
    }

    @Test
    void commonNameOfTheSubjectComesFirst() throws Exception {
        assertThat(name(of("CN=alice, OU=CN of nobody, O=Example").addSanDnsName("host.example")))
                .isEqualTo("alice");
        assertThat(name(of("CN=Müller\\, Åse, O=Example"))).isEqualTo("Müller, Åse");
    }

    @Test
    void withoutOneItsFirstMailAddressOrHostNameCounts() throws Exception {
        assertThat(name(of("O=Example")
                        .addSanIpAddress("127.0.0.1")
                        .addSanRfc822Name("bob@example.org")
                        .addSanDnsName("host.example")))
                .isEqualTo("bob@example.org");
        assertThat(name(of("O=Example"))).isNull();
    }

    @Test
    void mailAddressesAndUrisFollowTheCommonNameButHostNamesDoNot() throws Exception {
        CertificateBuilder certificate = of("CN=Alice Example")
                .addSanDnsName("root")
                .addSanRfc822Name("alice@example.org")
                .addSanUriName("urn:people:alice");

        assertThat(ClientCertificateFilter.userNames(
                        certificate.buildSelfSigned().getCertificate()))
                .containsExactly("Alice Example", "alice@example.org", "urn:people:alice");
    }

    @Test
    void onlyALeafWithExactlyOneUriHasASpiffeId() throws Exception {
        X509Bundle ca = of("CN=ca").addSanUriName("spiffe://example.org/ca").buildSelfSigned();
        CertificateBuilder leaf =
                new CertificateBuilder().ecp256().subject("O=SPIRE").addSanUriName("spiffe://example.org/web");

        assertThat(ClientCertificateFilter.spiffeId(leaf.buildIssuedBy(ca).getCertificate()))
                .isEqualTo("spiffe://example.org/web");
        assertThat(ClientCertificateFilter.spiffeId(ca.getCertificate())).isEmpty();
        assertThat(ClientCertificateFilter.spiffeId(leaf.addSanUriName("spiffe://example.org/db")
                        .buildIssuedBy(ca)
                        .getCertificate()))
                .isEmpty();
    }

    @Test
    void namesWithControlCharactersAreIgnored() throws Exception {
        assertThat(name(of("CN=alice\\0Aadmin, O=Example"))).isNull();
        assertThat(name(of("CN=" + "a".repeat(300) + ", O=Example"))).isNull();
    }
}
