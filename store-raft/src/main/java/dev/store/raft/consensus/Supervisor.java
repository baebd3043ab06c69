package dev.store.raft.consensus;

import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.founding.FounderGuard;
import dev.store.raft.consensus.ratis.log.LogDamage;
import dev.store.raft.storage.DamageException;
import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Shuts this member down and reports the reason when Ratis has stopped or the member was removed from the cluster.
 * Ratis can close the part of its server that runs the Raft group (in its terms, the "division") without exiting the
 * process. The member would then keep its place in the cluster without doing any work.
 */
final class Supervisor {
    /**
     * How long a member that is not in the configuration must receive no entries before it concludes that it was
     * removed.
     */
    private static final long SILENCE_NANOS = 3_000_000_000L;

    private static final long ORDER_NANOS = 1_000_000_000L;

    private final ReplicaCore core;
    private long lastIndex = Long.MIN_VALUE;
    private long lastChange = System.nanoTime();
    /** When the division was first seen closed; 0 if it is open. */
    private long closedAt;

    private boolean wasMember;
    private boolean reported;

    Supervisor(ReplicaCore core) {
        this.core = core;
    }

    /** Runs the checks once. One thread calls this several times a second. */
    void check() {
        if (reported || core.closed.get()) {
            return;
        }
        String problem = problem();
        if (problem != null) {
            reported = true;
            core.events.fatal(problem, logDamage());
        }
    }

    /** Ratis closes the division when it cannot read an entry to apply it, and does not tell the state machine why. */
    private @Nullable DamageException logDamage() {
        String damage = core.raft.division().getInfo().getLifeCycleState() == LifeCycle.State.CLOSED
                        && !core.machine.isDismissed()
                ? LogDamage.find(DataDirectory.logDirectory(core.options))
                : null;
        return damage == null ? null : new DamageException(damage);
    }

    private @Nullable String problem() {
        RaftServer.Division division = core.raft.division();
        boolean removed = removed(division);
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        LifeCycle.State server = core.raft.server().getLifeCycleState();
        if (dead(server)) {
            return "Ratis has stopped (server " + server + ", division " + state + "); the log has the reason";
        }
        if (dead(state)) {
            return closed(removed);
        }

        long index = division.getRaftLog().getNextIndex();
        if (index != lastIndex || !removed) {
            lastIndex = index;
            lastChange = System.nanoTime();
        }
        return removed && System.nanoTime() - lastChange > SILENCE_NANOS ? removedMessage() : null;
    }

    /**
     * Explains why the division has closed; null if that is not known yet. Ratis reports an order to shut down only a
     * moment after carrying it out.
     */
    private @Nullable String closed(boolean removed) {
        FounderGuard guard = core.raft.admission().founderGuard();
        if (guard.isClosed() && core.machine.isDismissed()) {
            // The leader knows this node's predecessor under another id. EmptyStart restarts the node as a replacement.
            guard.noteClusterExists();
            return null;
        }
        if (removed || core.machine.isDismissed()) {
            return removedMessage();
        }
        if (closedAt == 0) {
            closedAt = System.nanoTime();
        }
        return System.nanoTime() - closedAt > ORDER_NANOS
                ? "Ratis has closed the log of member \""
                        + core.options.self().name()
                        + "\"; see the preceding log lines for the reason. Start it again"
                : null;
    }

    private String removedMessage() {
        return "member \"" + core.options.self().name()
                + "\" was removed from the cluster. To add it again, move its data directory "
                + core.options.dataDirectory() + " aside, start it to join, and add it as a learner";
    }

    private static boolean dead(LifeCycle.State state) {
        return state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
    }

    /**
     * Whether this member was in a configuration before and is not in the current one. A joining node receives the log,
     * including configurations without itself, before it is added. If the leader gave up waiting for that node, the
     * node must keep running so that it can be added later.
     */
    private boolean removed(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        Collection<RaftPeer> voters = configuration.getAllPeers(RaftPeerRole.FOLLOWER);
        Collection<RaftPeer> learners = configuration.getAllPeers(RaftPeerRole.LISTENER);
        boolean in = has(voters) || has(learners);
        // A joining node starts in a private configuration in which it is a learner and there are no voters.
        wasMember |= in && !voters.isEmpty();
        return wasMember && !voters.isEmpty() && !in;
    }

    private boolean has(Collection<RaftPeer> peers) {
        return peers.stream().anyMatch(peer -> peer.getId().equals(core.raft.self()));
    }
}
