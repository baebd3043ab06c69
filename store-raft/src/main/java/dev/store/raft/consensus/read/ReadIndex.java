package dev.store.raft.consensus.read;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberTerm;
import dev.store.raft.consensus.leadership.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that this member is still the leader, once for all concurrent reads. This is the ReadIndex algorithm of the
 * Raft dissertation, section 6.4.
 *
 * <p>Ratis' own linearizable read skips this confirmation while nothing new is committed, so a partitioned leader
 * returns stale data. Here leadership is confirmed when a majority, including this member, is in this leader's term at
 * a moment after the read arrived. A member advances to a later term before it votes in it, and any two majorities have
 * a member in common. So, up to that moment, no leader of a later term was elected, and no write was acknowledged that
 * this member does not know of. The commit index that this member sampled in between is therefore a valid read index.
 *
 * <p>A follower that requests a read index includes its own term. With three members that completes the majority, so
 * the leader responds at once. Otherwise the leader asks as many voters as it needs, starting with those that responded
 * most recently. Only one round runs at a time, and reads that arrive meanwhile share the next round.
 *
 * <p>Voters respond on their client port, which clients can overload while Raft replication still works. So during a
 * slow round the leader also appends no-op entries for all waiting reads: a majority that has accepted such an entry
 * was in this term after those reads arrived. The reads wait for the entry as long as a write would, so leases can be
 * renewed whenever writes succeed.
 */
public final class ReadIndex {
    /** If a voter has not responded after this time, all other voters are asked too, and again at a longer interval. */
    private static final long ALL_AFTER_MS = 5;

    private static final long AGAIN_AFTER_MS = 25;

    /** After a call has been in flight for this long, its voter may be asked again. */
    private static final long LOST_AFTER_MS = 250;

    /**
     * If no majority has confirmed after this time, a no-op entry is appended too. It is repeated at this interval for
     * reads that have arrived since.
     */
    private static final long BY_LOG_AFTER_MS = 400;

    private final String self;
    private final Supplier<@Nullable LeaderSample> lead;
    private final Function<String, CompletableFuture<MemberTerm>> voters;
    private final Supplier<CompletableFuture<?>> log;
    private final ScheduledExecutorService timer;
    private final Executor replies;
    private final Duration timeout;

    private final Object lock = new Object();
    private final Map<String, Probe> inFlight = new HashMap<>();
    private final Map<String, Long> respondedAt = new HashMap<>();
    private List<CompletableFuture<Long>> waiting = new ArrayList<>();
    private @Nullable Round round;
    private boolean watched;

    /**
     * A sample of the leader's state.
     *
     * @param term the term that it leads, and in which it has committed an entry
     * @param committed its commit index, read before it checked that it still leads this term
     * @param quorum the voters
     */
    public record LeaderSample(long term, long committed, Quorum quorum) {}

    private record Probe(Round round, long at) {}

    /**
     * A confirmation by a no-op entry.
     *
     * @param behind the reads that were waiting for the next round when the entry was appended
     */
    private record LogConfirmation(Round round, List<CompletableFuture<Long>> behind) {}

    /**
     * @param lead samples this member's state as the leader; returns null if it is not the leader
     * @param voters asks a voter for its term; never throws
     * @param log appends a no-op entry, and eventually completes with its commit or fails; never throws
     */
    public ReadIndex(
            String self,
            Supplier<@Nullable LeaderSample> lead,
            Function<String, CompletableFuture<MemberTerm>> voters,
            Supplier<CompletableFuture<?>> log,
            ScheduledExecutorService timer,
            Executor replies,
            Duration electionMax) {
        this.self = self;
        this.lead = lead;
        this.voters = voters;
        this.log = log;
        this.timer = timer;
        this.replies = replies;
        this.timeout = Duration.ofMillis(Math.max(1_000, 2 * electionMax.toMillis()));
    }

