package dev.store.server.kernel.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** The trusted CA certificates of one file. */
record TrustedCas(List<X509Certificate> certificates, X509ExtendedTrustManager trust) {
    /** @throws TlsException unless the file contains CA certificates and no others */
    static TrustedCas read(CredentialFile file) {
        List<X509Certificate> certificates = file.certificates();
        for (X509Certificate authority : certificates) {
            if (authority.getBasicConstraints() < 0) {
                throw file.invalid(
                        "contains the certificate of " + TlsCredentials.subject(authority) + ", which is not a CA",
                        "only CA certificates");
            }
        }
        return new TrustedCas(certificates, trust(certificates));
    }

    /** Whether one of these CAs signed a chain. Expiry is not checked. */
    boolean signed(List<X509Certificate> chain) {
        List<X509Certificate> below =
                chain.stream().takeWhile(shown -> !certificates.contains(shown)).toList();
        try {
            PKIXParameters parameters = new PKIXParameters(certificates.stream()
                    .map(authority -> new TrustAnchor(authority, null))
                    .collect(Collectors.toSet()));
            parameters.setRevocationEnabled(false);
            below.stream()
                    .map(X509Certificate::getNotBefore)
                    .max(Comparator.naturalOrder())
                    .ifPresent(parameters::setDate);
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(below), parameters);
            return true;
        } catch (CertPathValidatorException | CertificateException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot check certificates", e);
        }
    }

    private static X509ExtendedTrustManager trust(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < authorities.size(); i++) {
                store.setCertificateEntry("ca-" + i, authorities.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509ExtendedTrustManager trust) {
                    return trust;
                }
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JDK cannot check certificates", e);
        }
        throw new IllegalStateException("this JDK cannot check certificates");
    }
}
