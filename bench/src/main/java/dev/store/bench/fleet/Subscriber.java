package dev.store.bench.fleet;

import dev.store.api.client.Backoff;
import java.time.Duration;

/** The subscriptions of one application. They resume after every failure. */
interface Subscriber {
    /** The delay before a subscription resumes, for every system. */
    Backoff BACKOFF = Backoff.of(Duration.ofMillis(50), Duration.ofSeconds(2));

    void start();

    /** Whether a member has confirmed each subscription, and has not closed it since. */
    boolean isSubscribed();

    /** The revision up to which the configuration entry has arrived. */
    long entryRevision();

    /** The revision up to which the first watched service has arrived. */
    long serviceRevision();
}