    /**
     * Completes with a read index for all reads that were waiting when the requester sampled its term, or fails with
     * {@code NO_LEADER}.
     */
    public CompletableFuture<Long> readIndex(MemberTerm requester) {
        LeaderSample now = lead.get();
        boolean proven = now != null
                && requester.term() == now.term()
                && now.quorum().reachedBy(List.of(self, requester.member()));
        return proven ? CompletableFuture.completedFuture(now.committed()) : confirmLeadership();
    }

    /**
     * Confirms leadership in a round that begins after this call, and completes with the commit index sampled before
     * that confirmation. Fails with {@code NO_LEADER}. The future completes on the reply executor.
     */
    public CompletableFuture<Long> confirmLeadership() {
        CompletableFuture<Long> future = new CompletableFuture<>();
        Round begun;
        synchronized (lock) {
            waiting.add(future);
            begun = round == null ? begin() : null;
        }
        sendProbes(begun, false);
        return future;
    }

    /** Fails all reads at once because leadership was lost, so that they need not wait for the timeout. */
    public void fail() {
        synchronized (lock) {
            failRound("leadership was lost");
            failAll(waiting, "leadership was lost");
            waiting = new ArrayList<>();
        }
    }

    /** Moves all waiting reads into a new round; null if no voter needs to be asked. The caller holds the lock. */
    private @Nullable Round begin() {
        List<CompletableFuture<Long>> readers = waiting;
        waiting = new ArrayList<>();
        LeaderSample now = lead.get();
        if (now == null) {
            failAll(readers, "this member is not the leader");
            return null;
        }
        Round next = new Round(now, readers);
        next.confirmed.add(self);
        if (next.proven()) {
            complete(next);
            return null;
        }
        round = next;
        watch();
        return next;
    }

    /** Sends the calls outside the lock, because a response may arrive before the call returns. */
    private void sendProbes(@Nullable Round running, boolean allVoters) {
        if (running == null) {
            return;
        }
        Probe probe = new Probe(running, System.nanoTime());
        List<String> chosen;
        synchronized (lock) {
            chosen = round == running ? choose(probe, allVoters) : List.of();
        }
        for (String voter : chosen) {
            var _ = voters.apply(voter)
                    .whenComplete(
                            (memberTerm, failure) -> onResponse(probe, voter, failure == null ? memberTerm : null));
        }
    }

    private List<String> choose(Probe probe, boolean allVoters) {
        Round running = probe.round;
        Set<String> expected = new HashSet<>(running.confirmed);
        List<String> free = new ArrayList<>();
        for (String voter : running.lead.quorum().all()) {
            Probe earlier = inFlight.get(voter);
            if (earlier == null || probe.at - earlier.at >= TimeUnit.MILLISECONDS.toNanos(LOST_AFTER_MS)) {
                if (!expected.contains(voter)) {
                    free.add(voter);
                }
            } else if (earlier.round == running) {
                expected.add(voter);
            }
        }
        free.sort(Comparator.comparing((String voter) -> respondedAt.getOrDefault(voter, Long.MIN_VALUE))
                .reversed());
        List<String> chosen = new ArrayList<>();
        for (String voter : free) {
            if (!allVoters && running.lead.quorum().reachedBy(expected)) {
                break;
            }
            expected.add(voter);
            chosen.add(voter);
            inFlight.put(voter, probe);
        }
        return chosen;
    }

    private void onResponse(Probe probe, String voter, @Nullable MemberTerm memberTerm) {
        Round next;
        synchronized (lock) {
            inFlight.remove(voter, probe);
            if (memberTerm == null) {
                // An immediate retry would spin while the voter is down. The timer retries, more slowly.
                return;
            }
            respondedAt.put(voter, System.nanoTime());
            next = round;
            if (next != null && next == probe.round) {
                next = confirmed(next, voter, memberTerm);
            }
        }
        sendProbes(next, false);
    }

    /** Counts a voter's response, and returns the round that needs more calls, if any. */
    private @Nullable Round confirmed(Round running, String voter, MemberTerm memberTerm) {
        if (!memberTerm.equals(new MemberTerm(voter, running.lead.term()))) {
            return null;
        }
        running.confirmed.add(voter);
        return running.proven() ? finish(running) : running;
    }

