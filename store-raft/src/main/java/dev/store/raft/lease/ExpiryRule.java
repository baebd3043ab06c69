package dev.store.raft.lease;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.store.raft.v1.ClientLoad;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a lease expires (ADR 0038). A deadline depends only on the lease's own renewals and on Store's trouble.
 *
 * <ol>
 *   <li>A lease is due one TTL after its last renewal or the leader's election.
 *   <li>Trouble counts for a lease only if its owner is <em>displaced</em>, that is, may have to connect to any member. An owner is
 *       displaced if its member has delayed keepalives since that renewal, is lost, or is not known.
 *   <li>Such a lease is extended by the time in which any member had trouble. The loss of its member also restarts its TTL, once.
 *   <li>The extension has a limit. Unless the lease belongs to an instance, it is also at most one TTL, because another client may
 *       be waiting to take over.
 * </ol>
 *
 * <p>An extension is never negative, so it cannot make a lease expire early. Guarded by the keeper. Times are in ns since the rule
 * was created.
 */
final class ExpiryRule {
    /** A new leader needs this long to learn of the members' trouble, which may have extended a lease under the previous leader. */
    static final Duration SHORTEST_INHERITED = Duration.ofSeconds(5);

    /** An owner that has had to move may move again, or be behind a load balancer, until it has used one member this many times more. */
    static final int SETTLED_AFTER_RENEWALS = 10;

    /** A leader that has not called {@link #observe} for this long is stalled, and reads no keepalives either. */
    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long NEVER = Long.MIN_VALUE;

    private final LongSupplier nanoClock;
    private final long originNanos;
    private final long maxExtensionNanos;
    private final Map<String, Member> members = new HashMap<>();

    /** Stands for all members. It is lost with each of them. */
    private Member anyMember = Member.any();

    private Map<String, ClientLoad> trouble = Map.of();
    private long readNanos;
    private long stallsAtNanos = Long.MAX_VALUE;

    /** The sum of the times in which a member had trouble, or the leader was stalled. */
    private long troubleNanos;

    /** A member, from the first keepalive that it passes on until it is lost. */
    private static final class Member {
        long delayedNanos = NEVER;
        long lostNanos = NEVER;
        long troubleAtLossNanos;

        static Member any() {
            Member any = new Member();
            any.delayedNanos = Long.MAX_VALUE;
            return any;
        }
    }

    /** The current TTL of one lease. */
    static final class Timer {
        private long startNanos;
        private long dueNanos;
        private long troubleAtStartNanos;

        /** The member that the owner depends on; null if it is not known, and no loss restarts the TTL. */
        private @Nullable Member source;

        /** The member of the last renewal; null until the first one after the grant. */
        private @Nullable Member lastUsed;

        private int renewalsUntilSettled;

        /** The deadline without an extension. */
        long dueNanos() {
            return dueNanos;
        }
    }

    ExpiryRule(LongSupplier nanoClock, Duration maxExtension) {
        this.nanoClock = nanoClock;
        this.originNanos = nanoClock.getAsLong();
        this.maxExtensionNanos = maxExtension.toNanos();
    }

    /** Reads the clock, and accounts for the trouble since the last reading. */
    long now() {
        long now = nanoClock.getAsLong() - originNanos;
        long stalledNanos = now > stallsAtNanos ? now - Math.max(readNanos, stallsAtNanos) : 0;
        if (stalledNanos > 0 || !trouble.isEmpty()) {
            troubleNanos += trouble.isEmpty() ? stalledNanos : now - readNanos;
            members.forEach((name, member) -> {
                if (stalledNanos > 0 || trouble.get(name) == ClientLoad.CLIENT_LOAD_DELAYED) {
                    member.delayedNanos = now;
                }
            });
        }
        readNanos = now;
        return now;
    }

