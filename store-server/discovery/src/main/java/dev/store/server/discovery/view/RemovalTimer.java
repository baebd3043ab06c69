package dev.store.server.discovery.view;

/**
 * Times the removal of one critical instance on a monotonic clock. When its protection ends, the instance stays until the new
 * instances have outlived a few TTLs: if they turn out to be a crash loop, the protection returns. Not thread-safe.
 */
public final class RemovalTimer {
    private static final int PROOF_TTLS = 3;
    private static final long MAX_PROOF_MS = 600_000;

    private final long sinceMs;
    private long provenAtMs;

    public RemovalTimer(long nowMs) {
        this.sinceMs = nowMs;
        this.provenAtMs = nowMs;
    }

    /**
     * Whether the instance is to be removed now. Call it periodically.
     *
     * @param afterMs how long the instance may be critical
     * @param holdMs its {@link PanicThreshold#holdMs}
     */
    public boolean isDue(LiveInstance live, long afterMs, long holdMs, long nowMs) {
        Failure failure = live.failure();
        if (holdMs > 0 && failure != null) {
            provenAtMs = Math.min(
                    sinceMs + afterMs + holdMs, nowMs + Math.min(MAX_PROOF_MS, PROOF_TTLS * failure.delayMs()));
        }
        return nowMs >= Math.max(sinceMs + afterMs + holdMs, provenAtMs);
    }
}
