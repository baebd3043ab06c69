package dev.store.server.kernel.tls;

import dev.store.server.kernel.settings.TlsSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of all TLS files of a node.
 *
 * @param revocations the CRL file; null if there is none
 * @param providers the CA files of identity providers, by provider name
 */
record CredentialFiles(
        CredentialFile certificate,
        CredentialFile key,
        CredentialFile authorities,
        @Nullable CredentialFile revocations,
        Map<String, CredentialFile> providers) {

    static CredentialFiles read(TlsSettings settings, Map<String, Path> providerAuthorities) {
        Map<String, CredentialFile> providers = new TreeMap<>();
        providerAuthorities.forEach(
                (name, file) -> providers.put(name, CredentialFile.read("svid-ca of provider " + name, file)));
        return new CredentialFiles(
                read("tls.certificate", settings.certificate()),
                read("tls.key", settings.key()),
                read("tls.authorities", settings.authorities()),
                settings.revocations().isEmpty() ? null : read("tls.revocations", settings.revocations()),
                providers);
    }

    private static CredentialFile read(String setting, Optional<Path> path) {
        return CredentialFile.read(setting, path.orElseThrow());
    }
}
