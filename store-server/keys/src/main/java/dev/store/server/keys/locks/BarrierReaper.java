package dev.store.server.keys.locks;

import dev.store.raft.Caller;
import dev.store.server.kernel.records.Records;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's job that closes barriers whose last party has lost its lease. The record of an open barrier has no lease,
 * so it would stay until the name is used again. Apply checks the parties again, because a new round may have started.
 */
final class BarrierReaper implements Runnable {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(BarrierReaper.class);
    private static final Caller JOB = Caller.job("barrier-reaper");
    private static final int BARRIERS_PER_RUN = 100;

    private final BarrierView barriers;
    private final Records records;
    private final AtomicBoolean running = new AtomicBoolean();

    BarrierReaper(BarrierView barriers, Records records) {
        this.barriers = barriers;
        this.records = records;
    }

    @Override
    public void run() {
        if (running.compareAndSet(false, true)) {
            var _ = CompletableFuture.completedFuture(barriers.abandoned(BARRIERS_PER_RUN))
                    .thenCompose(this::close)
                    .whenComplete((done, failure) -> {
                        running.set(false);
                        if (failure != null) {
                            LOG.debug("could not close abandoned barriers: {}", failure.toString());
                        }
                    });
        }
    }

    private CompletableFuture<Void> close(List<LockId> abandoned) {
        return CompletableFuture.allOf(abandoned.stream()
                .map(id -> records.commit(BarrierCommands.close(JOB.in(id.namespace()), id.name())))
                .toArray(CompletableFuture<?>[]::new));
    }
}
