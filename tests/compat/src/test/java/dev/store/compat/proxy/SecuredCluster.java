package dev.store.compat.proxy;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A one-node cluster with TLS, access control and proxy certificates. The tests of a JVM share it until the JVM exits. */
public final class SecuredCluster {
    private static @Nullable SecuredCluster shared;

    private final Cluster cluster = Cluster.create(1, Map.of());
    private final Path certificates = cluster.directory().resolve("proxies");
    private final TestCa ca = new TestCa(certificates.resolve("ca.pem"));
    private final Map<String, X509Bundle> users = new HashMap<>();
    private final String token;
    private final Channel channel;

    /** Starts a cluster, which the caller must {@link #stop}. */
    SecuredCluster() {
        Node node = cluster.node("n1");
        ca.issue(cluster.directory(), "n1", "n1.member.store", "localhost");
        node.set("tls.mode", "require");
        node.set("tls.certificate", cluster.directory() + "/n1.pem");
        node.set("tls.key", cluster.directory() + "/n1-key.pem");
        node.set("tls.authorities", certificates + "/ca.pem");
        node.set("tls.proxy-certificates", certificates.toString());
        ca.revoke(revocations());
        node.set("tls.revocations", revocations().toString());
        node.start();
        cluster.awaitReady(Await.TIMEOUT);
        token = AccessGrpc.newBlockingStub(node.client().channel())
                .createToken(CreateTokenRequest.newBuilder()
                        .setName("administrator")
                        .addRoles("administrator")
                        .build())
                .getSecret();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        channel = ClientInterceptors.intercept(
                node.client().channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
        var _ = AccessGrpc.newBlockingStub(channel)
                .setAccessMode(SetAccessModeRequest.newBuilder()
                        .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                        .build());
    }

    /** Returns the cluster, and starts it on first use. */
    public static synchronized SecuredCluster shared() {
        if (shared == null) {
            shared = new SecuredCluster();
        }
        return shared;
    }

    /**
     * Creates a user with the role {@code reader} and a certificate for its name, unless it exists. The node notices new
     * certificates every two seconds, so create all users of a test before waiting for a proxy.
     */
    public synchronized X509Bundle user(String name) {
        return users.computeIfAbsent(name, absent -> {
            addReader(name);
            return ca.issue(certificates, name, name);
        });
    }

    /** Creates a user with the role {@code reader}, for which the node has no certificate. */
    void addReader(String name) {
        var _ = AccessGrpc.newBlockingStub(channel)
                .changeUser(ChangeUserRequest.newBuilder()
                        .setName(name)
                        .setCreate(true)
                        .setNoPassword(true)
                        .addAddRoles("reader")
                        .build());
    }

    /** A channel that authenticates as an administrator. */
    public Channel channel() {
        return channel;
    }

    /** The administrator's token. */
    public String token() {
        return token;
    }

    /** The client port as {@code host:port}, which serves gRPC and HTTPS. */
    public String endpoint() {
        return cluster.endpoints();
    }

    /** The CA of the node, the users and the proxies. */
    public TestCa ca() {
        return ca;
    }

    /** The directory {@code tls.proxy-certificates}, which also holds {@code ca.pem}. */
    public Path certificates() {
        return certificates;
    }

    /** The file {@code tls.revocations}. */
    Path revocations() {
        return cluster.directory().resolve("revoked.crl");
    }

    void stop() {
        cluster.close();
    }

    Path directory() {
        return cluster.directory();
    }
}
