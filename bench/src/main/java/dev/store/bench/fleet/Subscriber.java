package dev.store.bench.fleet;

/** The subscriptions of one application. They resume after every failure. */
interface Subscriber {
    void start();

    /** Whether a member has confirmed each subscription, and has not closed it since. */
    boolean isSubscribed();

    /** The revision up to which the configuration entry has arrived. */
    long entryRevision();

    /** The revision up to which the first watched service has arrived. */
    long serviceRevision();
}
