package dev.store.api.discovery;

import java.time.Duration;
import java.util.Optional;

/**
 * One attempt of a load-balanced call; see {@link ServiceBalancer#call(DescribedCall, AttemptedCall)}. Used by one
 * thread.
 */
public final class Attempt {
    private final ServiceInstance instance;
    private final int number;
    private final Optional<Duration> timeout;
    private int status;

    Attempt(ServiceInstance instance, int number, Optional<Duration> timeout) {
        this.instance = instance;
        this.number = number;
        this.timeout = timeout;
    }

    /** The instance to call. */
    public ServiceInstance instance() {
        return instance;
    }

    /** The attempt number, starting at 1. */
    public int number() {
        return number;
    }

    /**
     * The timeout from the traffic policy; empty if there is none. Set it on your request, because the balancer does
     * not enforce it.
     */
    public Optional<Duration> timeout() {
        return timeout;
    }

    /**
     * Reports the HTTP status of the response. The traffic policy may retry on it. A status of 500 or more counts as a
     * failure of the instance.
     */
    public void answered(int httpStatus) {
        status = httpStatus;
    }

    /** The reported HTTP status; 0 if none was reported. */
    int status() {
        return status;
    }
}
