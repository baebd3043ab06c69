package dev.store.server.core.subscription;

/** The stream that carries a {@link Subscription}, as the subscription sees it. Any thread may call it. */
public interface Subscriber {
    /** Reports that the subscription may have a message. */
    void wake();

    /** Ends the subscription with an error. */
    void fail(Throwable cause);
}
