package dev.store.raft.lease;

import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.Command;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Tracks lease deadlines on the leader, and decides which lease commands must be proposed.
 *
 * <p>Only the leader tracks time. Deadlines are in memory, and keepalives extend them without log entries. Three
 * commands go through the log. {@code RenewLeases} precedes the acknowledgement of the first keepalive after a grant or
 * a checkpoint. {@code CheckpointLeases} records the deadlines of leases whose owners have stopped renewing.
 * {@code ExpireLeases} removes leases whose deadlines have passed.
 *
 * <p>All times are monotonic; the wall clock is never used. Thread-safe, and no method blocks.
 */
public interface LeaseKeeper extends LeaseObserver {

    /**
     * Starts tracking, because this member has become the leader and has applied all entries of earlier terms.
     *
     * @param term the new term
     * @param leaseTimeMs the lease clock of the replicated state
     * @param leases all leases
     */
    void lead(long term, long leaseTimeMs, Collection<LeaseState> leases);

    /** Discards all deadlines, because this member is no longer the leader. */
    void follow();

    /**
     * The current lease clock, for stamping proposals. On a leader it is never behind the replicated value at the start
     * of its term. On a follower it does not advance.
     */
    long leaseTimeMs();

    /**
     * The first step of a keepalive, when the request arrives. It records the time, and returns what must happen before
     * the acknowledgement.
     *
     * @param member the name of the member that received the keepalive; empty if it is not known
     * @throws dev.store.api.error.StoreException with {@code NO_LEADER} if this member is not the leader
     */
    Renewal begin(String member, String namespace, List<Long> leaseIds);

    /**
     * The last step of a keepalive: sets each deadline to the time of {@code begin} plus the TTL. Call it after this
     * member has confirmed that it led after the client sent the keepalive, and after the renewal's command, if any, was
     * applied.
     *
     * @return the granted TTL of each lease in order; 0 for a lease that does not exist
     * @throws dev.store.api.error.StoreException with {@code NO_LEADER} if this member has not been the leader
     *     continuously since {@link #begin}; with {@code OUTCOME_UNKNOWN} if the keepalive took so long that one of the
     *     leases may be expiring (nothing is acknowledged then, and the client must retry)
     */
    List<Long> complete(Renewal renewal);

    /**
     * Abandons a keepalive whose leadership confirmation or command failed. Without this call, expiry of its leases is
     * held back for five seconds.
     */
    void abandon(Renewal renewal);

    /**
     * The remaining TTL of a lease in ms, at least 0; -1 if there is no such lease or this member is not the leader.
     */
    long remainingMs(long leaseId);

    /**
     * Returns the commands that are due now, without repeating pending ones. A leader calls this every 50 ms while a
     * lease is nearly due.
     */
    List<Command> due();

    /**
     * Reports which members do not serve keepalives in time. A leader calls this several times a second; when the calls
     * cease, it counts as stalled.
     *
     * @param trouble the load of each member that does not keep up, by name
     * @return the pause that is in effect
     */
    ExpiryPause observe(Map<String, ClientLoad> trouble);

    /** Reports that a member is gone, so that its clients must find another one. */
    void memberLost(String member);

    /** How far the oldest lease is past its TTL; zero if none is, and on a follower. It looks at every lease. */
    Duration overdue();

    /** Whether {@link #due} may have a command within this time, for the leases that exist now. False on a follower. */
    boolean isDueWithin(Duration time);

    /** Reports that a command from {@link #due} failed or has an unknown outcome, so that its leases are due again. */
    void failed(Command command);

    /**
     * A keepalive in flight.
     *
     * @param member the member that received it
     * @param namespace the namespace of the leases
     * @param leaseIds the leases, in the order of the request
     * @param atNanos the monotonic time at which it arrived
     * @param term the term in which it arrived
     * @param toRenew the leases for which a {@code RenewLeases} command must be applied first; empty for most
     *     keepalives
     */
    record Renewal(String member, String namespace, List<Long> leaseIds, long atNanos, long term, List<Long> toRenew) {
        public Renewal {
            leaseIds = List.copyOf(leaseIds);
            toRenew = List.copyOf(toRenew);
        }
    }
}
