package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operations/tls.md to enable TLS and rotate the CA on a running cluster. */
@Timeout(1_800)
class EncryptionIT {
    @TempDir
    Path directory;

    @Test
    void aRunningClusterIsEncryptedAndGetsAnotherCaWithoutAFailedCall() throws Exception {
        X509Bundle ca = authority("first");
        write("ca.crt", ca.getCertificatePEM());
        writeNode(ca);
        Map<String, String> settings = Map.of(
                "tls.mode", "off",
                "tls.certificate", directory.resolve("node.crt").toString(),
                "tls.key", directory.resolve("node.key").toString(),
                "tls.authorities", directory.resolve("ca.crt").toString());
        try (Cluster cluster = Cluster.start(3, settings);
                StoreClient plain = client(cluster, false);
                StoreClient encrypted = client(cluster, true)) {
            Writers before = new Writers(plain, "plain/");
            before.start();
            before.awaitMore(20);
            restart(cluster, "accept");
            Writers after = new Writers(encrypted, "encrypted/");
            after.start();
            after.awaitMore(20);
            before.stop();
            assertThat(before.failures).isEmpty();

            restart(cluster, "prefer");
            restart(cluster, "require");
            after.awaitMore(20);
            assertThatThrownBy(() -> plain.kv().put("plain", "late").get())
                    .hasMessageContaining("takes only connections with TLS");

            X509Bundle next = authority("second");
            write("ca.crt", ca.getCertificatePEM() + next.getCertificatePEM());
            awaitTaken(cluster, 1);
            writeNode(next);
            awaitTaken(cluster, 2);
            after.awaitMore(20);
            // The members' connections still use the first CA's certificates, so all of them are replaced at once.
            write("ca.crt", next.getCertificatePEM());
            awaitTaken(cluster, 3);
            after.awaitMore(20);
            after.stop();
            assertThat(after.failures).isEmpty();
        }
    }

    private StoreClient client(Cluster cluster, boolean encrypted) {
        var builder = StoreClient.builder().endpoints(cluster.endpoints()).timeout(Duration.ofMinutes(1));
        return (encrypted ? builder.authorities(directory.resolve("ca.crt")) : builder).build();
    }

    private static void restart(Cluster cluster, String mode) {
        for (Node node : List.copyOf(cluster.nodes())) {
            assertThat(node.terminate(Await.TIMEOUT)).isZero();
            node.set("tls.mode", mode);
            node.start();
            cluster.awaitReady(Await.TIMEOUT);
        }
    }

    private static void awaitTaken(Cluster cluster, int times) {
        Await.until(
                Await.TIMEOUT,
                "all members to reload their certificates",
                () -> cluster.nodes().stream()
                        .allMatch(node ->
                                node.logTail(Integer.MAX_VALUE).split("certificates reloaded", -1).length > times));
    }

    private static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private void writeNode(X509Bundle ca) throws Exception {
        X509Bundle node = new CertificateBuilder()
                .ecp256()
                .subject("CN=node")
                .addSanDnsName("n1.member.store")
                .addSanDnsName("n2.member.store")
                .addSanDnsName("n3.member.store")
                .addSanDnsName("localhost")
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(ca);
        write("node.crt", node.getCertificatePathPEM());
        write("node.key", node.getPrivateKeyPEM());
    }

    /** Replaces a file atomically, because the nodes may read it at any time. */
    private void write(String file, String text) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), text);
        Files.move(next, directory.resolve(file), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
