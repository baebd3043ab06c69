package dev.store.raft.lease;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.lease.LeaseKeeper.Renewal;
import dev.store.raft.v1.CheckpointLeases;
import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ExpireLeases;
import dev.store.raft.v1.LeaseDeadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks lease deadlines while this member is the leader, like etcd's lessor.
 *
 * <p>A lease never expires early, for three reasons:
 *
 * <ul>
 *   <li>Under one leader, {@code ExpireLeases} is proposed only after the in-memory deadline. From then on the lease is
 *       <em>contested</em>: a keepalive is acknowledged only after a {@code RenewLeases} is applied. That command
 *       either precedes the expiry in the log, so that the expiry names an outdated epoch (version) of the lease, or it
 *       finds the lease gone. A keepalive that began before the deadline holds back the expiry until it has finished.
 *   <li>Across a leader change, a lease that was kept alive gets its full TTL from the moment the new leader starts.
 *       That moment is later than the leadership confirmation behind any keepalive that the old leader acknowledged. A
 *       lease with a checkpointed deadline keeps its remaining time by the lease clock, a replicated clock that
 *       advances only while there is a leader.
 *   <li>Commands and the timestamps for the lease clock carry the term in which they were created, and have no effect
 *       in an entry of another term. So an expiry that a leader proposed before it was deposed cannot remove a lease
 *       that it renews after it is elected again.
 * </ul>
 *
 * <p>{@link ExpiryRule} computes the deadlines.
 */
public final class LeaderLeaseKeeper implements LeaseKeeper {
    /** The internal caller that proposes lease renewals, checkpoints and expiries. */
    public static final Caller JOB = Caller.job("lease");

    private static final int LEASES_PER_COMMAND = 1_000;
    private static final int KEYS_PER_COMMAND = 10_000;
    private static final int COMMANDS_PER_TURN = 32;
    /**
     * While leases with this many keys in total are expiring, no further expiry is proposed, so that one log entry does
     * not delete too many keys.
     */
    private static final int MAX_EXPIRING_KEYS = 10_000;

    // The longest time that a keepalive in flight holds back an expiry. An expiry is delayed by at most this much.
    private static final long HOLD_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long RECHECK_NANOS = Duration.ofMillis(50).toNanos();
    // A proposal that was neither applied nor reported as failed is repeated after this time.
    private static final long PROPOSE_AGAIN_NANOS = Duration.ofSeconds(10).toNanos();

    // All guarded by this. Every method is short.
    private final ExpiryRule rule;
    private final Map<Long, TimedLease> leases = new HashMap<>();
    private final TreeSet<TimedLease> turns = new TreeSet<>(TimedLease.BY_TURN);
    /** The number of keys on each lease whose expiry has been proposed. */
    private final Map<Long, Integer> expiring = new HashMap<>();

    private int keysExpiring;
    private boolean leading;
    private long term;
    private long baseMs;
    private long baseNanos;

    /** Until this time, a lease is known to be extended. */
    private long extendedUntilNanos;

    private long reportedTroubleNanos;
    private long pausedNanos;

    /**
     * @param nanoClock monotonic time in ns, such as {@code System::nanoTime}
     * @param maxExtension how much Store's own trouble may add to a TTL
     */
    public LeaderLeaseKeeper(LongSupplier nanoClock, Duration maxExtension) {
        this.rule = new ExpiryRule(nanoClock, maxExtension);
    }

    @Override
    public synchronized void lead(long newTerm, long leaseTimeMs, Collection<LeaseState> states) {
        clear();
        leading = true;
        term = newTerm;
        baseMs = leaseTimeMs;
        baseNanos = now();
        states.forEach(state -> add(new TimedLease(state, rule.inherited(state, leaseTimeMs))));
    }

    @Override
    public synchronized void follow() {
        leading = false;
        clear();
    }

