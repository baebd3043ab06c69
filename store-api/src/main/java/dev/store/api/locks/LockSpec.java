package dev.store.api.locks;

import dev.store.api.Limits;
import dev.store.api.client.Bytes;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockRequest;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a lock request. Immutable; each method returns a new one. The cluster rejects values that are out of
 * range with INVALID_ARGUMENT.
 *
 * <pre>{@code LockSpec.exclusive("jobs/nightly").owner("worker-7").ttl(Duration.ofSeconds(15)).atMost(Duration.ofMinutes(1))}</pre>
 */
public final class LockSpec {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    private final LockRequest request;
    private final Duration ttl;
    private final @Nullable String owner;

    private LockSpec(LockRequest request, Duration ttl, @Nullable String owner) {
        this.request = request;
        this.ttl = ttl;
        this.owner = owner;
    }

    /** An exclusive (write) lock. */
    public static LockSpec exclusive(String name) {
        return of(name, LockMode.LOCK_MODE_EXCLUSIVE, 0);
    }

    /** A shared (read) lock. */
    public static LockSpec shared(String name) {
        return of(name, LockMode.LOCK_MODE_SHARED, 0);
    }

    /** One permit of a semaphore with 1 to 10,000 permits. All callers must pass the same number. */
    public static LockSpec permit(String name, int permits) {
        return of(name, LockMode.LOCK_MODE_PERMIT, permits);
    }

    private static LockSpec of(String name, LockMode mode, int permits) {
        return new LockSpec(
                LockRequest.newBuilder()
                        .setName(name)
                        .setMode(mode)
                        .setPermits(permits)
                        .setWaitMs(Limits.LOCK_WAIT_MAX.toMillis())
                        .build(),
                DEFAULT_TTL,
                null);
    }

    /**
     * Sets the owner name that other clients see. If this client already holds the lock under that owner, the request
     * returns the same token, and the lock is held until all handles are closed. By default, each request has a unique
     * owner, named after the host and the process.
     */
    public LockSpec owner(String name) {
        return new LockSpec(request, ttl, Objects.requireNonNull(name, "name"));
    }

    /**
     * Sets the TTL of the lock's lease, after which the lock is released if this process dies: 1 s to 365 days, 10 s by
     * default.
     */
    public LockSpec ttl(Duration timeToLive) {
        return new LockSpec(request, timeToLive, owner);
    }

    /** Sets the maximum wait, from 0 (a try-lock) to one day, which is the default. */
    public LockSpec atMost(Duration wait) {
        return new LockSpec(request.toBuilder().setWaitMs(wait.toMillis()).build(), ttl, owner);
    }

    /** Sets a value that the holder publishes, such as its address; at most 4096 bytes. */
    public LockSpec value(Bytes value) {
        return new LockSpec(request.toBuilder().setValue(value.toByteString()).build(), ttl, owner);
    }

    LockRequest request() {
        return request;
    }

    Duration ttl() {
        return ttl;
    }

    @Nullable
    String owner() {
        return owner;
    }
}
