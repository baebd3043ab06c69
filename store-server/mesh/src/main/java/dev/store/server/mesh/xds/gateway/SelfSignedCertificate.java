package dev.store.server.mesh.xds.gateway;

import dev.store.server.mesh.xds.v3.DataSource;
import dev.store.server.mesh.xds.v3.Secret;
import dev.store.server.mesh.xds.v3.TlsCertificate;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** Generates a certificate that no client trusts, so that HTTPS can be tried without any files. */
final class SelfSignedCertificate {

    private static final X500Name SUBJECT = new X500Name("CN=Store gateway (self-signed)");
    private static final AlgorithmIdentifier ALGORITHM = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
    private static final int SERIAL_BITS = 127;
    private static final int PEM_LINE = 64;
    private static final SecureRandom RANDOM = new SecureRandom();

    private SelfSignedCertificate() {}

    /** A new certificate and its key, as an SDS secret. */
    static Secret secret(String name) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            return Secret.newBuilder()
                    .setName(name)
                    .setTlsCertificate(TlsCertificate.newBuilder()
                            .setCertificateChain(pem("CERTIFICATE", certificate(keys)))
                            .setPrivateKey(pem("PRIVATE KEY", keys.getPrivate().getEncoded())))
                    .build();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot generate a self-signed certificate", e);
        }
    }

    private static byte[] certificate(KeyPair keys) throws GeneralSecurityException, IOException {
        Instant now = Instant.now();
        V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
        fields.setSerialNumber(new ASN1Integer(new BigInteger(SERIAL_BITS, RANDOM)));
        fields.setSignature(ALGORITHM);
        fields.setIssuer(SUBJECT);
        fields.setSubject(SUBJECT);
        fields.setStartDate(new Time(Date.from(now.minus(Duration.ofDays(1)))));
        fields.setEndDate(new Time(Date.from(now.plus(Duration.ofDays(365)))));
        fields.setSubjectPublicKeyInfo(
                SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
        TBSCertificate body = fields.generateTBSCertificate();
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(body.getEncoded());
        return new DERSequence(new ASN1Encodable[] {body, ALGORITHM, new DERBitString(signature.sign())}).getEncoded();
    }

    private static DataSource pem(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(PEM_LINE, new byte[] {'\n'}).encodeToString(content);
        return DataSource.newBuilder()
                .setInlineString("-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n")
                .build();
    }
}
