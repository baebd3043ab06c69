package dev.store.cli.programs;

import dev.store.api.error.StoreException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps a destination current. It combines bursts of changes, acknowledges versions only after they are in effect, and repeats
 * a failed update with a growing delay. One thread at a time uses it.
 *
 * @param <T> the form in which the destination takes the values
 */
final class Updater<T> {
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How often a reading is repeated while entries change. Then it may mix publications, so that updates cannot starve. */
    private static final int READINGS = 10;

    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How often the cluster is asked about a running canary. A crash during an outage must not withdraw a version that was promoted long ago. */
    private static final long CANARY_CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Inputs inputs;
    private final Destination<T> destination;
    private final Consumer<String> log;
    private final long quietNanos;
    private final long maxDelayNanos;

    /** The inputs of the state that is in effect. They stay subscribed while a newer state is rejected. */
    private Set<Feed> inEffect = Set.of();

    /** The last versions that were known to belong together. They need no second check, which an outage would fail. */
    private Map<EntryFeed, EntryFeed.Delivery> consistent = Map.of();

    /** Whether the state that is in effect may contain a secret. A check can print it beside the new state. */
    private boolean secretInEffect;

    /** The time until the next attempt; 0 if the last one succeeded. */
    private long retryNanos;

    private String lastFailure = "";

    Updater(Inputs inputs, Destination<T> destination, UpdateOptions options, Consumer<String> log) {
        this.inputs = inputs;
        this.destination = destination;
        this.log = log;
        this.secretInEffect = destination.hasEarlierState();
        this.quietNanos = options.quietPeriod().toNanos();
        this.maxDelayNanos = options.maxDelay().toNanos();
    }

    /**
     * Updates the destination once.
     *
     * @throws Rejection if the values could not be applied
     * @throws StoreException if they could not be read
     */
    void update() throws InterruptedException {
        retryNanos = Math.min(Math.max(FIRST_RETRY_NANOS, 2 * retryNanos), LAST_RETRY_NANOS);
        long deadline = System.nanoTime() + inputs.timeout().toNanos();
        for (int attempt = 1; ; attempt++) {
            Reading reading = new Reading(inputs, secretInEffect);
            try {
                if (apply(reading, attempt >= READINGS)) {
                    retryNanos = 0;
                    return;
                }
                Optional<EntryFeed> unconfirmed = reading.unconfirmed();
                if (unconfirmed.isPresent() && attempt >= READINGS && System.nanoTime() - deadline >= 0) {
                    throw unconfirmed.get().lagging();
                }
            } catch (Rejection e) {
                reading.reject(e);
                throw e;
            } finally {
                inputs.closeIf(
                        feed -> !inEffect.contains(feed) && !reading.used().contains(feed));
            }
            inputs.awaitChange(CATCH_UP_NANOS);
        }
    }

    /** Returns false, and changes nothing, if the reading is outdated. */
    private boolean apply(Reading reading, boolean mayMix) throws InterruptedException {
        T state;
        try {
            state = destination.compute(reading);
        } catch (Rejection e) {
            if (isUsable(reading, mayMix)) {
                throw e;
            }
            return false;
        }
        if (!isUsable(reading, mayMix)) {
            return false;
        }
        if (destination.apply(state, reading.secret())) {
            reading.accept();
            inEffect = reading.used();
            secretInEffect = reading.secret();
        }
        return true;
    }

    /**
     * Asks the cluster whether it still has the versions that were read, if that is in doubt. Each entry arrives separately, so a
     * reading can hold half of a publication. And a subscription starts with old versions if its member is without a majority.
     */
    private boolean isUsable(Reading reading, boolean mayMix) {
        Map<EntryFeed, EntryFeed.Delivery> versions = reading.versions();
        boolean inDoubt = reading.unconfirmed().isPresent() || (versions.size() > 1 && !versions.equals(consistent));
        if (inDoubt && !reading.isCurrent()) {
            return mayMix && reading.unconfirmed().isEmpty();
        }
        consistent = versions;
        return true;
    }

    /** Updates the destination after each change, until the thread is interrupted. */
    void follow() throws InterruptedException {
        long canariesChecked = System.nanoTime();
        while (true) {
            boolean changed = inputs.awaitChange(retryNanos == 0 ? CANARY_CHECK_NANOS : retryNanos);
            if (destination.rejectsCrashes() && System.nanoTime() - canariesChecked >= CANARY_CHECK_NANOS) {
                canariesChecked = System.nanoTime();
                inputs.checkCanaries();
            }
            if (changed) {
                awaitEndOfBurst();
            } else if (retryNanos == 0) {
                continue;
            }
            try {
                update();
                if (!lastFailure.isEmpty()) {
                    log.accept("the values are current again");
                    lastFailure = "";
                }
            } catch (Rejection e) {
                report(e);
            } catch (StoreException e) {
                inputs.interrupted(e);
            }
        }
    }

    private void awaitEndOfBurst() throws InterruptedException {
        long deadline = System.nanoTime() + maxDelayNanos;
        long left = maxDelayNanos;
        while (left > 0 && inputs.awaitChange(Math.min(quietNanos, left))) {
            left = deadline - System.nanoTime();
        }
    }

    /** Prints a failure, unless it repeats the last one. */
    void report(Rejection rejection) {
        if (!rejection.text().equals(lastFailure)) {
            lastFailure = rejection.text();
            log.accept(lastFailure);
        }
    }
}
