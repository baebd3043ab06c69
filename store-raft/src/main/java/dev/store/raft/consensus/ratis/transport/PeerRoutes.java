package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.NamedThreads;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.RatisInternals;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Ratis' connections pointed at the members' current addresses. Ratis 3.3.1 keeps the first address that it
 * learned for a member for the life of the process ({@code PeerProxyMap.addRaftPeers}), regardless of later
 * configurations, and has no API to change it. So this class removes the entry from Ratis' map, as {@code resetProxy}
 * does, and recreates it.
 */
public final class PeerRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRoutes.class);

    private static final ThreadFactory CLOSING = new NamedThreads("peer-close");

    private final PeerProxyMap<?> proxies;
    private final Map<?, ?> entries;
    private final Object lock;

    public PeerRoutes(RaftServerRpc rpc) {
        this.proxies = ((RaftServerRpcWithProxy<?, ?>) rpc).getProxies();
        this.entries = (Map<?, ?>) RatisInternals.read(proxies, PeerProxyMap.class, "peers");
        this.lock = RatisInternals.read(proxies, PeerProxyMap.class, "resetLock");
    }

    /** Makes Ratis connect to a member at the given address from now on. */
    public void point(RaftPeer member) {
        Object entry = entries.get(member.getId());
        if (entry != null && dialed(entry).getAddress().equals(member.getAddress())) {
            return;
        }
        Object replaced = replace(member);
        if (replaced != null) {
            LOG.info("member {} is now at {}", RaftIds.name(member.getId()), member.getAddress());
            close(replaced, member.getId());
        }
    }

    private @Nullable Object replace(RaftPeer member) {
        // A concurrent lookup of the entry waits for this lock (PeerProxyMap.getProxy).
        synchronized (lock) {
            Object replaced = entries.remove(member.getId());
            proxies.addRaftPeers(List.of(member));
            return replaced;
        }
    }

    /** Replaces the connections to all members. Returns at once. */
    public void renew() {
        for (Object entry : List.copyOf(entries.values())) {
            renew(dialed(entry));
        }
    }

    /** Replaces the connections to an unresponsive member, which also resolves its name again. Returns at once. */
    public void reconnect(RaftPeerId member) {
        Object entry = entries.get(member);
        if (entry != null) {
            RaftPeer peer = dialed(entry);
            LOG.debug("member {} does not respond at {}; reconnecting", RaftIds.name(member), peer.getAddress());
            renew(peer);
        }
    }

    private void renew(RaftPeer member) {
        Object replaced = replace(member);
        if (replaced != null) {
            // Closing waits some seconds for calls in flight.
            CLOSING.newThread(() -> close(replaced, member.getId())).start();
        }
    }

    /**
     * Resets the reconnect backoff for a member; used while there is no leader. gRPC waits longer after each failed
     * attempt, up to two minutes, and only the leader's appenders reset that (GrpcLogAppender.resetClient). After a
     * long loss of quorum, a member that came back was therefore not asked for its vote.
     */
    public void redial(RaftPeerId member) {
        try {
            RatisInternals.call(proxies.getProxy(member), "resetConnectBackoff");
        } catch (IOException e) {
            LOG.debug("cannot reconnect to member {}: {}", member, e.toString());
        }
    }

    private static void close(Object entry, RaftPeerId member) {
        Optional<?> proxy = (Optional<?>) RatisInternals.call(entry, "setNullProxyAndClose");
        if (proxy.isPresent() && proxy.get() instanceof Closeable connection) {
            try {
                connection.close();
            } catch (IOException e) {
                LOG.warn("cannot close the old connection to member {}: {}", member, e.toString());
            }
        }
    }

    private static RaftPeer dialed(Object entry) {
        return (RaftPeer) RatisInternals.call(entry, "getPeer");
    }
}
