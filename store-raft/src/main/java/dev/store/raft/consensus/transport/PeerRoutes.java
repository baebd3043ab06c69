package dev.store.raft.consensus.transport;

import dev.store.raft.NamedThreads;
import dev.store.raft.consensus.folder.RaftIds;
import dev.store.raft.consensus.internals.RatisInternals;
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
 * Has Ratis dial members where they are. Ratis 3.3.0 keeps the first address that it was told of a member for as long as the
 * process lives ({@code PeerProxyMap.addRaftPeers}), whatever the configuration says later, and has no call that changes it:
 * so the entry is taken out of its map, as {@code resetProxy} does it, and made anew.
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

    /** Has a member dialed at its address from now on. */
    public void point(RaftPeer member) {
        Object entry = entries.get(member.getId());
        if (entry != null && dialed(entry).getAddress().equals(member.getAddress())) {
            return;
        }
        Object replaced = replace(member);
        if (replaced != null) {
            LOG.info("member {} is reached at {}", RaftIds.name(member.getId()), member.getAddress());
            close(replaced, member.getId());
        }
    }

    private @Nullable Object replace(RaftPeer member) {
        // Whoever looks for the entry meanwhile waits for this lock (PeerProxyMap.getProxy).
        synchronized (lock) {
            Object replaced = entries.remove(member.getId());
            proxies.addRaftPeers(List.of(member));
            return replaced;
        }
    }

    /** Has all members dialed again, each on a new connection. Returns at once. */
    public void renew() {
        for (Object entry : List.copyOf(entries.values())) {
            renew(dialed(entry));
        }
    }

    /** Replaces the connections to a member that is silent, which also resolves its name again. Returns at once. */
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
     * Has a member dialed at once that did not answer, for as long as votes are asked for. gRPC waits longer after each attempt
     * that failed, up to two minutes, and only the leader's appenders cut that short (GrpcLogAppender.resetClient): after a long
     * time without a majority, who came back was not asked for its vote.
     */
    public void redial(RaftPeerId member) {
        try {
            RatisInternals.call(proxies.getProxy(member), "resetConnectBackoff");
        } catch (IOException e) {
            LOG.debug("member {} cannot be dialed: {}", member, e.toString());
        }
    }

    private static void close(Object entry, RaftPeerId member) {
        Optional<?> proxy = (Optional<?>) RatisInternals.call(entry, "setNullProxyAndClose");
        if (proxy.isPresent() && proxy.get() instanceof Closeable connection) {
            try {
                connection.close();
            } catch (IOException e) {
                LOG.warn("the old connection to member {} could not be closed: {}", member, e.toString());
            }
        }
    }

    private static RaftPeer dialed(Object entry) {
        return (RaftPeer) RatisInternals.call(entry, "getPeer");
    }
}
