package dev.store.api.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that reloads the client certificate and key for each new connection if their files have changed. A
 * handshake first asks for an alias, and then for its certificate and key. Each version of the files therefore has its
 * own alias.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
    private static final int VERSIONS_KEPT = 4;

    private final Supplier<CertificateAndKey> files;
    private final SequencedMap<String, CertificateAndKey> versions = new LinkedHashMap<>();
    private long made;
    private @Nullable CertificateAndKey newest;
    private String name = "";

    ReloadingKeyManager(Supplier<CertificateAndKey> files) {
        this.files = files;
    }

    private synchronized String newestName() {
        CertificateAndKey present = files.get();
        if (!present.equals(newest)) {
            newest = present;
            name = "version-" + ++made;
            versions.put(name, present);
            if (versions.size() > VERSIONS_KEPT) {
                versions.pollFirstEntry();
            }
        }
        return name;
    }

    /** Ignores the CAs that the server accepts: a rejected certificate gives a clearer error than a missing one. */
    @Override
    public String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return newestName();
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return newestName();
    }

    @Override
    public synchronized X509Certificate @Nullable [] getCertificateChain(String alias) {
        CertificateAndKey version = versions.get(alias);
        return version == null ? null : version.chain().toArray(new X509Certificate[0]);
    }

    @Override
    public synchronized @Nullable PrivateKey getPrivateKey(String alias) {
        CertificateAndKey version = versions.get(alias);
        return version == null ? null : version.key();
    }

    @Override
    public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
        return new String[] {newestName()};
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }
}
