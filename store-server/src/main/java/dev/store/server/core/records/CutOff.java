package dev.store.server.core.records;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Notices that this member has heard of no leader for a while: others may have one, and whoever follows something here is shown
 * nothing new. Such streams are ended, so that their callers go on elsewhere. New ones are let in for as long again, for while
 * the whole cluster has no leader what is old is better than nothing.
 */
public final class CutOff implements Runnable {
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private final BooleanSupplier hearsLeader;
    private final LongSupplier nanoClock;
    private final Consumer<StoreException> end;
    private long heardNanos;

    /** @param end ends all streams with an error */
    public CutOff(BooleanSupplier hearsLeader, LongSupplier nanoClock, Consumer<StoreException> end) {
        this.hearsLeader = hearsLeader;
        this.nanoClock = nanoClock;
        this.end = end;
        this.heardNanos = nanoClock.getAsLong();
    }

    /** One look; to be called every second or so, by one thread. */
    @Override
    public void run() {
        long now = nanoClock.getAsLong();
        if (hearsLeader.getAsBoolean()) {
            heardNanos = now;
        } else if (now - heardNanos >= PATIENCE.toNanos()) {
            heardNanos = now;
            end.accept(new StoreException(
                    ErrorCode.NOT_READY,
                    "the member has heard of no leader for " + PATIENCE.toSeconds()
                            + " s, what it shows may be old (expected: another member)"));
        }
    }
}
