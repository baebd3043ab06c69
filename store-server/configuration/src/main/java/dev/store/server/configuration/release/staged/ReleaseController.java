package dev.store.server.configuration.release.staged;

import dev.store.api.error.GrpcErrors;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigRelease.State;
import dev.store.api.v1.MemberRole;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.server.configuration.delivery.RolloutStatusCollector;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.AutoAbort;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.kernel.records.RecordCommand;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the staged releases while this member leads, and on any member aborts a release that a subscriber has rejected.
 *
 * <p>All decisions are replicated, and each is conditional on the state that it follows from. A former leader therefore cannot advance a
 * release that another member has aborted, and the death of a client or a leader only delays a release. Thread-safe.
 */
public final class ReleaseController {
    /** How often {@link #tick} should run. */
    public static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(ReleaseController.class);

    /** A client sends the steps of a release without pauses, so it is gone after this time. */
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(1);

    /** A change of the status alone is written at most this often. */
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(1);

    /** The leader's work on one release. Only the step in flight uses its plain fields. */
    private static final class Job {
        volatile boolean busy;

        @Nullable
        ReleaseRun run;

        long seenRevision;
        long changedNanos;
        long notBeforeNanos = System.nanoTime();
        boolean warned;
    }

    private final ConfigContext context;
    private final Replica replica;
    private final RolloutStatusCollector rollout;
    private final ReleaseRecords records;
    private final Duration grace;

    /** The rejections that this member has received and not yet written, with their reasons. */
    private final Map<StagedRelease.Id, String> rejected = new ConcurrentHashMap<>();

    private final Set<StagedRelease.Id> aborting = ConcurrentHashMap.newKeySet();

    // Only the timer thread uses these two. They belong to one term of this member as the leader.
    private final Map<StagedRelease.Id, Job> jobs = new HashMap<>();
    private long term = -1;

    /** When this member became the leader, or when the set of silent members last changed. */
    private volatile long unsettledNanos;

    private volatile List<String> silent = List.of();

    /** @param grace as in {@link HealthGate} */
    public ReleaseController(ConfigContext context, Replica replica, RolloutStatusCollector rollout, Duration grace) {
        this.context = context;
        this.replica = replica;
        this.rollout = rollout;
        this.records = new ReleaseRecords(context);
        this.grace = grace;
    }

    /** Aborts the release of a rejected version. The arguments are those of {@link Subscriptions.RejectionListener}. */
    public void rejected(
            EntryName name, long version, CanaryCandidate instance, String principal, String who, String failure) {
        EntryState state = context.view().entry(name);
        EntryVersion selected = state == null || state.release() == 0 ? null : state.versionFor(instance);
        if (state != null
                && selected != null
                && selected.number() == state.record().getGrayVersion()
                && (selected.number() == version || selected.deleted())) {
            rejected.putIfAbsent(
                    new StagedRelease.Id(name.namespace(), state.release()),
                    name + " was rejected by " + who + (principal.isEmpty() ? "" : " (" + principal + ")")
                            + (AutoAbort.mayHoldSecret(state) ? AutoAbort.WITHHELD : ": " + failure));
            abortRejected();
        }
    }

    private void abortRejected() {
        rejected.forEach((id, reason) -> {
            if (aborting.add(id)) {
                var _ = records.abort(id, reason).whenComplete((release, failure) -> {
                    if (failure == null || context.view().releases().find(id) == null) {
                        rejected.remove(id);
                    }
                    aborting.remove(id);
                });
            }
        });
    }

    /** Starts the next step of every release that has none in flight. It does not block. */
    public void tick() {
        abortRejected();
        ReplicaInfo info = replica.info();
        long leading = info.role() == MemberRole.MEMBER_ROLE_LEADER && info.ready() ? info.term() : -1;
        if (leading != term) {
            term = leading;
            jobs.clear();
            unsettledNanos = System.nanoTime();
        }
        jobs.keySet().removeIf(id -> context.view().releases().find(id) == null);
        for (StagedRelease release : leading < 0
                ? List.<StagedRelease>of()
                : context.view().releases().all()) {
            Job job = jobs.computeIfAbsent(release.id(), _ -> new Job());
            if (!job.busy && System.nanoTime() - job.notBeforeNanos >= 0) {
                job.busy = true;
                var _ = CompletableFuture.completedFuture(release)
                        .thenCompose(current -> step(job, current).thenApply(_ -> true))
                        .whenComplete((done, failure) -> {
                            if (failure != null && !job.warned) {
                                LOG.warn(
                                        "Cannot advance release {} of namespace {} yet; retrying",
                                        release.value().getId(),
                                        release.namespace(),
                                        GrpcErrors.unwrap(failure));
                            }
                            job.warned = failure != null;
                            job.busy = false;
                        });
            }
        }
    }

