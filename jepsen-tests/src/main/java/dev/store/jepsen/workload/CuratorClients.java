package dev.store.jepsen.workload;

import dev.store.harness.TlsConfig;
import java.time.Duration;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryUntilElapsed;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** Creates the Curator clients of the {@code curator} workload. */
final class CuratorClients {
    /** The shortest session that a node grants by default, so that faults outlast it. */
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(4);

    private static final int RETRY_FOR_MILLIS = 20_000;
    private static final int RETRY_PAUSE_MILLIS = 100;

    private CuratorClients() {}

    /** Starts a client of these servers, without waiting for its session. */
    static CuratorFramework start(List<String> servers, @Nullable TlsConfig tls) {
        ZKClientConfig config = new ZKClientConfig();
        if (tls != null) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty(
                    "zookeeper.ssl.trustStore.location", tls.caBundle().toString());
        }
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(String.join(",", servers))
                .sessionTimeoutMs((int) SESSION_TIMEOUT.toMillis())
                .connectionTimeoutMs((int) SESSION_TIMEOUT.toMillis())
                .retryPolicy(new RetryUntilElapsed(RETRY_FOR_MILLIS, RETRY_PAUSE_MILLIS))
                .zkClientConfig(config)
                .build();
        client.start();
        return client;
    }
}
