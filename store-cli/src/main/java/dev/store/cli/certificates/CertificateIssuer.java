package dev.store.cli.certificates;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Signs X.509 certificates according to RFC 5280. Only commands that issue certificates load this class, and with it
 * Bouncy Castle.
 */
final class CertificateIssuer {
    static final Duration YEAR = Duration.ofDays(365);
    static final Duration CA_VALIDITY = Duration.ofDays(3650);

    /** Validity starts this much earlier, to allow for clock skew. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;
    /** The extensions that a renewal copies. The others are derived from the keys and names. */
    private static final List<ASN1ObjectIdentifier> COPIED_EXTENSIONS = List.of(
            Extension.basicConstraints,
            Extension.keyUsage,
            Extension.extendedKeyUsage,
            Extension.subjectAlternativeName);

    private final @Nullable X509Certificate ca;
    private final PrivateKey key;

    /**
     * Creates an issuer.
     *
     * @param ca the CA certificate, or null to self-sign
     */
    CertificateIssuer(@Nullable X509Certificate ca, PrivateKey key) {
        this.ca = ca;
        this.key = key;
    }

    /** Generates a key pair on the curve P-256, which is universally supported. */
    static KeyPair newKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has P-256", e);
        }
    }

    /** Creates a self-signed CA certificate. */
    X509Certificate ca(String name, PublicKey publicKey) {
        return sign(subject(name), publicKey, CA_VALIDITY, to -> {
            to.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            to.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        });
    }

    /** Issues a certificate for server and client authentication, with the hosts as subject alternative names. */
    X509Certificate node(String name, List<String> hosts, PublicKey publicKey) {
        GeneralName[] names = hosts.stream()
                .map(host -> new GeneralName(isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new);
        return sign(subject(name), publicKey, YEAR, to -> {
            leaf(to, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
            to.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        });
    }

    /** Issues a certificate for client authentication. */
    X509Certificate client(String name, PublicKey publicKey) {
        return sign(subject(name), publicKey, YEAR, to -> leaf(to, KeyPurposeId.id_kp_clientAuth));
    }

    /** Reissues a certificate for its original validity period. */
    X509Certificate renew(X509Certificate old) {
        Duration validity = Duration.between(
                        old.getNotBefore().toInstant(), old.getNotAfter().toInstant())
                .minus(BACKDATED);
        return sign(
                X500Name.getInstance(old.getSubjectX500Principal().getEncoded()), old.getPublicKey(), validity, to -> {
                    JcaX509CertificateHolder holder = new JcaX509CertificateHolder(old);
                    for (ASN1ObjectIdentifier each : COPIED_EXTENSIONS) {
                        Extension extension = holder.getExtension(each);
                        if (extension != null) {
                            to.addExtension(extension);
                        }
                    }
                });
    }

    private static void leaf(X509v3CertificateBuilder to, KeyPurposeId... purposes) throws IOException {
        to.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        to.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        to.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    }

    private static X500Name subject(String name) {
        return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, name).build();
    }

    static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }

    /** Adds the extensions that determine the certificate's purpose. */
    private interface Extensions {
        void add(X509v3CertificateBuilder to) throws IOException, GeneralSecurityException;
    }

    @SuppressWarnings("JavaUtilDate") // Bouncy Castle's API requires Date.
    private X509Certificate sign(X500Name subject, PublicKey publicKey, Duration validity, Extensions extensions) {
        Instant now = Instant.now();
        X500Name issuer = ca == null
                ? subject
                : X500Name.getInstance(ca.getSubjectX500Principal().getEncoded());
        try {
            X509v3CertificateBuilder certificate = new JcaX509v3CertificateBuilder(
                    issuer,
                    new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE),
                    Date.from(now.minus(BACKDATED)),
                    Date.from(now.plus(validity)),
                    subject,
                    publicKey);
            extensions.add(certificate);
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            certificate.addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(publicKey));
            certificate.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    ids.createAuthorityKeyIdentifier(ca == null ? publicKey : ca.getPublicKey()));
            String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
            return new JcaX509CertificateConverter()
                    .getCertificate(certificate.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalArgumentException(
                    "cannot issue the certificate for " + subject + ": " + e.getMessage(), e);
        }
    }
}