    private CompletableFuture<?> step(Job job, StagedRelease release) {
        if (job.seenRevision != release.revision()) {
            job.seenRevision = release.revision();
            job.changedNanos = System.nanoTime();
        }
        ConfigRelease value = release.value();
        if (!release.isUndecided()) {
            return records.endStep(release).thenRun(() -> logEnd(release));
        } else if (value.getState() == State.STATE_PREPARING) {
            return isOlderThan(job.changedNanos, STEP_TIMEOUT)
                    ? write(
                            release,
                            release.aborting("its command stopped after " + value.getAppliedSteps() + " of "
                                    + value.getSteps() + " steps"))
                    : CompletableFuture.completedFuture(false);
        }
        ReleaseRun run = job.run;
        if (run != null) {
            return watch(job, run, release);
        }
        return context.records()
                .reads()
                .large(LocalRead.at(release.revision()), view -> new ConfigKeyspaceReader(view).changes(release))
                .thenCompose(changes -> {
                    ReleaseRun created =
                            new ReleaseRun(changes, grace, System::nanoTime, () -> isOlderThan(unsettledNanos, grace));
                    job.run = created;
                    return watch(job, created, release);
                });
    }

    private CompletableFuture<Boolean> watch(Job job, ReleaseRun run, StagedRelease release) {
        Optional<EntryName> schema = run.changedSchema(context.view(), release.namespace());
        if (schema.isPresent()) {
            return write(release, release.aborting("another writer has changed the schema of " + schema.get()));
        } else if (release.value().getStages().getStagesCount() == 0) {
            return write(release, release.value().toBuilder().setState(State.STATE_PROMOTING));
        }
        long startNanos = System.nanoTime();
        return rollout.of(release.id())
                .thenCompose(status -> context.pool().submit(() -> {
                    if (!status.silentMembers().equals(silent)) {
                        silent = status.silentMembers();
                        unsettledNanos = System.nanoTime();
                    }
                    // With very many subscribers, the members spend at most half of their time on this.
                    long now = System.nanoTime();
                    job.notBeforeNanos = now + Math.min(now - startNanos, STATUS_INTERVAL.toNanos());
                    return run.next(release, status);
                }))
                .thenCompose(next -> {
                    boolean decides = !next.clone()
                            .setStatus(release.value().getStatus())
                            .build()
                            .equals(release.value());
                    boolean reports = !next.getStatus().equals(release.value().getStatus())
                            && (release.value().getStatus().isEmpty()
                                    || isOlderThan(job.changedNanos, STATUS_INTERVAL));
                    return decides || reports ? write(release, next) : CompletableFuture.completedFuture(false);
                });
    }

    /** After a conflict, the next step decides again. */
    private CompletableFuture<Boolean> write(StagedRelease release, ConfigRelease.Builder next) {
        RecordCommand command = release.replace(RecordCommand.by(ReleaseRecords.JOB.in(release.namespace())), next);
        return context.records()
                .commitAndAwaitViews(command.build())
                .thenApply(result -> result.getTxn().getSucceeded());
    }

    private void logEnd(StagedRelease release) {
        if (context.view().releases().find(release.id()) == null) {
            ConfigRelease value = release.value();
            LOG.info(
                    "Release {} of namespace {} {}",
                    value.getId(),
                    release.namespace(),
                    value.getState() == State.STATE_PROMOTING
                            ? "is complete"
                            : "was aborted: " + PrintableText.of(value.getStatus()));
        }
    }

    private static boolean isOlderThan(long nanos, Duration age) {
        return System.nanoTime() - nanos >= age.toNanos();
    }
}
