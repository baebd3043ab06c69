package dev.store.server.kernel.subscription;

import java.util.concurrent.CompletableFuture;

/** The stream that carries a {@link Subscription}, as the subscription sees it. Any thread may call it. */
public interface Subscriber {
    /** Reports that the subscription may have a message. */
    void wake();

    /** Ends the subscription with an error. */
    void fail(Throwable cause);

    /**
     * Queues for the right to load megabytes from the keyspace, which one subscription of a stream has at a time. Only the
     * stream's pump may call this method.
     *
     * @param sent completes when the subscription has sent or dropped that data
     * @return completes when the subscription may load
     */
    default CompletableFuture<?> turnToLoad(CompletableFuture<?> sent) {
        return CompletableFuture.completedFuture(null);
    }
}
