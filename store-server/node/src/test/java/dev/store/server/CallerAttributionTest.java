package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.LockHolder;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.ProclaimRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.server.testing.TestCluster;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that a write is attributed to the client that made it, not to the member that forwarded it to the leader. */
@Timeout(120)
@Tag("slow")
class CallerAttributionTest {
    private static final String CLIENT = "127.0.0.7";

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static ManagedChannel toFollower;
    private static ManagedChannel toLeader;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(directory, 2, Map.of());
        toLeader = cluster.leader().channel();
        toFollower = NettyChannelBuilder.forTarget(cluster.follower().clientEndpoint())
                .usePlaintext()
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return new InetSocketAddress(CLIENT, 0);
                    }
                })
                .build();
    }

    @AfterAll
    static void stop() {
        toFollower.shutdownNow();
        cluster.close();
    }

    @Test
    void aVersionRecordsItsPublisher() {
        ConfigKey key = ConfigKey.newBuilder().setGroup("g").setName("e").build();
        var _ = ConfigGrpc.newBlockingStub(toFollower)
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder().setKey(key).setContent(ByteString.copyFromUtf8("a")))
                        .build());

        ConfigEntry version = ConfigGrpc.newBlockingStub(toLeader)
                .history(ConfigHistoryRequest.newBuilder().setKey(key).build())
                .getVersions(0);

        assertThat(version.getFromAddress()).isEqualTo(CLIENT);
        assertThat(version.getFromInterface()).isEmpty();
        assertThat(version.getPrincipal()).isEmpty();
    }

    @Test
    void anInstanceRecordsItsRegistrant() {
        var _ = DiscoveryGrpc.newBlockingStub(toFollower)
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService("s")
                                .setNode("n")
                                .setId("1")
                                .setAddress("10.0.0.1"))
                        .build());

        InstanceState instance = DiscoveryGrpc.newBlockingStub(toFollower)
                .resolve(ResolveRequest.newBuilder().setService("s").build())
                .getInstances(0);

        assertThat(instance.getFromAddress()).isEqualTo(CLIENT);
        assertThat(instance.getFromInterface()).isEmpty();
    }

    @Test
    void aLockHolderRecordsItsCallerEvenAfterItsValueChanges() {
        var held = LocksGrpc.newBlockingStub(toFollower)
                .lock(LockRequest.newBuilder()
                        .setName("l")
                        .setOwner("o")
                        .setTtlMs(60_000)
                        .build());
        var _ = LocksGrpc.newBlockingStub(toLeader)
                .proclaim(ProclaimRequest.newBuilder()
                        .setName("l")
                        .setToken(held.getToken())
                        .setValue(ByteString.copyFromUtf8("v"))
                        .build());

        LockHolder holder = LocksGrpc.newBlockingStub(toLeader)
                .describeLock(DescribeLockRequest.newBuilder().setName("l").build())
                .getHolders(0);

        assertThat(holder.getValue().toStringUtf8()).isEqualTo("v");
        assertThat(holder.getFromAddress()).isEqualTo(CLIENT);
        assertThat(holder.getFromInterface()).isEmpty();
        assertThat(holder.getPrincipal()).isEmpty();
    }

    @Test
    void theLeaderLogsTheCallerOfALeadershipTransfer() {
        Logger log = (Logger) LoggerFactory.getLogger("dev.store.raft.consensus.LocalMember");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        log.addAppender(lines);
        try {
            var _ = ClusterGrpc.newBlockingStub(toFollower)
                    .transferLeadership(TransferLeadershipRequest.newBuilder()
                            .setName(cluster.leader().name())
                            .build());
        } finally {
            log.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsOnlyOnce("transferred leadership: for=anonymous from=" + CLIENT + " interface=store.v1");
    }
}
