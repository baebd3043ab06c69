package dev.store.cli.cluster;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.files.AtomicFiles;
import dev.store.api.tls.TlsFiles;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Credentials;
import dev.store.cli.certificates.CertificateDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of a secured local cluster, all stored in its directory: a CA, a certificate for each node, and an
 * administrator token. The {@code store cluster} commands authenticate with that token, regardless of the user's
 * context.
 */
final class LocalSecurity {
    private static final String ADMINISTRATOR = "administrator";
    private static final long TIMEOUT_MILLIS = 30_000;

    private final Path directory;
    private final CertificateDirectory certificates;

    LocalSecurity(Path clusterDirectory) {
        this.directory = clusterDirectory;
        this.certificates = new CertificateDirectory(certificates(clusterDirectory), true);
    }

    static Path certificates(Path clusterDirectory) {
        return clusterDirectory.resolve("certificates");
    }

    Path caCertificate() {
        return certificates.caCertificate();
    }

    Path token() {
        return directory.resolve(ADMINISTRATOR + ".token");
    }

    /** Returns the file that holds the token until access control is enforced. */
    private Path pendingToken() {
        return directory.resolve(ADMINISTRATOR + ".token.new");
    }

    /** Deletes the certificates and the token. */
    void delete() throws IOException {
        ClusterDirectory.delete(certificates(directory));
        Files.deleteIfExists(token());
        Files.deleteIfExists(pendingToken());
    }

    /** Issues the certificates for the cluster's first start. */
    void prepare(List<LocalNode> nodes) throws IOException {
        certificates.createCa("Store local CA");
        for (LocalNode node : nodes) {
            certificates.issueNode(node.name(), List.of(LocalNode.HOST));
        }
    }

    /** Returns the TLS settings of a node. The paths are relative, so the cluster's directory can be moved. */
    static String settings(LocalNode node) {
        String certificate = "../certificates/" + node.name();
        return "tls:\n  mode: require\n  certificate: " + certificate + ".pem\n  key: " + certificate
                + "-key.pem\n  authorities: ../certificates/ca.pem\n";
    }

    /** Returns the line of the TLS settings that names the directory of proxy certificates. */
    static String proxySetting(Path proxyCertificates) {
        return "  proxy-certificates: '"
                + proxyCertificates.toAbsolutePath().normalize().toString().replace("'", "''") + "'\n";
    }

    /** Returns the credentials with which the {@code store cluster} commands connect. */
    Credentials credentials() {
        return new Credentials(TlsFiles.read(caCertificate(), null, null), null, savedToken());
    }

    private @Nullable String savedToken() {
        try {
            for (Path file : List.of(token(), pendingToken())) {
                if (Files.exists(file)) {
                    return Files.readString(file).strip();
                }
            }
            return null;
        } catch (IOException e) {
            // The request that needs the token will fail as unauthenticated.
            return null;
        }
    }

    /**
     * Enforces access control, unless that is already done. Until then, any local user has full access. The token is
     * saved first, so that an interrupted start can be resumed.
     */
    void enforce(ClusterLayout layout) throws IOException {
        if (Files.exists(token())) {
            return;
        }
        if (!Files.exists(pendingToken())) {
            try (BlockingClient client = new BlockingClient(layout.endpoints(), credentials(), TIMEOUT_MILLIS)) {
                savePendingToken(newToken(client));
            }
        }
        try (BlockingClient client = new BlockingClient(layout.endpoints(), credentials(), TIMEOUT_MILLIS)) {
            var _ = client.unary(
                    AccessGrpc.getSetAccessModeMethod(),
                    SetAccessModeRequest.newBuilder()
                            .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                            .build());
        }
        Files.move(pendingToken(), token(), StandardCopyOption.ATOMIC_MOVE);
    }

    private void savePendingToken(String secret) throws IOException {
        AtomicFiles.replace(
                pendingToken(), (secret + "\n").getBytes(StandardCharsets.UTF_8), AtomicFiles.Option.PRIVATE);
    }

    private static String newToken(BlockingClient client) {
        CreateTokenRequest request = CreateTokenRequest.newBuilder()
                .setName(ADMINISTRATOR)
                .addRoles(ADMINISTRATOR)
                .build();
        try {
            return client.unary(AccessGrpc.getCreateTokenMethod(), request).getSecret();
        } catch (StoreException e) {
            if (e.code() != ErrorCode.TOKEN_EXISTS) {
                throw e;
            }
            // The token is left over from a start that was interrupted before it saved the secret.
            var _ = client.unary(
                    AccessGrpc.getRevokeTokenMethod(),
                    RevokeTokenRequest.newBuilder().setName(ADMINISTRATOR).build());
            return client.unary(AccessGrpc.getCreateTokenMethod(), request).getSecret();
        }
    }
}
