package dev.store.raft.consensus.leadership;

import dev.store.raft.FollowerStatus;
import dev.store.raft.consensus.datadir.RaftIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the leader's process has exited, and starts an election before the election timeout expires.
 *
 * <p>An election timeout must be long enough for a leader that pauses or loses packets. In addition, Ratis 3.3.1 waits
 * for a second timeout if it heard from the leader during the first (FollowerState.runImpl). But when a process has
 * exited, its machine reports that by refusing connections to the leader's port. Three conditions must hold: a
 * heartbeat is overdue, that port refuses connections, and a majority has also lost contact with the leader. The member
 * of that majority with the most up-to-date log then starts an election at once.
 *
 * <p>An election is always safe, but a needless one is disruptive. So the majority is asked first, as in Pre-Vote (Raft
 * dissertation, section 9.6). This is also tried only once per leader: if the election fails, the ordinary timeouts
 * apply.
 */
public final class LeaderFailureDetector {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);

    /**
     * The timeout for another member's follower status. A member that responds later counts as still in contact with
     * the leader.
     */
    private static final long RESPONSE_MS = 150;

    private final Observer observer;
    private final Predicate<String> refuses;
    private final long overdueMs;
    private long abandonedTerm;
    private final AtomicInteger campaigns = new AtomicInteger();

    /** The detector's access to this member and to the cluster. */
    public interface Observer {
        /** This member's follower status. */
        FollowerStatus own();

        /** The voters. */
        Quorum quorum();

        /** Another member's follower status, sampled after the call. Never throws. */
        CompletableFuture<FollowerStatus> following(String member);

        /**
         * Starts an election, unless the leader or the term has changed.
         *
         * @return whether an election was started
         */
        boolean campaign(FollowerStatus own);
    }

    /**
     * @param refuses tests whether a member's address refuses connections; may block briefly
     * @param electionMin the minimum election timeout; the heartbeat interval is half of it
     */
    public LeaderFailureDetector(Observer observer, Predicate<String> refuses, Duration electionMin) {
        this.observer = observer;
        this.refuses = refuses;
        this.overdueMs = electionMin.toMillis() * 3 / 5;
    }

    /**
     * Checks the leader once. Called by one thread, which may be blocked for a moment.
     *
     * @return the milliseconds until a heartbeat can be overdue at the earliest; 0 if one is
     */
    public long check() {
        FollowerStatus own = observer.own();
        if (!overdue(own)) {
            return own.leader().isEmpty() ? overdueMs : overdueMs - own.sinceHeartbeatMs();
        }
        if (own.term() != abandonedTerm) {
            campaignIfGone(own);
        }
        return 0;
    }

    private void campaignIfGone(FollowerStatus own) {
        Quorum quorum = observer.quorum();
        if (!quorum.all().contains(own.member()) || !refuses.test(own.leader())) {
            return;
        }
        List<FollowerStatus> missing = missing(own, quorum);
        Set<String> names = new HashSet<>();
        missing.forEach(member -> names.add(member.member()));
        if (!quorum.reachedBy(names) || !best(missing).equals(own.member())) {
            return;
        }
        FollowerStatus now = observer.own();
        if (!overdue(now) || !now.sameLeaderAs(own)) {
            return;
        }
        abandonedTerm = own.term();
        LOG.info(
                "leader is down: member={} leader={} term={} silent={}ms (its port refuses connections);"
                        + " starting an election",
                RaftIds.name(own.member()),
                RaftIds.name(own.leader()),
                own.term(),
                now.sinceHeartbeatMs());
        if (observer.campaign(now)) {
            campaigns.incrementAndGet();
        }
    }

    /** The number of elections that this detector has started. */
    public int campaigns() {
        return campaigns.get();
    }

    private boolean overdue(FollowerStatus member) {
        return !member.leader().isEmpty() && member.sinceHeartbeatMs() >= overdueMs;
    }

    /** Returns this member and the other voters that have lost contact with the same leader. */
    private List<FollowerStatus> missing(FollowerStatus own, Quorum quorum) {
        List<CompletableFuture<FollowerStatus>> responses = new ArrayList<>();
        for (String voter : quorum.all()) {
            if (!voter.equals(own.member()) && !voter.equals(own.leader())) {
                // The timeout applies to a copy, so that it does not complete the future that belongs to the RPC
                // client.
                responses.add(observer.following(voter)
                        .copy()
                        .completeOnTimeout(own, RESPONSE_MS, TimeUnit.MILLISECONDS)
                        .exceptionally(failure -> own));
            }
        }
        List<FollowerStatus> missing = new ArrayList<>(List.of(own));
        for (CompletableFuture<FollowerStatus> response : responses) {
            FollowerStatus other = response.join();
            if (!other.member().equals(own.member()) && overdue(other) && other.sameLeaderAs(own)) {
                missing.add(other);
            }
        }
        return missing;
    }

    /**
     * Picks the member with the most up-to-date log. All members pick the same one, because no log grows without a
     * leader.
     */
    private static String best(List<FollowerStatus> members) {
        return members.stream()
                .max(Comparator.comparingLong(FollowerStatus::lastTerm)
                        .thenComparingLong(FollowerStatus::lastIndex)
                        .thenComparing(FollowerStatus::member))
                .orElseThrow()
                .member();
    }
}
