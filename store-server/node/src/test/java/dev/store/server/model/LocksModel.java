package dev.store.server.model;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockClient;
import dev.store.api.locks.LockSpec;
import dev.store.api.locks.LockState;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Checks locks and semaphores: mutual exclusion holds, and a client that stops waiting in any way leaves nothing
 * behind.
 */
final class LocksModel implements Model {
    private static final int THREADS = 8;
    private static final int STEPS = 25;
    private static final int PERMITS = 3;
    private static final int NAMES = 20;

    private final Set<Kind> kinds;

    private LocksModel(Set<Kind> kinds) {
        this.kinds = kinds;
    }

    static LocksModel locks() {
        return new LocksModel(EnumSet.of(Kind.ALONE, Kind.TOGETHER));
    }

    static LocksModel semaphores() {
        return new LocksModel(EnumSet.of(Kind.PERMIT));
    }

    private enum Kind {
        ALONE,
        TOGETHER,
        PERMIT;

        LockSpec of(String name) {
            LockSpec spec = switch (this) {
                case ALONE -> LockSpec.exclusive(name);
                case TOGETHER -> LockSpec.shared(name);
                case PERMIT -> LockSpec.permit(name, PERMITS);
            };
            // Longer than the test waits for leftovers, so that lease expiry cannot hide one.
            return spec.ttl(Duration.ofMinutes(2));
        }
    }

    /** Checks which grants may be held at the same time, and the order of their fencing tokens. */
    private static final class Held {
        private final Queue<String> broken = new ConcurrentLinkedQueue<>();
        private int alone;
        private int together;
        private int permits;
        private long lastAlone;

        synchronized void granted(Kind kind, HeldLock lock) {
            switch (kind) {
                case ALONE -> {
                    alone++;
                    hold(lock.token() > lastAlone, "token " + lock.token() + " after " + lastAlone);
                    lastAlone = lock.token();
                }
                case TOGETHER -> together++;
                case PERMIT -> permits++;
            }
            hold(
                    alone <= 1 && (alone == 0 || together == 0),
                    alone + " exclusive holders and shared holders: " + together);
            hold(permits <= PERMITS, permits + " permits");
        }

        synchronized void givenBack(Kind kind) {
            switch (kind) {
                case ALONE -> alone--;
                case TOGETHER -> together--;
                case PERMIT -> permits--;
            }
        }

        void hold(boolean kept, String otherwise) {
            if (!kept) {
                broken.add(otherwise);
            }
        }
    }

