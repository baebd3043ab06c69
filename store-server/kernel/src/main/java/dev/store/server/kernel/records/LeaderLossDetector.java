package dev.store.server.kernel.records;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.grpc.SubscriptionInterceptor;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Closes subscription streams when this member has had no contact with a leader for a while. The other members may have
 * a leader, and subscribers here would receive no updates, so they are made to reconnect elsewhere. New streams are
 * still accepted, and last for the same period, because stale data is better than none while the whole cluster has no
 * leader.
 *
 * <p>If this member knows that the others make progress without it, the streams are closed at once.
 */
public final class LeaderLossDetector implements Runnable {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final BooleanSupplier hearsLeader;
    private final BooleanSupplier leftBehind;
    private final LongSupplier nanoClock;
    private final Consumer<StoreException> end;
    private long heardNanos;

    /**
     * @param end closes all streams with an error
     */
    public LeaderLossDetector(
            BooleanSupplier hearsLeader,
            BooleanSupplier leftBehind,
            LongSupplier nanoClock,
            Consumer<StoreException> end) {
        this.hearsLeader = hearsLeader;
        this.leftBehind = leftBehind;
        this.nanoClock = nanoClock;
        this.end = end;
        this.heardNanos = nanoClock.getAsLong();
    }

    /** Checks for leader contact. Call it about once a second, from one thread. */
    @Override
    public void run() {
        long now = nanoClock.getAsLong();
        if (leftBehind.getAsBoolean()) {
            heardNanos = now;
            end.accept(SubscriptionInterceptor.leftBehind());
        } else if (hearsLeader.getAsBoolean()) {
            heardNanos = now;
        } else if (now - heardNanos >= TIMEOUT.toNanos()) {
            heardNanos = now;
            end.accept(new StoreException(
                    ErrorCode.NOT_READY,
                    "the member has had no contact with a leader for " + TIMEOUT.toSeconds()
                            + " s, so its data may be stale (expected: a retry on another member)"));
        }
    }
}
