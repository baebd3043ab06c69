package dev.store.server.backup;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.BackupNowResponse;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.BackupSource;
import dev.store.raft.NamedThreads;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.v1.BackupManifest;
import dev.store.raft.v1.BackupPosition;
import dev.store.server.kernel.settings.ServerSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The thread that runs an {@link Archiver} while this member leads, and a {@link VoterCheck} while it follows. Only {@code store backup now}
 * waits for it, so a hung target delays no other request.
 */
final class BackupJob {

    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final int MAX_REQUESTS = 16;

    private record Request(boolean acceptGaps, CompletableFuture<BackupNowResponse> response) {}

    private final Replica replica;
    private final ServerSettings settings;
    private final BackupStatus status;
    private final PositionFile position;
    private final OtherVoters others;
    private final BlockingQueue<Request> requests = new ArrayBlockingQueue<>(MAX_REQUESTS);
    private final Thread thread = new NamedThreads("store-backup").newThread(this::run);
    private volatile boolean stopping;

    // Only the thread uses these fields.
    private @Nullable BackupContext context;
    private @Nullable Archiver archiver;
    private @Nullable VoterCheck voterCheck;
    private long checkedTerm;
    private long voterCheckAtNanos = System.nanoTime();

    BackupJob(
            Replica replica, ServerSettings settings, BackupStatus status, PositionFile position, OtherVoters others) {
        this.replica = replica;
        this.settings = settings;
        this.status = status;
        this.position = position;
        this.others = others;
    }

    void start() {
        thread.start();
    }

    /** Gives the thread a moment to save the last changes. */
    void stop() {
        stopping = true;
        LockSupport.unpark(thread);
        Uninterruptibles.joinUninterruptibly(
                thread, settings.node().shutdownTimeout().toMillis() / 6, TimeUnit.MILLISECONDS);
        thread.interrupt();
    }

    /** Asks for a snapshot. Requests that wait together share one. */
    CompletableFuture<BackupNowResponse> saveNow(boolean acceptGaps) {
        Request request = new Request(acceptGaps, new CompletableFuture<>());
        if (!requests.offer(request)) {
            throw new StoreException(
                    ErrorCode.BACKUP_FAILED,
                    MAX_REQUESTS + " requests already wait for a snapshot; see `store status`");
        }
        LockSupport.unpark(thread);
        return request.response;
    }

    private void run() {
        while (!stopping || archiver != null) {
            Duration pause = POLL;
            List<Request> waiting = new ArrayList<>();
            requests.drainTo(waiting);
            StoreException failure = null;
            try {
                step(waiting);
            } catch (IOException | RuntimeException e) {
                status.failed(replica.isLeader() ? BackupStatus.Task.CHANGES : BackupStatus.Task.VOTER, e);
                failure = new StoreException(
                        ErrorCode.BACKUP_FAILED, "cannot save and verify a snapshot: " + Failures.describe(e));
                pause = RETRY;
            }
            for (Request request : waiting) {
                request.response.completeExceptionally(
                        failure == null
                                ? new StoreException(ErrorCode.NO_LEADER, "the leader is changing; try again")
                                : failure);
            }
            if (!stopping) {
                LockSupport.parkNanos(Math.min(
                        pause.toNanos(),
                        settings.get(BackupSettings.class).interval().toNanos()));
            }
        }
    }

    private void step(List<Request> waiting) throws IOException {
        if (archiver == null
                && !stopping
                && replica.isLeader()
                && replica.info().ready()
                && replica.backupSource().founding().isFinal()) {
            others.requireSharedKey(
                    new Envelope(settings.get(BackupSettings.class).keyFile()).fingerprints());
            archiver = new Archiver(context(), new Term());
            voterCheck = null;
            status.roleChanged();
        }
        Archiver current = archiver;
        if (current == null) {
            follow();
        } else if (!current.isResponsible()) {
            archiver = null;
            status.roleChanged();
            current.finish();
        } else if (waiting.isEmpty()) {
            current.run();
        } else {
            BackupNowResponse response = current.saveNow(waiting.stream().anyMatch(Request::acceptGaps))
                    .build();
            waiting.forEach(request -> request.response.complete(response));
        }
    }

    private void follow() throws IOException {
        status.idle();
        ReplicaInfo info = replica.info();
        if (info.role() != MemberRole.MEMBER_ROLE_FOLLOWER
                || (info.term() == checkedTerm && !BackupClock.SYSTEM.isPast(voterCheckAtNanos))) {
            return;
        }
        checkedTerm = info.term();
        voterCheckAtNanos = context().retryAtNanos();
        Optional<BackupPosition> leader = others.leaderPosition();
        if (leader.isPresent()) {
            if (voterCheck == null) {
                voterCheck = new VoterCheck(context());
            }
            voterCheck.run(leader.get(), replica.info().appliedIndex());
            voterCheckAtNanos =
                    BackupClock.SYSTEM.after(settings.get(BackupSettings.class).interval());
        }
    }

    /** Opening a target can fail, for example until its CA file exists. */
    private BackupContext context() {
        if (context == null) {
            context = new BackupContext(
                    settings, Target.of(settings.get(BackupSettings.class)), position, status, BackupClock.SYSTEM);
        }
        return context;
    }

    /** The replica's current term. */
    private final class Term implements LeaderTerm {
        private final long number = replica.term();

        @Override
        public BackupSource source() {
            return replica.backupSource();
        }

        @Override
        public boolean isCurrent() {
            return !stopping && replica.isLeader() && replica.term() == number;
        }

        @Override
        public void awaitAcknowledgedWrites() {
            var _ = replica.fresh(
                            ReadOptions.getDefaultInstance(), settings.peer().readTimeout())
                    .join();
        }

        @Override
        public BackupManifest.Builder manifest() {
            return BackupManifest.newBuilder()
                    .setFeatureLevel(replica.featureLevel())
                    .setClusterId(replica.info().clusterId());
        }

        @Override
        public boolean isDiskFull() {
            return replica.isDiskFull();
        }
    }
}