    /** Sets the members that have trouble from now on. Returns whether the leader has stalled since the last call. */
    boolean observe(Map<String, ClientLoad> troubled) {
        boolean stalled = now() > stallsAtNanos;
        stallsAtNanos = readNanos + STALL_NANOS;
        trouble = troubled;
        return stalled;
    }

    void memberLost(String name) {
        long now = now();
        for (Member member : new Member[] {members.remove(name), anyMember}) {
            if (member != null) {
                member.lostNanos = now;
                member.troubleAtLossNanos = troubleNanos;
            }
        }
        anyMember = Member.any();
    }

    /** Discards what was observed, because a term has ended or begins. */
    void reset() {
        now();
        members.clear();
        trouble = Map.of();
        stallsAtNanos = Long.MAX_VALUE;
    }

    /** Starts the TTL of a new lease. */
    Timer granted(LeaseState lease) {
        Timer timer = start(MILLISECONDS.toNanos(lease.ttlMs()));
        // A long lease that was never renewed may be a mere timer, which the loss of a member must not restart.
        timer.source = lease.isRestartedByElection() ? anyMember : null;
        return timer;
    }

    /** Starts the TTL of a lease under a new leader. A lease that is not kept alive has only its remaining time. */
    Timer inherited(LeaseState lease, long leaseTimeMs) {
        long leftMs = lease.isRestartedByElection()
                ? lease.ttlMs()
                : Math.max(SHORTEST_INHERITED.toMillis(), lease.deadlineMs() - leaseTimeMs);
        Timer timer = start(MILLISECONDS.toNanos(leftMs));
        timer.lastUsed = anyMember;
        return timer;
    }

    /** Starts the rest of a TTL that began in another system. */
    Timer imported(long remainingMs) {
        now();
        return start(MILLISECONDS.toNanos(remainingMs));
    }

    /** Follows a renewal in that system. */
    void extend(Timer timer, long remainingMs) {
        timer.dueNanos = Math.max(timer.dueNanos, now() + MILLISECONDS.toNanos(remainingMs));
    }

    private Timer start(long leftNanos) {
        Timer timer = new Timer();
        timer.startNanos = readNanos;
        timer.dueNanos = readNanos + leftNanos;
        timer.troubleAtStartNanos = troubleNanos;
        return timer;
    }

    /** @param through the member that received the keepalive; empty if it is not known */
    void renewed(Timer timer, LeaseState lease, long atNanos, String through) {
        Member member = through.isEmpty() ? anyMember : members.computeIfAbsent(through, name -> new Member());
        boolean moved = timer.lastUsed != null && timer.lastUsed != member;
        timer.renewalsUntilSettled = moved ? SETTLED_AFTER_RENEWALS : Math.max(0, timer.renewalsUntilSettled - 1);
        timer.lastUsed = member;
        timer.source = timer.renewalsUntilSettled > 0 ? anyMember : member;
        timer.startNanos = Math.max(timer.startNanos, atNanos);
        timer.dueNanos = Math.max(timer.dueNanos, atNanos + MILLISECONDS.toNanos(lease.ttlMs()));
        timer.troubleAtStartNanos = troubleNanos;
    }

    /** The time at which a lease expires, unless it is renewed or there is more trouble. */
    long deadlineNanos(Timer timer, LeaseState lease) {
        long limitNanos =
                lease.instance() ? maxExtensionNanos : Math.min(maxExtensionNanos, MILLISECONDS.toNanos(lease.ttlMs()));
        return timer.dueNanos + Math.min(limitNanos, delayNanos(timer));
    }

    private long delayNanos(Timer timer) {
        Member source = timer.source;
        if (source != null && source.lostNanos != NEVER) {
            return source.lostNanos - timer.startNanos + troubleNanos - source.troubleAtLossNanos;
        }
        boolean displaced = source == null || source.delayedNanos > timer.startNanos;
        return displaced ? troubleNanos - timer.troubleAtStartNanos : 0;
    }

    /** The sum of all trouble until the last reading of the clock. */
    long troubleNanos() {
        return troubleNanos;
    }
}
