package dev.store.raft.consensus.membership;

import dev.store.api.v1.StatusResponse;
import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.founding.EmptyStart;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic membership tasks: it tracks changed addresses, replaces members that lost their disk, and diagnoses
 * a lost quorum.
 */
public final class MembershipUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipUpkeep.class);
    private static final long EVERY_MS = 500;
    private static final long UNDECIDED_EVERY_MS = 100;

    private final RaftPort raft;
    private final EmptyStart emptyStart;
    private final Relocation relocation;
    private final MemberReplacer replacer;
    private final QuorumLossDiagnosis missing;
    private final Membership membership;
    private final Leadership leadership;
    /** Runs tasks that may block on responses from members. */
    private final ScheduledExecutorService executor;

    public MembershipUpkeep(
            ReplicaOptions options,
            RaftPort raft,
            Membership membership,
            Leadership leadership,
            EmptyStart emptyStart) {
        this.raft = raft;
        this.emptyStart = emptyStart;
        this.relocation = new Relocation(options, raft, raft.endpoints());
        this.replacer = new MemberReplacer(raft, membership);
        this.missing = new QuorumLossDiagnosis(raft, new VoterStatus(raft::division, raft.endpoints()), options);
        this.membership = membership;
        this.leadership = leadership;
        this.executor = Executors.newSingleThreadScheduledExecutor(
                new NamedThreads("members-" + options.self().name()));
    }

    /**
     * Checks that this member is not already running elsewhere.
     *
     * @throws ReplicaException if it is; this node must then not contact the other members
     */
    public void beforeStart() {
        relocation.requireNoDuplicate();
        emptyStart.guard(raft.admission().founderGuard());
    }

    /** Starts the periodic tasks, after Ratis has started and read the configuration. */
    public void start() {
        relocation.started();
        var _ = executor.scheduleWithFixedDelay(this::check, EVERY_MS, EVERY_MS, TimeUnit.MILLISECONDS);
        decideSoon();
    }

    private void decideSoon() {
        if (emptyStart.isUndecided() && !executor.isShutdown()) {
            var _ = executor.schedule(this::decide, UNDECIDED_EVERY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void decide() {
        try {
            emptyStart.poll(
                    raft.admission().founderGuard(),
                    () -> raft.division().getInfo().isAlive()
                            && raft.division().getRaftLog().getNextIndex() > 0);
        } catch (RuntimeException e) {
            LOG.warn("cannot decide whether this node replaces a member", e);
        }
        decideSoon();
    }

    /** Adds to a status why there is no leader, and which members are being replaced. */
    public StatusResponse explain(StatusResponse status) {
        StatusResponse.Builder explained = missing.explain(status).toBuilder();
        explained.addAllProblems(raft.admission().problems()).addAllProblems(emptyStart.problems());
        for (String name : replacer.names()) {
            explained.addMembersBeingReplaced(name);
            explained.addProblems("member \"" + name + "\" is being replaced and does not vote until it has caught up");
        }
        return explained.build();
    }

    public void close() {
        executor.shutdownNow();
    }

    private void check() {
        try {
            relocation.check();
            OwnMembership.restoreLearnerRole(raft.division());
            if (raft.division().getInfo().getLeaderId() == null) {
                raft.members().stream()
                        .map(RaftPeer::getId)
                        .filter(id -> !id.equals(raft.self()))
                        .forEach(raft.routes()::redial);
            }
            missing.check();
            if (leadership.leading()) {
                membership.updateAddresses();
                replacer.check();
            } else {
                replacer.clear();
            }
        } catch (RuntimeException | Error e) {
            // Catch errors too, because the executor would stop repeating the task.
            LOG.warn("the periodic membership check failed", e);
        }
    }
}
