package dev.store.server.mesh.xds.resource;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.tls.ProxyCertificates;
import dev.store.server.kernel.tls.ProxyRevocations;
import dev.store.server.mesh.xds.v3.CertificateValidationContext;
import dev.store.server.mesh.xds.v3.DataSource;
import dev.store.server.mesh.xds.v3.Secret;
import dev.store.server.mesh.xds.v3.TlsCertificate;
import org.jspecify.annotations.Nullable;

/**
 * Serves certificates to proxies (SDS) from this member's files. A proxy gets the certificate that is named after its
 * authenticated user, and for a gateway those in the subdirectory of that user. The CA bundle and the CRLs are public, so a
 * proxy gets them also without a certificate.
 *
 * <p>No request names a file, and the member requires encrypted connections whenever proxy certificates are configured.
 * No key is served unless access control is enforced, because any caller could otherwise create a token for any user.
 */
public final class ProxySecrets {
    /** Starts the secret names of the certificates that a gateway presents to its clients. */
    public static final String GATEWAY_PREFIX = "gateway//";

    /** The secret name of a proxy's own certificate. */
    static final String CERTIFICATE = "certificate";

    /** The secret name of the CA bundle. */
    static final String CA_BUNDLE = "authorities";

    /**
     * Ends the names of these two secrets in the resources for a proxy that has no certificate yet. Those have another fetch timeout, for which
     * Envoy keeps a separate copy of a secret. Envoy requests each name only once, so a second copy of the same name would stay empty.
     */
    static final String AWAITED = "+awaited";

    private final @Nullable ProxyCertificates files;
    private final Authorizer authorizer;

    /**
     * Creates the secret source.
     *
     * @param files null if no proxy certificates are configured
     */
    public ProxySecrets(@Nullable ProxyCertificates files, Authorizer authorizer) {
        this.files = files;
        this.authorizer = authorizer;
    }

    /** Whether there is a certificate for the caller. */
    public boolean has(Caller caller) {
        return pair(CERTIFICATE, caller) != null;
    }

    private ProxyCertificates.@Nullable Pair pair(String secret, Caller caller) {
        if (files == null
                || caller.principal().isEmpty()
                || authorizer.table().mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            return null;
        }
        return secret.startsWith(GATEWAY_PREFIX)
                ? files.ofGateway(caller.principal(), secret.substring(GATEWAY_PREFIX.length()))
                : files.of(caller.principal());
    }

    /** The named secret for the caller; null if there is none. */
    public @Nullable VersionedResource get(String name, Caller caller) {
        ProxyCertificates.Pair pair = pair(name, caller);
        if (files == null || (pair == null && files.authorities().isEmpty())) {
            return null;
        }
        Secret.Builder secret = Secret.newBuilder().setName(name);
        switch (name.startsWith(GATEWAY_PREFIX) ? CERTIFICATE : name) {
            case CERTIFICATE, CERTIFICATE + AWAITED -> {
                if (pair == null) {
                    return null;
                }
                secret.setTlsCertificate(TlsCertificate.newBuilder()
                        .setCertificateChain(inline(pair.certificate()))
                        .setPrivateKey(inline(pair.key())));
            }
            case CA_BUNDLE, CA_BUNDLE + AWAITED -> secret.setValidationContext(validation(files));
            default -> {
                return null;
            }
        }
        return VersionedResource.of(name, secret.build(), VersionedResource.Inputs.NONE);
    }

    /** A text that changes whenever a certificate is revoked; empty if proxies get no CRL. */
    public String revocationsDigest() {
        return files == null ? "" : files.revocations().digest();
    }

    private static CertificateValidationContext validation(ProxyCertificates files) {
        CertificateValidationContext.Builder valid =
                CertificateValidationContext.newBuilder().setTrustedCa(inline(files.authorities()));
        ProxyRevocations revocations = files.revocations();
        if (!revocations.pem().isEmpty()) {
            valid.setCrl(inline(ByteString.copyFromUtf8(revocations.pem())))
                    .setOnlyVerifyLeafCertCrl(revocations.leavesOnly());
        }
        return valid.build();
    }

    private static DataSource inline(ByteString text) {
        return DataSource.newBuilder().setInlineBytes(text).build();
    }
}
