package dev.store.api.tls;

import dev.store.api.Internal;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A client's TLS material: its trusted CAs, and its certificate and key. Replaced files take effect for new
 * connections. Thread-safe.
 */
@Internal
public final class TlsFiles {
    private final TrustManager @Nullable [] trust;
    private final KeyManager @Nullable [] keys;
    private final @Nullable ReloadingValue<CertificateAndKey> own;

    private TlsFiles(TrustManager @Nullable [] trust, @Nullable ReloadingValue<CertificateAndKey> own) {
        this.trust = trust;
        this.own = own;
        this.keys = own == null ? null : new KeyManager[] {new ReloadingKeyManager(own)};
    }

    /**
     * Reads the PEM files.
     *
     * @param authorities the CA certificates to trust; null for the JVM's default trust store
     * @param certificate the client certificate, followed by any intermediate certificates; null for none
     * @param key the key of the certificate; null if it is in the same file
     * @throws IllegalArgumentException if a file cannot be read, the certificate has expired, or the key does not match
     */
    public static TlsFiles read(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
        TrustManager[] trust = authorities == null ? null : new TrustManager[] {new ReloadingTrustManager(authorities)};
        if (certificate == null) {
            if (key != null) {
                throw new IllegalArgumentException(key + ": a key alone (expected: its certificate too)");
            }
            return new TlsFiles(trust, null);
        }
        Path secret = key == null ? certificate : key;
        ReloadingValue<CertificateAndKey> own =
                new ReloadingValue<>(List.of(certificate, secret), () -> CertificateAndKey.read(certificate, secret));
        var unused = own.get().checkTime(certificate);
        return new TlsFiles(trust, own);
    }

    /** The trust managers that verify the members' certificates; null for the JVM's default. */
    public TrustManager @Nullable [] trustManagers() {
        return trust == null ? null : trust.clone();
    }

    /** The key managers that present the client certificate; null if there is none. */
    public KeyManager @Nullable [] keyManagers() {
        return keys == null ? null : keys.clone();
    }

    /** The client certificate that is currently in the file. */
    public Optional<X509Certificate> certificate() {
        return own == null ? Optional.empty() : Optional.of(own.get().chain().get(0));
    }

    /** An SSL context for JDK sockets. Those verify host names only if their parameters enable it. */
    public SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }
}
