package dev.store.bench.fleet;

import dev.store.api.client.Backoff;
import java.time.Duration;

/** Registers the instance of an application, and sends a heartbeat every third of its TTL. Subclasses speak the protocols. */
abstract class Registrar {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(50), Duration.ofSeconds(1));

    final Client client;
    final Profile profile;
    private Runnable cancelTimer = () -> {};
    private boolean registered;
    private boolean stopped;
    private boolean inFlight;
    private long registeredRevision;
    private long sentNanos;
    private long renewedNanos;
    private int failures;

    Registrar(Client client, Profile profile) {
        this.client = client;
        this.profile = profile;
    }

    /** Retries the registration until it succeeds, and then calls {@link #onRegistered}. */
    abstract void register();

    /** Sends one heartbeat, and then calls {@link #onHeartbeat} or {@link #onFailure}. */
    abstract void sendHeartbeat();

    abstract void deregister(Runnable done);

    Duration retryDelay(int failuresInARow) {
        return BACKOFF.pause(failuresInARow);
    }

    final Duration interval() {
        return profile.ttl().dividedBy(3);
    }

    final void onRegistered() {
        onRegistered(System.nanoTime());
    }

    /** Like the other overload, for a client that times its first heartbeat from an earlier moment. */
    final void onRegistered(long sinceNanos) {
        registeredRevision = registered ? registeredRevision : client.revision();
        registered = true;
        sentNanos = sinceNanos;
        onHeartbeat(true);
    }

    final void onHeartbeat(boolean known) {
        inFlight = false;
        failures = 0;
        cancelTimer.run();
        if (known) {
            renewedNanos = sentNanos;
            setTimer(interval().minusNanos(System.nanoTime() - sentNanos), this::beat);
        } else if (!stopped) {
            register();
        }
    }

    /** Repeats an unanswered heartbeat. A stream that fails between heartbeats is reopened by the next one. */
    final void onFailure() {
        failures++;
        if (inFlight) {
            inFlight = false;
            cancelTimer.run();
            if (!stopped) {
                cancelTimer = client.retryAfter(retryDelay(failures), this::beat);
            }
        }
    }

    private void beat() {
        inFlight = true;
        sentNanos = System.nanoTime();
        sendHeartbeat();
    }

    /** Replaces the only timer, which is either that of the next heartbeat or the timeout of the current one. */
    private void setTimer(Duration delay, Runnable task) {
        cancelTimer.run();
        if (!stopped) {
            cancelTimer = client.after(delay, task);
        }
    }

    final void setTimeout(Duration delay, Runnable task) {
        cancelTimer.run();
        cancelTimer = client.timeout(delay, task);
    }

    final int failuresInARow() {
        return failures;
    }

    /** The revision that the application had seen when its first registration was acknowledged. */
    final long registeredRevision() {
        return registeredRevision;
    }

    final boolean isRegistered() {
        return registered;
    }

    final boolean wasRenewedAfter(long nanos) {
        return registered && renewedNanos - nanos > 0;
    }

    final void stop(Runnable done) {
        stopped = true;
        cancelTimer.run();
        if (registered) {
            deregister(done);
        } else {
            done.run();
        }
    }
}
