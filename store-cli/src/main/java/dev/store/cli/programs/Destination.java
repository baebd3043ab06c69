package dev.store.cli.programs;

/**
 * A file or a process that an {@link Updater} keeps current. Both methods throw {@link Rejection} if they fail.
 *
 * @param <T> the form in which it takes the values
 */
interface Destination<T> {
    /** Whether the destination has a state from an earlier run, which may contain a secret that a failure could quote. */
    default boolean hasEarlierState() {
        return false;
    }

    /** Whether a crash withdraws a canary version even during an outage, so that its promotion must be known in advance. */
    default boolean rejectsCrashes() {
        return false;
    }

    /** Computes the wanted state, without side effects. */
    T compute(Reading reading);

    /**
     * Brings the destination into a state, which it may have already.
     *
     * @param secret whether the state may contain a secret
     * @return whether the state is now in effect; false if the destination ignores it
     */
    boolean apply(T state, boolean secret) throws InterruptedException;
}