    /** Appends a no-op entry to confirm a round, and the reads that are queued behind it. */
    private void confirmByLog(LogConfirmation confirmation) {
        var _ = log.get().whenComplete((done, failure) -> {
            Round next = null;
            synchronized (lock) {
                confirmation.round.entries--;
                LeaderSample now = lead.get();
                if (now == null || now.term() != confirmation.round.lead.term()) {
                    // A later leader may have committed the entry, so it confirms nothing.
                    next = round == confirmation.round ? giveUp("leadership was lost") : null;
                } else if (failure == null) {
                    replies.execute(() -> confirmation.behind.forEach(reader -> reader.complete(now.committed())));
                    next = round == confirmation.round ? finish(confirmation.round) : null;
                }
            }
            sendProbes(next, false);
        });
    }

    /** Completes the reads of a confirmed round, and returns the next round, if any. */
    private @Nullable Round finish(Round running) {
        round = null;
        complete(running);
        return waiting.isEmpty() ? null : begin();
    }

    /** Fails the reads of the current round, and returns the next round, if any. */
    private @Nullable Round giveUp(String reason) {
        failRound(reason);
        return waiting.isEmpty() ? null : begin();
    }

    private void watch() {
        if (!watched && !timer.isShutdown()) {
            watched = true;
            var _ = timer.schedule(this::checkRound, ALL_AFTER_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkRound() {
        Round slow = null;
        boolean allVoters = false;
        LogConfirmation byLog = null;
        synchronized (lock) {
            watched = false;
            Round running = round;
            if (running == null) {
                return;
            }
            long now = System.nanoTime();
            boolean overdue = now - running.startedAt > timeout.toNanos();
            if (overdue && running.entries == 0) {
                slow = giveUp("a majority did not confirm this leader within " + timeout.toMillis() + " ms");
            } else if (now - running.allProbedAt > TimeUnit.MILLISECONDS.toNanos(running.timeoutMs)) {
                running.allProbedAt = now;
                running.timeoutMs = AGAIN_AFTER_MS;
                slow = running;
                allVoters = true;
                byLog = overdue ? null : nextEntry(running, now);
            }
            watch();
        }
        sendProbes(slow, allVoters);
        if (byLog != null) {
            confirmByLog(byLog);
        }
    }

    /** Returns the reads for which a no-op entry is due now, or null. The caller holds the lock. */
    private @Nullable LogConfirmation nextEntry(Round running, long now) {
        if (now - running.appendedAt <= TimeUnit.MILLISECONDS.toNanos(BY_LOG_AFTER_MS)
                || (running.entries > 0 && waiting.isEmpty())) {
            return null;
        }
        running.appendedAt = now;
        running.entries++;
        return new LogConfirmation(running, List.copyOf(waiting));
    }

    private void complete(Round done) {
        replies.execute(() -> done.readers.forEach(reader -> reader.complete(done.lead.committed())));
    }

    private void failRound(String reason) {
        Round running = round;
        round = null;
        if (running != null) {
            failAll(running.readers, reason);
        }
    }

    private void failAll(List<CompletableFuture<Long>> readers, String reason) {
        if (!readers.isEmpty()) {
            StoreException error = new StoreException(ErrorCode.NO_LEADER, "no leader: " + reason);
            replies.execute(() -> readers.forEach(reader -> reader.completeExceptionally(error)));
        }
    }

    /** One confirmation of leadership, with the reads that wait for it. Guarded by the lock. */
    private static final class Round {
        final LeaderSample lead;
        final List<CompletableFuture<Long>> readers;
        final Set<String> confirmed = new HashSet<>();
        final long startedAt = System.nanoTime();
        long allProbedAt = startedAt;
        long timeoutMs = ALL_AFTER_MS;
        long appendedAt = startedAt;
        /** The number of no-op entries in flight for this round. */
        int entries;

        Round(LeaderSample lead, List<CompletableFuture<Long>> readers) {
            this.lead = lead;
            this.readers = readers;
        }

        boolean proven() {
            return lead.quorum().reachedBy(confirmed);
        }
    }
}
