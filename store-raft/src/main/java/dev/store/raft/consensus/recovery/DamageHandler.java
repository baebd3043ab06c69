package dev.store.raft.consensus.recovery;

import dev.store.raft.storage.DamageException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the damage that any part of one running member finds in its files, for {@link DamageMonitor}. As a {@link FatalHandler},
 * it holds back the errors that damage has caused, because the member may be able to repair itself. Thread-safe.
 */
public final class DamageHandler implements FatalHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DamageHandler.class);

    private final FatalHandler process;
    private final AtomicReference<@Nullable String> known = new AtomicReference<>();
    private final CompletableFuture<String> unusable = new CompletableFuture<>();

    public DamageHandler(FatalHandler process) {
        this.process = process;
    }

    /** Reports damage with which the member can still vote and apply entries. */
    public void found(String damage) {
        if (known.compareAndSet(null, damage)) {
            LOG.error("damaged files: {}", damage);
        }
    }

    @Override
    public void fatal(String reason, @Nullable Throwable cause) {
        String damage = DamageException.describe(cause);
        if (damage != null) {
            found(damage);
            unusable.complete(damage);
        } else if (!unusable.isDone()) {
            // Otherwise the member is already stopping, and this error is a consequence.
            process.fatal(reason, cause);
        }
    }

    @Override
    public void restart(String reason) {
        process.restart(reason);
    }

    /** Shuts the member down, because it cannot repair itself. */
    void giveUp(String reason) {
        process.fatal(reason, null);
    }

    /** The first damage that was found; null if there is none. */
    @Nullable
    String known() {
        return known.get();
    }

    /** Withdraws a report, because all files have been verified since. */
    void clear() {
        if (!unusable.isDone() && known.getAndSet(null) != null) {
            LOG.info("the damaged files are gone, and all other files are intact");
        }
    }

    /** Completes when damage has made the member unable to continue. */
    CompletableFuture<String> unusable() {
        return unusable;
    }
}
