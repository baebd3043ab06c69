package dev.store.raft.consensus;

import dev.store.raft.consensus.folder.DataFolder;
import dev.store.raft.consensus.transport.FounderGate;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Watches over Ratis: a division that has closed in a live process is a zombie, which keeps a place in the cluster and
 * does nothing for it; and a member that was removed is to stop, and say why.
 */
final class Supervisor {
    /** How long a member that is in no configuration must hear nothing before it believes that it was removed. */
    private static final long SILENCE_NANOS = 3_000_000_000L;

    private static final long ORDER_NANOS = 1_000_000_000L;

    /** Ratis briefly treats an existing member as one that is being added after it restarts the member's appender. */
    private static final Duration ADDED_BY_NAME = Duration.ofSeconds(8);

    private final ReplicaCore core;
    private long lastIndex = Long.MIN_VALUE;
    private long lastChange = System.nanoTime();
    /** 0 for not yet. */
    private long closedAt;

    private boolean wasMember;
    private boolean told;

    Supervisor(ReplicaCore core) {
        this.core = core;
    }

    /** Looks once; called several times a second by one thread. */
    void look() {
        if (told || core.isClosed()) {
            return;
        }
        String problem = problem();
        if (problem != null) {
            told = true;
            core.fatal(problem, null);
        }
    }

    /**
     * A leader of an older version adds members by their names. One that has no past yet may take its name for its id, but
     * Ratis cannot change the id of a server that runs.
     */
    private @Nullable String unknownId(RaftServer.Division division) {
        if (division.getRaftLog().getNextIndex() > 0
                || !core.options().initialMembers().isEmpty()
                || !core.raft().recipientCheck().addedByNameFor(ADDED_BY_NAME)) {
            return null;
        }
        try {
            DataFolder.knowByName(core.options().dataFolder());
        } catch (IOException e) {
            return "the data folder cannot be written: " + e;
        }
        return "member \"" + core.options().self().name()
                + "\" is being added by a leader of an older version: start it"
                + " again, and add it again if that leader gave up";
    }

    private @Nullable String problem() {
        RaftServer.Division division = core.raft().division();
        boolean removed = removed(division);
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        LifeCycle.State server = core.raft().server().getLifeCycleState();
        if (dead(server)) {
            return "Ratis has stopped (server " + server + ", division " + state + "); the log has the reason";
        }
        if (dead(state)) {
            return closed(removed);
        }
        String unknown = unknownId(division);
        if (unknown != null) {
            return unknown;
        }
        long index = division.getRaftLog().getNextIndex();
        if (index != lastIndex || !removed) {
            lastIndex = index;
            lastChange = System.nanoTime();
        }
        return removed && System.nanoTime() - lastChange > SILENCE_NANOS ? removedMessage() : null;
    }

    /** Why the division has closed. The others' order to shut down is told a moment after it was carried out. */
    private @Nullable String closed(boolean removed) {
        FounderGate gate = core.raft().recipientCheck().founderGate();
        if (gate.isClosed() && core.machine().isDismissed()) {
            // The leader knows this node's predecessor under another id. EmptyStart restarts the node as a replacement.
            gate.noteClusterExists();
            return null;
        }
        if (removed || core.machine().isDismissed()) {
            return removedMessage();
        }
        if (closedAt == 0) {
            closedAt = System.nanoTime();
        }
        return System.nanoTime() - closedAt > ORDER_NANOS
                ? "Ratis has closed the log of member \""
                        + core.options().self().name() + "\"; the lines before say why. Start it again"
                : null;
    }

    private String removedMessage() {
        return "member \"" + core.options().self().name()
                + "\" was removed from the cluster. To add it again, empty its" + " data folder "
                + core.options().dataFolder() + ", start it to join, and add it as a learner";
    }

    private static boolean dead(LifeCycle.State state) {
        return state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
    }

    /**
     * Whether there is a configuration without this member, which was in one before. A joiner receives the log, and with it
     * configurations without itself, before it is in one; where the leader gave up waiting for it, it must stay, so that it
     * can be added after all.
     */
    private boolean removed(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        Collection<RaftPeer> voters = configuration.getAllPeers(RaftPeerRole.FOLLOWER);
        Collection<RaftPeer> learners = configuration.getAllPeers(RaftPeerRole.LISTENER);
        boolean in = has(voters) || has(learners);
        // A joiner starts in a configuration of its own, as a learner without voters.
        wasMember |= in && !voters.isEmpty();
        return wasMember && !voters.isEmpty() && !in;
    }

    private boolean has(Collection<RaftPeer> peers) {
        return peers.stream().anyMatch(peer -> peer.getId().equals(core.raft().self()));
    }
}
