package dev.store.raft.consensus.health;

import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.health.ClusterHealth.Reason;
import dev.store.raft.consensus.health.ClusterHealth.Verdict;
import dev.store.raft.v1.HealthReport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leadership away from a leader that sends heartbeats but is unfit to lead.
 *
 * <p>The leader acts first, because a transfer (Raft dissertation, section 3.10) lets the successor catch up, and so
 * rarely fails. But the leader may not hear the reports, and Ratis refuses a transfer during a membership change or
 * before the leader's first commit. So the successor starts an election a little later. Elections are always safe.
 *
 * <p>One thread runs the checks.
 */
final class Failover {

    private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

    /** How many checks the successor waits for the leader's transfer. */
    private static final int SUCCESSOR_DELAY_CHECKS = 3;

    /** The checks between two attempts in one term. A pending transfer blocks writes. */
    private static final int RETRY_CHECKS = 30;

    /** For this many checks, a member that was a slow leader does not succeed another slow leader. */
    static final int RESIGNED_CHECKS = 600;

    private final Consumer<String> transfer;
    private final LongConsumer campaign;

    private long term;

    /** The consecutive checks that found the leader of {@link #term} unfit. */
    private long unfitChecks;

    private long checks;
    private long retryAtCheck;
    private long resignedUntilCheck;
    private volatile boolean resigned;

    /**
     * @param transfer starts a transfer of leadership to a named member
     * @param campaign starts an election, unless the given term has ended
     */
    Failover(Consumer<String> transfer, LongConsumer campaign) {
        this.transfer = transfer;
        this.campaign = campaign;
    }

    void check(ClusterHealth cluster) {
        HealthReport own = cluster.own();
        checks++;
        if (own.getTerm() != term) {
            term = own.getTerm();
            unfitChecks = 0;
            retryAtCheck = 0;
        }
        Verdict verdict = cluster.judgeLeader().orElse(null);
        unfitChecks = verdict == null ? 0 : unfitChecks + 1;
        if (verdict != null && checks >= retryAtCheck) {
            act(own, verdict);
        }
        resigned = checks < resignedUntilCheck;
    }

    private void act(HealthReport own, Verdict verdict) {
        Reason reason = verdict.reason();
        String successor = RaftIds.name(verdict.successor());
        String leader = RaftIds.name(own.getLeader());
        if (own.getMember().equals(own.getLeader()) && unfitChecks >= reason.checks) {
            LOG.warn("giving up leadership: member={} successor={} reason=\"{}\"", leader, successor, reason.text);
            retryAtCheck = checks + RETRY_CHECKS;
            if (reason == Reason.SLOW) {
                resignedUntilCheck = checks + RESIGNED_CHECKS;
            }
            transfer.accept(successor);
        } else if (own.getMember().equals(verdict.successor())
                // A slow leader still commits, so its log would be ahead of the candidate's.
                && reason != Reason.SLOW
                && unfitChecks >= reason.checks + SUCCESSOR_DELAY_CHECKS) {
            LOG.warn("replacing the leader: member={} leader={} reason=\"{}\"", successor, leader, reason.text);
            retryAtCheck = checks + SUCCESSOR_DELAY_CHECKS;
            campaign.accept(term);
        }
    }

    /** Whether this member has recently given up leadership because it was slow. Any thread may call this. */
    boolean hasResigned() {
        return resigned;
    }
}
