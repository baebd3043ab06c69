package dev.store.raft.sim;

import dev.store.raft.v1.LogBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulated consensus: one log of committed entries, and a leader that can change at any moment. A deposed leader
 * learns of that late, or never if it crashes first. Proposals are lost, committed after their proposer has timed out,
 * duplicated, or appended in a later term.
 */
final class SimCluster {
    final SimTime time;
    final SimOracle oracle = new SimOracle();
    final LeaseInvariants leases;
    final SimBug bug;
    final List<SimMember> members = new ArrayList<>();
    final List<Entry> log = new ArrayList<>();
    boolean calm;
    int elections;
    int lateEntries;
    int repeatedEntries;
    private long term;
    private int leader = -1;

    SimCluster(SimTime time, SimBug bug, int size) {
        this.time = time;
        this.bug = bug;
        this.leases = new LeaseInvariants(time);
        for (int id = 0; id < size; id++) {
            members.add(new SimMember(this, id));
        }
    }

    /** Whether a member really is the leader now, in the term in which it believes it is. */
    boolean leads(SimMember member, long inTerm) {
        return leader == member.id && term == inTerm;
    }

    /** Elects a running member as the leader of a new term. */
    void elect() {
        List<SimMember> running = members.stream().filter(SimMember::isUp).toList();
        if (running.isEmpty()) {
            return;
        }
        SimMember old = leader < 0 ? null : members.get(leader);
        SimMember chosen = running.get(time.below(running.size()));
        term++;
        elections++;
        leader = chosen.id;
        if (old != null && old != chosen) {
            old.deposed(calm ? 10 : 4_000);
        }
        chosen.elected(term, log.size() - 1);
    }

    void electIfLeaderIsDown() {
        if (leader < 0 || !members.get(leader).isUp()) {
            elect();
        }
    }

    /** Proposes a batch for a member that believes it is the leader of a term. */
    void propose(SimMember proposer, long inTerm, LogBatch batch, Proposal proposal) {
        int copies = !calm && time.chance(0.05) ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            time.after(1, calm ? 5 : 80, () -> arrive(proposer, inTerm, batch, proposal));
        }
        time.after(800, 1_500, proposal::giveUp);
    }

    private void arrive(SimMember proposer, long inTerm, LogBatch batch, Proposal proposal) {
        if (!calm && time.chance(0.05)) {
            return;
        }
        if (leads(proposer, inTerm) && (calm || !time.chance(0.05))) {
            append(batch, proposal);
        } else if (!calm && time.chance(0.3)) {
            lateEntries++;
            time.after(50, 8_000, () -> append(batch, proposal));
        }
    }

    private void append(LogBatch batch, Proposal proposal) {
        if (proposal.appended) {
            repeatedEntries++;
        }
        proposal.appended = true;
        log.add(new Entry(term, batch, proposal));
        members.forEach(SimMember::wakeApplier);
    }

    /** A log entry. */
    record Entry(long term, LogBatch batch, Proposal proposal) {}

    /** The commands that wait for the outcome of a batch. */
    static final class Proposal {
        private final List<PendingCommand> pending;
        private final int proposer;
        private final int incarnation;
        private boolean appended;
        private boolean over;

        Proposal(List<PendingCommand> pending, int proposer, int incarnation) {
            this.pending = List.copyOf(pending);
            this.proposer = proposer;
            this.incarnation = incarnation;
        }

        boolean isOf(int member, int memberIncarnation) {
            return proposer == member && incarnation == memberIncarnation;
        }

        List<PendingCommand> takePending() {
            if (over) {
                return List.of();
            }
            over = true;
            return pending;
        }

        void giveUp() {
            takePending().forEach(PendingCommand::fail);
        }
    }
}
