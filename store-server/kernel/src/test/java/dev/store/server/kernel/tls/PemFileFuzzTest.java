package dev.store.server.kernel.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.tls.PemFile;
import dev.store.server.testing.Fuzz;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes the PEM parser with damaged key files. */
class PemFileFuzzTest {
    @Test
    void aDamagedFileIsRefusedWithAReasonOrYieldsItsKey() throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .ecp256()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Fuzz.damage(List.of(bundle.getPrivateKeyPEM() + bundle.getCertificatePEM()), text -> {
            try {
                PemFile file = PemFile.parse(
                        text.getBytes(StandardCharsets.UTF_8), (problem, expected) -> new TlsException(problem));
                assertThat(file.key(bundle.getCertificate(), "the certificate").getAlgorithm())
                        .isEqualTo("EC");
                assertThat(file.certificates()).isNotEmpty();
            } catch (TlsException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        });
    }
}
