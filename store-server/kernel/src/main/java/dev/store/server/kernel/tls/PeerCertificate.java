package dev.store.server.kernel.tls;

import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The certificate that the other end of a connection presented, with the CAs that signed it.
 *
 * @param ofCluster whether a CA of {@code tls.authorities} signed it; only then can it stand for a member or a stored user
 * @param providers the identity providers whose {@code svid-ca} signed it
 */
public record PeerCertificate(X509Certificate certificate, boolean ofCluster, List<String> providers) {}