    @Override
    public void play(ModelEnvironment environment, long seed) {
        String name = "lock" + seed;
        Held held = new Held();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int thread = 0; thread < THREADS; thread++) {
            Random random = new Random(seed * THREADS + thread);
            LockClient mine = (thread % 2 == 0 ? environment.steady() : environment.shaken()).locks();
            String owner = "owner" + thread;
            all.add(Model.inBackground(() -> {
                for (int step = 0; step < STEPS; step++) {
                    use(mine, name, owner, held, random);
                }
            }));
        }
        all.add(Model.inBackground(() -> closeWhileWaiting(environment, name, new Random(seed))));
        environment.injectFaultsUntil(
                CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)), new Random(seed));
        Model.expect(held.broken.isEmpty(), "%s", held.broken);
        awaitEmpty(environment, name);
        giveUpAtTheGrant(environment, "own" + seed + "-", new Random(seed));
    }

    private void use(LockClient mine, String name, String owner, Held held, Random random) {
        Kind kind = List.copyOf(kinds).get(random.nextInt(kinds.size()));
        LockSpec spec = kind.of(name).atMost(Duration.ofMillis(random.nextInt(200)));
        HeldLock lock = switch (random.nextInt(5)) {
            case 0 ->
                got(Model.maybeCancel(mine.tryLock(spec), random), held)
                        .flatMap(found -> found)
                        .orElse(null);
            case 1 -> lockTwice(mine, spec.owner(owner), held, random);
            default -> got(Model.maybeCancel(mine.lock(spec), random), held).orElse(null);
        };
        if (lock == null) {
            return;
        }
        held.granted(kind, lock);
        Model.pause(random, 5);
        if (lock.owner().equals(owner)) {
            // The lock is reentrant for its owner, and closing the second grant releases only that grant.
            got(mine.lock(spec.owner(owner)), held).ifPresent(HeldLock::close);
            held.hold(
                    mine.verify(name, lock.token()).join(),
                    "token " + lock.token() + " was released by another call of " + owner);
        }
        held.givenBack(kind);
        if (random.nextBoolean()) {
            lock.close();
        } else {
            var _ = lock.unlock();
        }
    }

    /** Closes clients while they wait or just after a grant. Their leases must release everything. */
    private void closeWhileWaiting(ModelEnvironment environment, String name, Random random) {
        for (int i = 0; i < 3; i++) {
            try (StoreClient process = environment.another()) {
                LockSpec spec = kinds.iterator().next().of(name).ttl(Duration.ofSeconds(2));
                var _ = process.locks().lock(spec);
                Model.pause(random, 100);
            }
        }
    }

    /** Checks that a try-lock by the same owner does not displace a waiting call. */
    private static @Nullable HeldLock lockTwice(LockClient mine, LockSpec spec, Held held, Random random) {
        // Long enough to be granted even on a busy machine.
        CompletableFuture<HeldLock> waits = mine.lock(spec.atMost(Duration.ofSeconds(10)));
        Model.pause(random, 10);
        got(mine.tryLock(spec.atMost(Duration.ZERO)), held)
                .flatMap(found -> found)
                .ifPresent(HeldLock::close);
        return got(waits, held).orElse(null);
    }

    /** The result of a wait; empty if it was cancelled or timed out. */
    private static <T> Optional<T> got(CompletableFuture<T> asked, Held held) {
        try {
            return Optional.of(asked.join());
        } catch (CompletionException | CancellationException e) {
            Throwable cause = GrpcErrors.unwrap(e);
            held.hold(isAbandoned(cause), "the request failed with " + cause);
            return Optional.empty();
        }
    }

    /** Whether the call was cancelled, timed out, or could not reach a member in time. */
    private static boolean isAbandoned(Throwable cause) {
        ErrorCode code = GrpcErrors.fromGrpc(cause).code();
        return cause instanceof CancellationException
                || cause instanceof TimeoutException
                || code == ErrorCode.WAIT_TIMEOUT
                || code == ErrorCode.DEADLINE_EXCEEDED
                || code.retryable();
    }

    /** Cancels a request just as it is granted. The lock is uncontended, so the time of the grant is predictable. */
    private void giveUpAtTheGrant(ModelEnvironment environment, String names, Random random) {
        LockClient mine = environment.steady().locks();
        Kind kind = kinds.iterator().next();
        long grantNanos = 5_000_000;
        for (int step = 0; step < 10 * NAMES; step++) {
            long asked = System.nanoTime();
            CompletableFuture<HeldLock> lock = mine.lock(kind.of(names + step % NAMES));
            LockSupport.parkNanos((long) (grantNanos * (0.7 + 0.4 * random.nextDouble())));
            if (lock.cancel(true)) {
                // The grant would have come a little later.
                grantNanos += grantNanos / 20;
            } else {
                grantNanos = Math.max(500_000, Math.min(grantNanos, System.nanoTime() - asked) * 19 / 20);
                lock.join().close();
            }
        }
        for (int name = 0; name < NAMES; name++) {
            awaitEmpty(environment, names + name);
        }
    }

    private static void awaitEmpty(ModelEnvironment environment, String name) {
        LockClient locks = environment.steady().locks();
        try {
            TestCluster.await("no holder or waiter of " + name, () -> {
                LockState state = locks.describe(name).join();
                return state.holders().isEmpty() && state.waiters().isEmpty();
            });
        } catch (AssertionError e) {
            LockState state = locks.describe(name).join();
            List<Boolean> held = state.holders().stream()
                    .map(holder -> locks.verify(name, holder.token()).join())
                    .toList();
            throw new AssertionError(e.getMessage() + ", but " + state + ", verified: " + held, e);
        }
    }
}
