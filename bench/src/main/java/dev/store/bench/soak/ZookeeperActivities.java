package dev.store.bench.soak;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** The ZooKeeper workload: watched znodes in one long session, and short sessions with an ephemeral znode each. */
final class ZookeeperActivities implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;

    private final Clients clients;
    private volatile ZooKeeper longSession;

    ZookeeperActivities(Clients clients) throws IOException {
        this.clients = clients;
        longSession = connect(1);
    }

    List<Activity> activities() {
        return List.of(
                new Activity("zookeeper", 1_000, Activity.turnover(50, this::create, this::delete)),
                new Activity("zookeeper-sessions", 5_000, this::useShortSession));
    }

    private void create(long number) throws Exception {
        ZooKeeper session = session();
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        session.exists("/znode-" + number, event -> {
            if (event.getPath() != null) {
                created.complete(true);
            }
        });
        session.create("/znode-" + number, new byte[100], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        StoreActivities.await(created);
        Activity.expect(session.getChildren("/", false).toString(), "znode-" + number);
    }

    private void delete(long number) throws Exception {
        if (session().exists("/znode-" + number, false) != null) {
            session().delete("/znode-" + number, -1);
        }
    }

    private void useShortSession(long number) throws Exception {
        try (ZooKeeper session = connect(Clients.node(number))) {
            session.create("/session-", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            // This watch never fires, so only the end of the session removes it.
            session.exists("/absent-" + number, true);
        }
    }

    private ZooKeeper session() throws IOException {
        if (!longSession.getState().isAlive()) {
            longSession = connect(1);
        }
        return longSession;
    }

    private ZooKeeper connect(int node) throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty(
                "zookeeper.ssl.trustStore.location", clients.caBundle().toString());
        ZooKeeper session =
                new ZooKeeper(clients.cluster().zookeeperEndpoint(node), SESSION_TIMEOUT_MILLIS, event -> {}, config);
        session.addAuthInfo("digest", ("store-token:" + clients.token()).getBytes(StandardCharsets.UTF_8));
        return session;
    }

    @Override
    public void close() throws InterruptedException {
        longSession.close();
    }
}
