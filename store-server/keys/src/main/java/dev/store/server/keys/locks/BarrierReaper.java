package dev.store.server.keys.locks;

import dev.store.raft.Caller;
import dev.store.server.kernel.records.Records;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The leader's job that closes barriers whose last party has lost its lease. The record of an open barrier has no lease,
 * so it would stay until the name is used again. Apply checks the parties again, because a new round may have started.
 */
final class BarrierReaper {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Caller JOB = Caller.job("barrier-reaper");
    private static final int BARRIERS_PER_RUN = 100;

    private final BarrierView barriers;
    private final Records records;

    BarrierReaper(BarrierView barriers, Records records) {
        this.barriers = barriers;
        this.records = records;
    }

    CompletableFuture<?> sweep() {
        return CompletableFuture.allOf(barriers.abandoned(BARRIERS_PER_RUN).stream()
                .map(id -> records.commit(BarrierCommands.close(JOB.in(id.namespace()), id.name())))
                .toArray(CompletableFuture<?>[]::new));
    }
}
