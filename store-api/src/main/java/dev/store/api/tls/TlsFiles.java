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
 * What a client uses for TLS: the authorities that it trusts, and the certificate and key that it proves itself with. Files
 * that were replaced count from the next connection on. Thread-safe.
 */
@Internal
public final class TlsFiles {
    private final TrustManager @Nullable [] trust;
    private final KeyManager @Nullable [] keys;
    private final @Nullable Reread<OwnIdentity> own;

    private TlsFiles(TrustManager @Nullable [] trust, @Nullable Reread<OwnIdentity> own) {
        this.trust = trust;
        this.own = own;
        this.keys = own == null ? null : new KeyManager[] {new FreshKeyManager(own)};
    }

    /**
     * Reads the files, all of them in PEM form.
     *
     * @param authorities certificates to trust; null for those that the JVM trusts
     * @param certificate the client's own, with those between it and its authority; null for none
     * @param key the key of the certificate; null if it is in the same file
     * @throws IllegalArgumentException if one cannot be read, has expired or does not fit, with what was expected
     */
    public static TlsFiles read(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
        TrustManager[] trust = authorities == null ? null : new TrustManager[] {new FreshTrustManager(authorities)};
        if (certificate == null) {
            if (key != null) {
                throw new IllegalArgumentException(key + ": a key alone (expected: its certificate too)");
            }
            return new TlsFiles(trust, null);
        }
        Path secret = key == null ? certificate : key;
        Reread<OwnIdentity> own =
                new Reread<>(List.of(certificate, secret), () -> OwnIdentity.read(certificate, secret));
        var unused = own.get().checkTime(certificate);
        return new TlsFiles(trust, own);
    }

    /** Who checks the certificates of members; null for the JVM's own. */
    public TrustManager @Nullable [] trustManagers() {
        return trust == null ? null : trust.clone();
    }

    /** Who proves the client's identity; null for nobody. */
    public KeyManager @Nullable [] keyManagers() {
        return keys == null ? null : keys.clone();
    }

    /** The client's own certificate, as it is in the file now. */
    public Optional<X509Certificate> certificate() {
        return own == null ? Optional.empty() : Optional.of(own.get().chain().get(0));
    }

    /** For sockets of the JDK, which check the names of members only if their parameters say so. */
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
