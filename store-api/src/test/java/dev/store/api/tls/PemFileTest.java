package dev.store.api.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code PemFile}, which both clients and members use, reads keys in every form that OpenSSL writes. */
class PemFileTest {
    @TempDir
    Path directory;

    @Test
    void everyKeyFormIsRead() throws Exception {
        for (Algorithm algorithm : List.of(Algorithm.ecp256, Algorithm.ecp384, Algorithm.rsa2048, Algorithm.ed25519)) {
            X509Bundle bundle = certificate(algorithm);
            Path certificate = Files.writeString(directory.resolve("own.crt"), bundle.getCertificatePEM());
            for (String form : forms(bundle)) {
                for (String text : List.of(
                        form,
                        "\uFEFFBag Attributes\r\n" + form.replace("\n", "\r\n"),
                        bundle.getCertificatePEM() + form)) {
                    Path key = Files.writeString(directory.resolve("own.key"), text);

                    assertThat(TlsFiles.read(null, certificate, key).certificate())
                            .as("%s", text)
                            .contains(bundle.getCertificate());
                }
            }
        }
    }

    @Test
    void aKeyOfAnotherCertificateOrWithAPasswordIsRefused() throws Exception {
        X509Bundle own = certificate(Algorithm.ecp256);
        for (Algorithm algorithm : List.of(Algorithm.ecp256, Algorithm.ecp384, Algorithm.ed25519)) {
            for (String form : forms(certificate(algorithm))) {
                Path key = Files.writeString(directory.resolve("other.key"), form);
                assertThatThrownBy(() -> PemText.key(key, own.getCertificate()))
                        .hasMessageContaining("is not the key of");
            }
        }
        Path encrypted =
                Files.writeString(directory.resolve("encrypted.key"), pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        assertThatThrownBy(() -> PemText.key(encrypted, own.getCertificate())).hasMessageContaining("openssl pkey");
    }

    private static X509Bundle certificate(Algorithm algorithm) throws Exception {
        return new CertificateBuilder()
                .algorithm(algorithm)
                .subject("CN=own")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static List<String> forms(X509Bundle bundle) throws Exception {
        byte[] pkcs8 = bundle.getKeyPair().getPrivate().getEncoded();
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(pkcs8);
        byte[] bare = info.parsePrivateKey().toASN1Primitive().getEncoded();
        List<String> forms = new ArrayList<>(List.of(pem("PRIVATE KEY", pkcs8)));
        if (bundle.getKeyPair().getPrivate() instanceof ECPrivateKey key) {
            // As `openssl ecparam -genkey` writes it: with curve and public key, which takes the length past 127 bytes.
            byte[] point = SubjectPublicKeyInfo.getInstance(
                            bundle.getKeyPair().getPublic().getEncoded())
                    .getPublicKeyData()
                    .getBytes();
            byte[] full = new org.bouncycastle.asn1.sec.ECPrivateKey(
                            key.getParams().getOrder().bitLength(),
                            key.getS(),
                            new DERBitString(point),
                            info.getPrivateKeyAlgorithm().getParameters())
                    .getEncoded();
            String curve = pem(
                    "EC PARAMETERS",
                    info.getPrivateKeyAlgorithm()
                            .getParameters()
                            .toASN1Primitive()
                            .getEncoded());
            forms.addAll(List.of(
                    pem("EC PRIVATE KEY", bare), pem("EC PRIVATE KEY", full), curve + pem("EC PRIVATE KEY", full)));
        } else if (bundle.getKeyPair().getPrivate().getAlgorithm().equals("RSA")) {
            forms.add(pem("RSA PRIVATE KEY", bare));
        }
        return forms;
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }
}
