package dev.store.server.zookeeper;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.MemberRole;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.access.RequiredPermission;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * Responds to the four-letter words that probes and clients send in place of a handshake. If access control is enforced, a caller
 * that may not read the cluster's status learns only the version and the member's role.
 */
final class FourLetterWords extends SimpleChannelInboundHandler<String> {
    /** The version whose protocol the adapter implements. Clients enable features by it. */
    private static final String VERSION = "3.10.0-store";

    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";
    private static final String DENIED =
            " is not executed because it needs a client certificate whose user may read the cluster.\n";
    private static final RequiredPermission READ_STATUS =
            RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ);

    private final Shared shared;
    private final ClientIdentity client;
    private final IntSupplier connections;

    FourLetterWords(Shared shared, ClientIdentity client, IntSupplier connections) {
        this.shared = shared;
        this.client = client;
        this.connections = connections;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, String word) {
        var _ = client.authenticateCertificate()
                .whenCompleteAsync(
                        (done, failure) -> context.writeAndFlush(
                                        Unpooled.copiedBuffer(respond(word, context.channel()), StandardCharsets.UTF_8))
                                .addListener(ChannelFutureListener.CLOSE),
                        context.executor());
    }

    private String respond(String word, Channel channel) {
        ReplicaInfo info = shared.context().replica().info();
        boolean serving = info.ready() && info.leader() != null;
        boolean trusted =
                shared.context().authorizer().permissions(client.caller()).allows(READ_STATUS);
        String mode = info.role() == MemberRole.MEMBER_ROLE_LEADER
                ? info.members().size() == 1 ? "standalone" : "leader"
                : info.role() == MemberRole.MEMBER_ROLE_LEARNER ? "observer" : "follower";
        String refused = word.replaceAll("[^a-z]", "?") + " is not executed because it is not in the whitelist.\n";
        return switch (word) {
            case "ruok" -> "imok";
            case "isro" -> serving ? "rw" : "null";
            case "envi" -> "Environment:\nzookeeper.version=" + VERSION + "\n";
            case "srvr", "stat" -> serving ? server(word.equals("stat"), mode, trusted) : NOT_SERVING;
            case "mntr" -> !trusted ? word + DENIED : serving ? monitor(mode, info) : NOT_SERVING;
            case "conf" -> !trusted ? word + DENIED : serving ? configuration(channel) : NOT_SERVING;
            default -> refused;
        };
    }

    private String server(boolean withClients, String mode, boolean trusted) {
        StringBuilder text = new StringBuilder("Zookeeper version: " + VERSION + "\n");
        text.append(withClients ? "Clients:\n\n" : "");
        if (trusted) {
            text.append("Received: ").append(shared.metrics().requests()).append('\n');
            text.append("Connections: ").append(connections.getAsInt()).append('\n');
            text.append("Zxid: 0x")
                    .append(Long.toHexString(shared.tree().zxid()))
                    .append('\n');
        }
        text.append("Mode: ").append(mode).append('\n');
        if (trusted) {
            text.append("Node count: ").append(shared.tree().counts().nodes()).append('\n');
        }
        return text.toString();
    }

    private String monitor(String mode, ReplicaInfo info) {
        ZnodeTree.Counts counts = shared.tree().counts();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("version", VERSION);
        values.put("server_state", mode);
        values.put("packets_received", shared.metrics().requests());
        values.put("num_alive_connections", connections.getAsInt());
        values.put("znode_count", counts.nodes());
        values.put("watch_count", counts.watches());
        values.put("global_sessions", counts.sessions());
        if (mode.equals("leader")) {
            values.put("followers", info.members().size() - 1);
        }
        StringBuilder text = new StringBuilder();
        values.forEach((name, value) -> text.append("zk_" + name + "\t" + value + "\n"));
        return text.toString();
    }

    private String configuration(Channel channel) {
        ZooKeeperSettings settings = shared.context().settings().get(ZooKeeperSettings.class);
        return "clientPort=" + ((InetSocketAddress) channel.localAddress()).getPort()
                + "\nminSessionTimeout=" + settings.minSessionTimeout().toMillis()
                + "\nmaxSessionTimeout=" + settings.maxSessionTimeout().toMillis() + "\n";
    }
}
