package dev.store.server.kernel.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's validated TLS material: its own certificate and key, the trusted CAs and the revocation lists.
 *
 * @param chain its certificate, followed by any intermediate certificates
 * @param key the private key of that certificate
 * @param authorities the CAs of members and of clients that are stored users
 * @param providers the CAs of identity providers, by provider name; trusted only for that provider's clients
 * @param revocations the certificate revocation lists (CRLs)
 */
record TlsCredentials(
        List<X509Certificate> chain,
        PrivateKey key,
        TrustedCas authorities,
        Map<String, TrustedCas> providers,
        List<X509CRL> revocations) {

    private static final String ANY_USE = "2.5.29.37.0";
    private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_USE = "1.3.6.1.5.5.7.3.2";

    /**
     * Parses and validates the files.
     *
     * @param name the DNS name that the certificate must have
     * @throws TlsException if a file cannot be used, or does not match the others
     */
    static TlsCredentials of(CredentialFiles files, String name, Instant now) {
        List<X509Certificate> chain = files.certificate().certificates();
        X509Certificate own = chain.get(0);
        checkUse(files.certificate(), own, name, now);
        PrivateKey key = files.key().key(own, "tls.certificate");
        TrustedCas authorities = TrustedCas.read(files.authorities());
        Map<String, TrustedCas> providers = new TreeMap<>();
        files.providers().forEach((provider, file) -> providers.put(provider, TrustedCas.read(file)));
        List<X509Certificate> issuers = new ArrayList<>(authorities.certificates());
        providers.values().forEach(each -> issuers.addAll(each.certificates()));
        TlsCredentials credentials =
                new TlsCredentials(chain, key, authorities, providers, revocations(files.revocations(), issuers));
        credentials.checkOwn(files);
        return credentials;
    }

    private static void checkUse(CredentialFile file, X509Certificate own, String name, Instant now) {
        Instant from = own.getNotBefore().toInstant();
        Instant until = own.getNotAfter().toInstant();
        // These messages must not contain the current time: a problem is reported once two reloads in a row produce the
        // same message.
        if (now.isAfter(until)) {
            throw file.invalid("expired at " + until, "a renewed certificate");
        }
        if (now.isBefore(from)) {
            throw file.invalid(
                    "is not valid before " + from + "", "a correct clock, or a certificate that is valid now");
        }
        List<String> uses;
        try {
            uses = own.getExtendedKeyUsage();
        } catch (CertificateException e) {
            throw file.invalid("is damaged: " + e.getMessage(), "a certificate");
        }
        if (uses != null && !uses.contains(ANY_USE) && !(uses.contains(SERVER_USE) && uses.contains(CLIENT_USE))) {
            throw file.invalid(
                    "is not valid for both servers and clients",
                    "the extended key usages serverAuth and clientAuth, because members call each other");
        }
        List<String> names = MemberNames.in(own);
        if (!names.contains(name)) {
            throw file.invalid(
                    "has the DNS names " + names,
                    name + " among them, or a tls.member-name that matches this cluster's certificates");
        }
    }

    /** Checks this node's certificate as its peers will. */
    private void checkOwn(CredentialFiles files) {
        if (isRevoked(chain)) {
            throw files.certificate().invalid("is revoked by tls.revocations", "a certificate that is not revoked");
        }
        try {
            authorities.trust().checkServerTrusted(chain.toArray(new X509Certificate[0]), "UNKNOWN");
        } catch (CertificateException e) {
            throw files.certificate()
                    .invalid(
                            "was issued by "
                                    + escaped(chain.get(chain.size() - 1)
                                            .getIssuerX500Principal()
                                            .getName()) + ", which is not in tls.authorities",
                            "a certificate signed by one of "
                                    + authorities.certificates().stream()
                                            .map(TlsCredentials::subject)
                                            .toList() + ", followed by any intermediate certificates");
        }
    }

    /** Whether any certificate of the chain is revoked. */
    boolean isRevoked(List<X509Certificate> chain) {
        return chain.stream().anyMatch(shown -> revocations.stream().anyMatch(list -> list.isRevoked(shown)));
    }

    /**
     * Why a chain that was accepted earlier is no longer trusted; null if it still is. Expiry is ignored, because a
     * clock must not close the connections of a working cluster.
     */
    @Nullable
    String distrustReason(List<X509Certificate> chain) {
        if (isRevoked(chain)) {
            return "is revoked";
        }
        return allCas().anyMatch(each -> each.signed(chain)) ? null : "was not issued by a CA in tls.authorities";
    }

    /** Whether a member's chain is still trusted. The CAs of identity providers do not count. */
    boolean trustsMember(List<X509Certificate> chain) {
        return !isRevoked(chain) && authorities.signed(chain);
    }

    /** The CAs of the cluster, then those of each identity provider. */
    Stream<TrustedCas> allCas() {
        return Stream.concat(Stream.of(authorities), providers.values().stream());
    }

    /** Finds out which CAs signed a chain that a handshake has accepted. */
    PeerCertificate describe(List<X509Certificate> chain) {
        return new PeerCertificate(
                chain.get(0),
                authorities.signed(chain),
                providers.entrySet().stream()
                        .filter(provider -> provider.getValue().signed(chain))
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /** The node's own chain and the cluster's CA certificates. */
    Stream<X509Certificate> all() {
        return Stream.concat(chain.stream(), authorities.certificates().stream());
    }

    /** The subject of a certificate, on one line. */
    static String subject(X509Certificate certificate) {
        return escaped(certificate.getSubjectX500Principal().getName());
    }

    /** Replaces control characters, which a name may contain. */
    static String escaped(String name) {
        return name.replaceAll("\\p{C}", "?");
    }

    static List<X509CRL> revocations(@Nullable CredentialFile file, List<X509Certificate> authorities) {
        if (file == null) {
            return List.of();
        }
        try {
            Collection<X509CRL> lists = factory().generateCRLs(file.bytes().newInput()).stream()
                    .map(X509CRL.class::cast)
                    .toList();
            if (lists.isEmpty()) {
                throw file.invalid("contains no revocation list", "a CRL, as PEM or DER");
            }
            return lists.stream()
                    .filter(list -> applies(file, list, lists, authorities))
                    .toList();
        } catch (CertificateException | CRLException e) {
            throw file.invalid("is damaged: " + e.getMessage(), "a CRL, as PEM or DER");
        }
    }

    /**
     * Verifies the signature of a CRL. The CRL of an intermediate CA is accepted unverified, because only the peers
     * that present that CA have its certificate. The CRL of another CA with the same name is ignored if each trusted CA of that name
     * has its own, because members and proxies share the file and may trust different CAs.
     */
    private static boolean applies(
            CredentialFile file, X509CRL list, Collection<X509CRL> all, List<X509Certificate> authorities) {
        List<X509Certificate> issuers = authorities.stream()
                .filter(authority -> authority.getSubjectX500Principal().equals(list.getIssuerX500Principal()))
                .toList();
        if (issuers.isEmpty() || issuers.stream().anyMatch(issuer -> isFrom(list, issuer))) {
            return true;
        }
        if (issuers.stream().allMatch(issuer -> all.stream().anyMatch(other -> isFrom(other, issuer)))) {
            return false;
        }
        throw file.invalid("was not signed by " + subject(issuers.get(0)), "a CRL that this CA has signed");
    }

    static boolean isFrom(X509CRL list, X509Certificate ca) {
        if (!list.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
            return false;
        }
        try {
            list.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static CertificateFactory factory() throws CertificateException {
        return CertificateFactory.getInstance("X.509");
    }
}
