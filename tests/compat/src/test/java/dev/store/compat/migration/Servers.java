package dev.store.compat.migration;

import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.Shell;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** One node of Store and the three real sources. Each checks credentials, and serves both TLS and plaintext. */
final class Servers implements AutoCloseable {
    final int store = Ports.free();
    final int storeZooKeeper = Ports.free();
    final int etcd = Ports.free();
    final int etcdTls = Ports.free();
    final int consul = Ports.free();
    final int consulTls = Ports.free();
    final int zooKeeper = Ports.free();
    final int zooKeeperTls = Ports.free();

    private final int etcdPeer = Ports.free();
    private final Path directory;
    private final Map<String, PeerProcess> processes = new HashMap<>();

    Servers(Path directory) {
        this.directory = directory;
    }

    /** Writes ca.pem, and one certificate with its key for all servers and clients to identity.pem. */
    void start() throws Exception {
        X509Bundle ca = new CertificateBuilder()
                .ecp256()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle identity = new CertificateBuilder()
                .ecp256()
                .subject("CN=n1")
                .addSanDnsName("n1.member.store")
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(ca);
        Files.writeString(directory.resolve("ca.pem"), ca.getCertificatePEM());
        Files.writeString(
                directory.resolve("identity.pem"), identity.getPrivateKeyPEM() + identity.getCertificatePEM());
        startStore();
        startSources();
        ConsulClient member = new ConsulClient(store, "");
        process("store")
                .awaitReady(() -> member.send("GET", "status/leader", "").body().contains("127.0.0.1"));
    }

    /** Replaces the sources with empty ones at the same addresses. */
    void rebuildSources() throws Exception {
        Path old = Files.createTempDirectory(directory, "old");
        List.of("etcd", "consul", "zookeeper").forEach(name -> process(name).close());
        for (String name : List.of("etcd", "zookeeper", "zookeeper.log")) {
            Files.move(directory.resolve(name), old.resolve(name));
        }
        startSources();
    }

    private void startSources() throws Exception {
        startConsul();
        startZooKeeper();
        restartEtcd();
        for (String command : List.of(
                "user add root:root",
                "user grant-role root root",
                "user add reader:secret",
                "role add reader",
                "role grant-permission reader --prefix=true read etcd/",
                "user grant-role reader reader",
                "auth enable")) {
            Shell.run(words(
                    "etcdctl --dial-timeout=5m --command-timeout=5m --endpoints=127.0.0.1:" + etcd + " " + command));
        }
        ConsulClient client = new ConsulClient(consul, "root");
        process("consul")
                .awaitReady(
                        () -> client.send("GET", "acl/token/self", "").body().contains("global-management"));
        process("zookeeper").awaitReady(() -> process("zookeeper").log().contains("ContainerManager"));
    }

    private void startStore() throws IOException {
        Files.writeString(directory.resolve("store.yaml"), """
                node: {name: n1, data: store, warm-up: false}
                client: {listen: "127.0.0.1:%d"}
                raft: {listen: "127.0.0.1:%d"}
                zookeeper: {listen: "127.0.0.1:%d", container-check-interval: 1s}
                http: {listen: ""}
                dns: {listen: ""}
                tls: {mode: accept, certificate: identity.pem, key: identity.pem, authorities: ca.pem}
                """.formatted(store, Ports.free(), storeZooKeeper));
        launch("store", List.of(Distribution.find().command().toString(), "server", "--config", "store.yaml"));
    }

    /** Starts etcd on its existing data, and kills the running one first. */
    void restartEtcd() throws IOException {
        Optional.ofNullable(processes.get("etcd")).ifPresent(PeerProcess::close);
        Files.writeString(directory.resolve("etcd.yaml"), """
                name: n1
                data-dir: etcd
                listen-client-urls: http://127.0.0.1:%1$d,https://127.0.0.1:%2$d
                advertise-client-urls: http://127.0.0.1:%1$d
                listen-peer-urls: http://127.0.0.1:%3$d
                initial-advertise-peer-urls: http://127.0.0.1:%3$d
                initial-cluster: n1=http://127.0.0.1:%3$d
                client-transport-security: {cert-file: identity.pem, key-file: identity.pem, trusted-ca-file: ca.pem}
                max-request-bytes: 4000000
                # Older versions announce such a limit by default. It exceeds a signed int.
                max-concurrent-streams: 4294967294
                bcrypt-cost: 4
                auth-token-ttl: 3600
                """.formatted(etcd, etcdTls, etcdPeer));
        launch("etcd", List.of(PeerProcess.program("etcd"), "--config-file=etcd.yaml"));
    }

    private void startConsul() throws IOException {
        Files.writeString(
                directory.resolve("consul.hcl"), """
                bind_addr = "127.0.0.1"
                client_addr = "127.0.0.1"
                log_level = "warn"
                disable_update_check = true
                connect { enabled = false }
                ports { http = %d, https = %d, server = %d, serf_lan = %d, serf_wan = -1, grpc = -1, dns = -1 }
                acl { enabled = true, default_policy = "deny", tokens { master = "root" } }
                ca_file = "ca.pem"
                cert_file = "identity.pem"
                key_file = "identity.pem"
                verify_incoming_https = true
                """.formatted(consul, consulTls, Ports.free(), Ports.free()));
        launch("consul", List.of(PeerProcess.program("consul"), "agent", "-dev", "-config-file=consul.hcl"));
    }

    private void startZooKeeper() throws IOException {
        Files.writeString(directory.resolve("zoo.cfg"), """
                dataDir=zookeeper
                clientPortAddress=127.0.0.1
                clientPort=%d
                secureClientPortAddress=127.0.0.1
                secureClientPort=%d
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                ssl.keyStore.location=identity.pem
                ssl.trustStore.location=ca.pem
                authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
                forceSync=no
                preAllocSize=1024
                admin.enableServer=false
                """.formatted(zooKeeper, zooKeeperTls));
        launch(
                "zookeeper",
                PeerProcess.java("zookeeper", "org.apache.zookeeper.server.ZooKeeperServerMain", List.of("zoo.cfg")));
    }

    private void launch(String name, List<String> command) {
        processes.put(
                name, PeerProcess.start(command, Map.of("CHECKPOINT_DISABLE", "1"), directory.resolve(name + ".log")));
    }

    private PeerProcess process(String name) {
        return Objects.requireNonNull(processes.get(name));
    }

    static String[] words(String line) {
        return line.split(" ", -1);
    }

    @Override
    public void close() {
        processes.values().forEach(PeerProcess::close);
    }
}
