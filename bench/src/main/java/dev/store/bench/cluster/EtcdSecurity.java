package dev.store.bench.cluster;

import com.google.protobuf.ByteString;
import dev.store.bench.load.ClientCredentials;
import dev.store.harness.Shell;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.Permission;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The TLS files, users and tokens of a secure {@link EtcdCluster}. The certificates are of the same kind as Store's. The tokens are
 * JWTs, because etcd's simple tokens do not survive a restart, and use HS256, which is the cheapest to verify.
 */
final class EtcdSecurity {
    private static final String ROOT = "root";
    private static final String APPLICATION = "application";
    private static final String TOKEN_KEY = "token.key";

    private final Path store;
    private final Permission permission;
    private final String password = UUID.randomUUID().toString();
    private ClientCredentials administrator = ClientCredentials.NONE;
    private String applicationToken = "";

    EtcdSecurity(Path layout, ByteString firstKey, ByteString endKey) {
        store = layout.resolve("bin/store");
        permission = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(firstKey)
                .setRangeEnd(endKey)
                .build();
    }

    /** Writes the files that {@link #flags} names. */
    void writeFiles(Path directory, int nodes) {
        String target = "--dir=" + directory;
        Shell.run(store.toString(), "cert", "ca", target);
        for (int node = 0; node < nodes; node++) {
            Shell.run(store.toString(), "cert", "node", Cluster.name(node), "--address=127.0.0.1", target);
        }
        try {
            Files.writeString(directory.resolve(TOKEN_KEY), UUID.randomUUID().toString());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the key for tokens in " + directory, e);
        }
        administrator = new ClientCredentials(directory.resolve("ca.pem").toFile(), null, null, null);
    }

    /** As on Store, members present certificates to each other, and clients need none. */
    static List<String> flags(Path directory, String node) {
        Path certificate = directory.resolve(node + ".pem");
        Path key = directory.resolve(node + "-key.pem");
        return List.of(
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + directory.resolve("ca.pem"),
                "--peer-client-cert-auth",
                "--auth-token=jwt,sign-method=HS256,ttl=24h,priv-key=" + directory.resolve(TOKEN_KEY));
    }

    /** Creates the users, and logs them in last, because any change of users or roles invalidates all tokens. */
    void enableAuthentication(String endpoint) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(endpoint);
        administrator.apply(builder);
        ManagedChannel channel = builder.build();
        try {
            AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
            addUser(auth, ROOT);
            addUser(auth, APPLICATION);
            var _ = auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(APPLICATION)
                    .setPerm(permission)
                    .build());
            var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
            administrator = new ClientCredentials(administrator.caBundle(), null, null, logIn(auth, ROOT));
            applicationToken = logIn(auth, APPLICATION);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Adds a user with a role of the same name. */
    private void addUser(AuthGrpc.AuthBlockingStub auth, String name) {
        var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
        var _ = auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build());
        var _ = auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(name)
                .build());
    }

    private String logIn(AuthGrpc.AuthBlockingStub auth, String name) {
        return auth.authenticate(AuthenticateRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    ClientCredentials administrator() {
        return administrator;
    }

    String applicationToken() {
        return applicationToken;
    }
}