    @Override
    public synchronized long leaseTimeMs() {
        // A follower must not use the time that it counted as the leader. That time may never have been replicated, and
        // leases that another leader has granted since are measured from an earlier time.
        return leading ? leaseTimeMs(now()) : baseMs;
    }

    @Override
    public synchronized void changed(LeaseState state) {
        if (!leading) {
            return;
        }
        TimedLease lease = leases.get(state.id());
        settled(state.id());
        long now = now();
        if (lease == null) {
            add(new TimedLease(state, rule.granted(state)));
        } else {
            lease.changed(state);
            schedule(lease, nextTurn(lease, now));
        }
    }

    @Override
    public synchronized void imported(LeaseState state, long remainingMs) {
        if (!leading) {
            return;
        }
        TimedLease lease = leases.get(state.id());
        if (lease == null) {
            add(new TimedLease(state, rule.imported(remainingMs)));
        } else {
            rule.extend(lease.timer, remainingMs);
        }
        changed(state);
    }

    @Override
    public synchronized void removed(long leaseId) {
        settled(leaseId);
        TimedLease lease = leases.remove(leaseId);
        if (lease != null) {
            turns.remove(lease);
        }
    }

    @Override
    public synchronized Renewal begin(String member, String namespace, List<Long> leaseIds) {
        requireLeading(term);
        long now = now();
        List<Long> toRenew = new ArrayList<>();
        for (long id : leaseIds) {
            TimedLease lease = find(namespace, id);
            if (lease != null) {
                lease.beginRenewal(now + HOLD_NANOS);
                if (lease.needsRenewal()) {
                    toRenew.add(id);
                }
            }
        }
        return new Renewal(member, namespace, leaseIds, now, term, toRenew);
    }

