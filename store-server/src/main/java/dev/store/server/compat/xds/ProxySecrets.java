package dev.store.server.compat.xds;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.server.compat.xds.v3.CertificateValidationContext;
import dev.store.server.compat.xds.v3.DataSource;
import dev.store.server.compat.xds.v3.Secret;
import dev.store.server.compat.xds.v3.TlsCertificate;
import dev.store.server.core.grpc.Gate;
import dev.store.server.core.tls.HandedCertificates;
import org.jspecify.annotations.Nullable;

/**
 * What proxies are handed of this member's files: each the certificate that has the name of the user whom it has proved to be. No
 * request names a file, and all connections are encrypted where there are any. While rights are not enforced nobody gets a key:
 * anybody could make himself a token of any user.
 */
final class ProxySecrets {
    /** What a proxy's own certificate is called in its clusters. */
    static final String CERTIFICATE = "certificate";

    /** The same for those who vouch for others. */
    static final String AUTHORITIES = "authorities";

    private final @Nullable HandedCertificates files;
    private final Gate gate;

    /** @param files null if nobody has any */
    ProxySecrets(@Nullable HandedCertificates files, Gate gate) {
        this.files = files;
        this.gate = gate;
    }

    /** Whether there is a certificate for somebody. */
    boolean has(Caller caller) {
        return pair(caller) != null;
    }

    private HandedCertificates.@Nullable Pair pair(Caller caller) {
        return files == null || caller.principal().isEmpty() || gate.table().mode() != AccessMode.ACCESS_MODE_ENFORCE
                ? null
                : files.of(caller.principal());
    }

    /** What somebody asks for; null if there is none for him. */
    @Nullable
    Shape get(String name, Caller caller) {
        HandedCertificates.Pair pair = pair(caller);
        if (files == null || pair == null) {
            return null;
        }
        Secret.Builder secret = Secret.newBuilder().setName(name);
        switch (name) {
            case CERTIFICATE ->
                secret.setTlsCertificate(TlsCertificate.newBuilder()
                        .setCertificateChain(inline(pair.certificate()))
                        .setPrivateKey(inline(pair.key())));
            case AUTHORITIES ->
                secret.setValidationContext(
                        CertificateValidationContext.newBuilder().setTrustedCa(inline(files.authorities())));
            default -> {
                return null;
            }
        }
        return Shape.of(name, secret.build(), Shape.Origin.NONE);
    }

    private static DataSource inline(ByteString text) {
        return DataSource.newBuilder().setInlineBytes(text).build();
    }
}
