package dev.store.raft.consensus;

import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.proposal.PendingBatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftClientRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the events of the state machine and the changes of leadership to the components that they concern. */
final class ReplicaEvents implements StoreStateMachine.Events, Leadership.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaEvents.class);

    private final ReplicaCore core;
    private final AtomicBoolean failed = new AtomicBoolean();

    ReplicaEvents(ReplicaCore core) {
        this.core = core;
    }

    @Override
    public void leaderReady() {
        core.leadership.gain(core.raft.division().getInfo().getCurrentTerm());
        core.commitNotifier.settled();
        if (!core.restored.hasBegun() || !core.gate.isOpen()) {
            core.appendNoOp();
        }
    }

    @Override
    public void logUnreadable() {
        core.damage.scrubNow();
    }

    @Override
    public void notLeader() {
        core.leadership.lose();
    }

    @Override
    public void stateReplaced(long revision, long compactRevision) {
        if (revision > 0) {
            core.watches.listener().onSnapshotInstalled(revision, compactRevision);
        }
    }

    @Override
    public void fatal(String reason, @Nullable Throwable cause) {
        if (!core.closed.get() && failed.compareAndSet(false, true)) {
            LOG.error("member {} is shutting down: {}", core.options.self().name(), reason, cause);
            core.dependencies.fatal().fatal(reason, cause);
        }
    }

    @Override
    public @Nullable PendingBatch pending(RaftClientRequest request) {
        return core.raft.pending(request);
    }

    @Override
    public void gained(long term) {
        core.holder.with(keyspace -> {
            core.dependencies.leases().lead(term, keyspace.leaseTimeMs(), keyspace.leases());
            return true;
        });
        LOG.info("member {} became the leader in term {}", core.options.self().name(), term);
    }

    @Override
    public void lost() {
        core.dependencies.leases().follow();
        core.readIndex.fail();
        LOG.info("member {} is no longer the leader", core.options.self().name());
    }
}
