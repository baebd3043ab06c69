package dev.store.api.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Internal;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A client's TLS material: its trusted CAs, and its certificate and key. Replaced files take effect for new
 * connections. Thread-safe.
 */
@Internal
public final class TlsFiles {
    private final @Nullable X509ExtendedTrustManager trust;
    private final KeyManager @Nullable [] keys;
    private final @Nullable Supplier<CertificateAndKey> own;
    private final String identity;

    @GuardedBy("this")
    private @Nullable TlsFiles snapshot;

    private TlsFiles(
            @Nullable X509ExtendedTrustManager trust, @Nullable Supplier<CertificateAndKey> own, String identity) {
        this.trust = trust;
        this.own = own;
        this.identity = identity;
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
        X509ExtendedTrustManager trust = authorities == null ? null : new ReloadingTrustManager(authorities);
        if (certificate == null) {
            if (key != null) {
                throw new IllegalArgumentException(key + ": a key alone (expected: its certificate too)");
            }
            return new TlsFiles(trust, null, "");
        }
        Path secret = key == null ? certificate : key;
        // A replacement that is not valid yet takes effect when it is.
        Supplier<CertificateAndKey> reader =
                () -> CertificateAndKey.read(certificate, secret).checkTime(certificate);
        return new TlsFiles(trust, Reloader.onUse(List.of(certificate, secret), reader), "");
    }

    /** The current content of the files, which never changes. The result is the same object for as long as the content is. */
    public synchronized TlsFiles snapshot() {
        X509ExtendedTrustManager cas = trust instanceof ReloadingTrustManager file ? file.current() : trust;
        CertificateAndKey pair = own == null ? null : own.get();
        TlsFiles last = snapshot;
        if (last == null || !last.holds(cas, pair)) {
            last = pair == null ? new TlsFiles(cas, null, "") : new TlsFiles(cas, () -> pair, pair.identity());
            snapshot = last;
        }
        return last;
    }

    private boolean holds(@Nullable X509ExtendedTrustManager cas, @Nullable CertificateAndKey pair) {
        return issuers(trust).equals(issuers(cas)) && Objects.equals(own == null ? null : own.get(), pair);
    }

    private static Set<X509Certificate> issuers(@Nullable X509ExtendedTrustManager cas) {
        return cas == null ? Set.of() : Set.copyOf(List.of(cas.getAcceptedIssuers()));
    }

    /** The names in the client certificate of a {@link #snapshot}, which a renewal keeps; empty if there is none. */
    public String identity() {
        return identity;
    }

    /** Says that the client certificate has expired, if it has. */
    public Optional<String> expiredCertificate() {
        return certificate()
                .filter(leaf -> leaf.getNotAfter().toInstant().isBefore(Instant.now()))
                .map(leaf -> "the client certificate "
                        + leaf.getSubjectX500Principal().getName() + " expired at "
                        + leaf.getNotAfter().toInstant() + " (expected: a renewed one in its file)");
    }

    /** The trust managers that verify the members' certificates; null for the JVM's default. */
    public TrustManager @Nullable [] trustManagers() {
        return trust == null ? null : new TrustManager[] {trust};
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
            context.init(keys, trustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }
}
