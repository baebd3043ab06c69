package dev.store.server.kernel.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager that always uses the node's current CAs and revocation lists. It does not verify host names: a
 * member's address may change, and its certificate identifies it by name.
 */
final class NodeTrustManager extends X509ExtendedTrustManager {
    private final Supplier<TlsCredentials> credentials;
    private final @Nullable MemberNames members;
    private final DialedMembers dialed;

    /**
     * Creates a trust manager.
     *
     * @param members accept only member certificates with these names; null to accept any trusted certificate
     * @param dialed records the certificates of the members that this node connects to
     */
    NodeTrustManager(Supplier<TlsCredentials> credentials, @Nullable MemberNames members, DialedMembers dialed) {
        this.credentials = credentials;
        this.members = members;
        this.dialed = dialed;
    }

    private void checkMore(TlsCredentials now, X509Certificate[] chain) throws CertificateException {
        if (now.isRevoked(List.of(chain))) {
            throw new CertificateException("the certificate of " + TlsCredentials.subject(chain[0]) + " is revoked");
        }
        if (members != null && !members.matches(chain[0])) {
            throw new CertificateException("the certificate of " + TlsCredentials.subject(chain[0])
                    + " is not a member certificate: it has the DNS names " + MemberNames.in(chain[0])
                    + " (expected: " + members + ", as set by tls.member-name)");
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        TlsCredentials now = credentials.get();
        trustedFor(now, chain).trust().checkClientTrusted(chain, authType);
        checkMore(now, chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        TlsCredentials now = credentials.get();
        now.authorities().trust().checkServerTrusted(chain, authType);
        checkMore(now, chain);
        dialed.add(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trusted(credentials.get())
                .flatMap(each -> each.certificates().stream())
                .toArray(X509Certificate[]::new);
    }

    /**
     * The trusted CAs. Those of identity providers are included only for connections that accept clients, and not only
     * members.
     */
    private Stream<TrustedCas> trusted(TlsCredentials now) {
        return members == null ? now.allCas() : Stream.of(now.authorities());
    }

    /** The CAs that signed a chain; otherwise those of the cluster, whose check then explains the failure. */
    private TrustedCas trustedFor(TlsCredentials now, X509Certificate[] chain) {
        return now.providers().isEmpty()
                ? now.authorities()
                : trusted(now)
                        .filter(each -> each.signed(List.of(chain)))
                        .findFirst()
                        .orElse(now.authorities());
    }
}