    @Override
    public synchronized List<Long> complete(Renewal renewal) {
        requireLeading(renewal.term());
        now(); // Earlier trouble must not count towards the new TTL.
        List<Long> granted = new ArrayList<>(renewal.leaseIds().size());
        long contested = 0;
        for (long id : renewal.leaseIds()) {
            TimedLease lease = find(renewal.namespace(), id);
            if (lease == null) {
                granted.add(0L);
                continue;
            }
            lease.endRenewal();
            if (lease.needsRenewal()) {
                // The keepalive took so long that an expiry or a checkpoint was proposed for the lease meanwhile.
                contested = id;
            } else {
                rule.renewed(lease.timer, lease.state(), renewal.atNanos(), renewal.member());
            }
            granted.add(lease.state().ttlMs());
        }
        if (contested != 0) {
            throw new StoreException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "lease " + contested
                            + " may be expiring because its keepalive took too long; send the keepalive again");
        }
        return granted;
    }

    @Override
    public synchronized void abandon(Renewal renewal) {
        if (leading && term == renewal.term()) {
            for (long id : renewal.leaseIds()) {
                TimedLease lease = find(renewal.namespace(), id);
                if (lease != null) {
                    lease.endRenewal();
                }
            }
        }
    }

    @Override
    public synchronized long remainingMs(long leaseId) {
        TimedLease lease = leading ? leases.get(leaseId) : null;
        long now = now();
        return lease == null ? -1 : Math.max(0, NANOSECONDS.toMillis(deadlineNanos(lease) - now));
    }

    @Override
    public synchronized List<Command> due() {
        if (!leading) {
            return List.of();
        }
        long now = now();
        DueCommands due = new DueCommands();
        while (!turns.isEmpty() && turns.first().turnNanos <= now && due.commands() < COMMANDS_PER_TURN) {
            TimedLease lease = turns.first();
            long deadline = deadlineNanos(lease);
            if (rule.deadlineNanos(lease.timer, lease.state()) > lease.timer.dueNanos()) {
                extendedUntilNanos = Math.max(extendedUntilNanos, deadline);
            }
            if (mayPropose(lease, now)) {
                if (ceilMs(deadline) <= leaseTimeMs(now)) {
                    if (keysExpiring >= MAX_EXPIRING_KEYS
                            && !expiring.containsKey(lease.state().id())) {
                        break;
                    }
                    markExpiring(lease);
                    due.expire(lease, ceilMs(deadline));
                    lease.proposed(now);
                } else if (lease.checkpointNanos(deadline) <= now) {
                    due.checkpoint(lease, ceilMs(deadline));
                    lease.proposed(now);
                }
            }
            schedule(lease, nextTurn(lease, now));
        }
        return due.build(term);
    }

    @Override
    public synchronized boolean isDueWithin(Duration time) {
        return leading && !turns.isEmpty() && turns.first().turnNanos - now() <= time.toNanos();
    }

    @Override
    public synchronized void failed(Command command) {
        List<LeaseDeadline> named = command.hasExpireLeases()
                ? command.getExpireLeases().getLeasesList()
                : command.getCheckpointLeases().getLeasesList();
        long now = now();
        for (LeaseDeadline deadline : named) {
            TimedLease lease = leases.get(deadline.getLeaseId());
            if (lease != null && lease.state().epoch() == deadline.getEpoch()) {
                // The command may still be applied, so the lease stays contested.
                lease.proposalFailed();
                settled(lease.state().id());
                schedule(lease, nextTurn(lease, now));
            }
        }
    }

    @Override
    public synchronized ExpiryPause observe(Map<String, ClientLoad> trouble) {
        if (!leading) {
            return new ExpiryPause(null, Duration.ofNanos(pausedNanos));
        }
        boolean stalled = rule.observe(trouble);
        // A backlog alone usually extends no lease.
        boolean extended = now() < extendedUntilNanos;
        String cause = leases.isEmpty() ? null : ExpiryPause.describe(trouble, extended);
        if (!leases.isEmpty() && (cause != null || stalled)) {
            pausedNanos += rule.troubleNanos() - reportedTroubleNanos;
        }
        reportedTroubleNanos = rule.troubleNanos();
        return new ExpiryPause(cause, Duration.ofNanos(pausedNanos));
    }

    @Override
    public synchronized void memberLost(String member) {
        rule.memberLost(member);
    }

    @Override
    public synchronized Duration overdue() {
        long now = now();
        return Duration.ofNanos(now
                - leases.values().stream()
                        .mapToLong(lease -> lease.timer.dueNanos())
                        .reduce(now, Math::min));
    }

    private void markExpiring(TimedLease lease) {
        settled(lease.state().id());
        expiring.put(lease.state().id(), lease.state().attachedKeys());
        keysExpiring += lease.state().attachedKeys();
    }

    /** Stops counting a lease as expiring, because it is gone or stays alive. */
    private void settled(long leaseId) {
        Integer keys = expiring.remove(leaseId);
        keysExpiring -= keys == null ? 0 : keys;
    }

    private boolean mayPropose(TimedLease lease, long now) {
        boolean waitsForOutcome = lease.isProposed() && now - lease.proposedNanos() < PROPOSE_AGAIN_NANOS;
        return !waitsForOutcome && !lease.isHeld(now);
    }

    /** The replicated deadline is later than the rule's if one log entry revoked the lease and granted it again. */
    private long deadlineNanos(TimedLease lease) {
        return Math.max(
                rule.deadlineNanos(lease.timer, lease.state()),
                toNanos(lease.state().deadlineMs()));
    }

    private long nextTurn(TimedLease lease, long now) {
        if (lease.isProposed()) {
            return Math.max(now + RECHECK_NANOS, lease.proposedNanos() + PROPOSE_AGAIN_NANOS);
        }
        long deadline = deadlineNanos(lease);
        long wanted = Math.min(lease.checkpointNanos(deadline), toNanos(ceilMs(deadline)));
        // The time is in the past while a keepalive is in flight, or just after a proposal failed.
        return wanted > now ? wanted : now + RECHECK_NANOS;
    }

    private void schedule(TimedLease lease, long atNanos) {
        turns.remove(lease);
        lease.turnNanos = atNanos;
        turns.add(lease);
    }

    private void add(TimedLease lease) {
        leases.put(lease.state().id(), lease);
        schedule(lease, nextTurn(lease, now()));
    }

    private void clear() {
        rule.reset();
        extendedUntilNanos = 0;
        leases.clear();
        turns.clear();
        expiring.clear();
        keysExpiring = 0;
    }

    private @Nullable TimedLease find(String namespace, long id) {
        String name = namespace.isEmpty() ? ScopedKey.DEFAULT_NAMESPACE : namespace;
        TimedLease lease = leases.get(id);
        return lease != null && lease.state().namespace().equals(name) ? lease : null;
    }

    private void requireLeading(long inTerm) {
        if (!leading || term != inTerm) {
            throw new StoreException(ErrorCode.NO_LEADER, "this member is no longer the leader (expected: the leader)");
        }
    }

    private long now() {
        return rule.now();
    }

    private long leaseTimeMs(long now) {
        return baseMs + (now - baseNanos) / 1_000_000;
    }

    private long toNanos(long leaseTimeMs) {
        return baseNanos + MILLISECONDS.toNanos(leaseTimeMs - baseMs);
    }

    /** Converts a time to the lease clock, rounding up. */
    private long ceilMs(long nanos) {
        return baseMs + Math.floorDiv(nanos - baseNanos + 999_999, 1_000_000L);
    }

    /** Collects due leases into commands, with one open batch for each namespace and kind of command. */
    private static final class DueCommands {
        private final Map<String, CommandBatch> expiries = new HashMap<>();
        private final Map<String, CommandBatch> checkpoints = new HashMap<>();
        private final List<CommandBatch> full = new ArrayList<>();

        int commands() {
            return full.size() + expiries.size() + checkpoints.size();
        }

        void expire(TimedLease lease, long deadlineMs) {
            add(expiries, lease, deadlineMs, true);
        }

        void checkpoint(TimedLease lease, long deadlineMs) {
            add(checkpoints, lease, deadlineMs, false);
        }

        private void add(Map<String, CommandBatch> lines, TimedLease lease, long deadlineMs, boolean expiry) {
            LeaseState state = lease.state();
            CommandBatch line =
                    lines.computeIfAbsent(state.namespace(), name -> new CommandBatch(name, expiry, new ArrayList<>()));
            line.deadlines.add(LeaseDeadline.newBuilder()
                    .setLeaseId(state.id())
                    .setEpoch(state.epoch())
                    .setDeadlineMs(deadlineMs)
                    .build());
            line.keys += expiry ? state.attachedKeys() : 0;
            if (line.deadlines.size() >= LEASES_PER_COMMAND || line.keys >= KEYS_PER_COMMAND) {
                lines.remove(state.namespace());
                full.add(line);
            }
        }

        List<Command> build(long term) {
            full.addAll(checkpoints.values());
            full.addAll(expiries.values());
            return full.stream().map(line -> line.command(term)).toList();
        }
    }

    private static final class CommandBatch {
        private final String namespace;
        private final boolean expiry;
        private final List<LeaseDeadline> deadlines;
        private int keys;

        CommandBatch(String namespace, boolean expiry, List<LeaseDeadline> deadlines) {
            this.namespace = namespace;
            this.expiry = expiry;
            this.deadlines = deadlines;
        }

        Command command(long term) {
            Command.Builder command = JOB.in(namespace).command();
            return expiry
                    ? command.setExpireLeases(ExpireLeases.newBuilder()
                                    .addAllLeases(deadlines)
                                    .setTerm(term))
                            .build()
                    : command.setCheckpointLeases(CheckpointLeases.newBuilder()
                                    .addAllLeases(deadlines)
                                    .setTerm(term))
                            .build();
        }
    }
}
