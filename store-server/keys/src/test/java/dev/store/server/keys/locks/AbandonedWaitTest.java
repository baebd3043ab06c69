package dev.store.server.keys.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.Barrier;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockClient;
import dev.store.api.locks.LockSpec;
import dev.store.api.locks.LockState;
import dev.store.api.v1.ReadOptions;
import dev.store.network.TcpProxy;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.testing.Seeds;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a client leaves the queue however it stops waiting. Each client holds another lock throughout, so that its
 * lease stays alive and lease expiry cannot hide a leaked entry.
 */
@Timeout(120)
@Order(2) // Its long waits would otherwise come last.
@Tag("slow")
class AbandonedWaitTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TcpProxy door;
    private static StoreClient other;
    private static StoreClient mine;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of());
        String direct = cluster.node(0).clientEndpoint();
        door = TcpProxy.to(Integer.parseInt(direct.substring(direct.lastIndexOf(':') + 1)));
        other = StoreClient.connect(direct);
        // The first endpoint can hang. The second is the same member by another route.
        mine = StoreClient.builder()
                .endpoints(List.of(door.endpoint(), direct))
                .inOrder()
                .timeout(Duration.ofSeconds(2))
                .build();
        // On a busy machine, the first connection takes longer than the call timeout.
        TestCluster.await("connected", () -> !isFailure(mine.locks().lock("beside")));
    }

    @AfterAll
    static void stop() {
        other.close();
        mine.close();
        door.close();
        cluster.close();
    }

    private static String name(TestInfo test) {
        return test.getTestMethod().orElseThrow().getName();
    }

    private static LockClient keeping(StoreClient client) {
        LockClient locks = client.locks();
        locks.lock(LockSpec.shared("kept")).join();
        return locks;
    }

    private static void awaitQueue(String name, int holders, int waiters) {
        TestCluster.await(name + ": " + holders + " holders, " + waiters + " waiters", () -> {
            LockState state = other.locks().describe(name).join();
            return state.holders().size() == holders && state.waiters().size() == waiters;
        });
    }

    @Test
    void anyAbortedWaitLeavesTheQueue(TestInfo test) {
        String name = name(test);
        HeldLock held = other.locks().lock(name).join();
        LockClient locks = keeping(mine);

        CompletableFuture<?> tried = locks.tryLock(LockSpec.exclusive(name).atMost(LONG));
        awaitQueue(name, 1, 1);
        tried.cancel(true);
        awaitQueue(name, 1, 0);

        CompletableFuture<?> limited = locks.lock(name).orTimeout(300, TimeUnit.MILLISECONDS);
        assertThatThrownBy(limited::get)
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(TimeoutException.class);
        awaitQueue(name, 1, 0);

        CompletableFuture<HeldLock> completed = locks.lock(name);
        awaitQueue(name, 1, 1);
        completed.complete(held);
        awaitQueue(name, 1, 0);
        held.close();
        awaitQueue(name, 0, 0);
    }

    @Test
    void waitThatIsCanceledWhileItsMemberHangsLeavesTheQueue(TestInfo test) {
        String name = name(test);
        HeldLock held = other.locks().lock(name).join();
        CompletableFuture<HeldLock> waits = keeping(mine).lock(name);
        awaitQueue(name, 1, 1);

        door.hang(true);
        try {
            waits.cancel(true);
            awaitQueue(name, 1, 0);
        } finally {
            door.hang(false);
        }
        held.close();
        awaitQueue(name, 0, 0);
    }

    @Test
    void waitTimesOutEvenIfItsMemberHangs(TestInfo test) {
        String name = name(test);
        HeldLock held = other.locks().lock(name).join();
        CompletableFuture<?> waits =
                keeping(mine).tryLock(LockSpec.exclusive(name).atMost(Duration.ofMillis(500)));

        door.hang(true);
        try {
            assertThat(waits).succeedsWithin(Duration.ofSeconds(20));
        } finally {
            door.hang(false);
        }
        awaitQueue(name, 1, 0);
        held.close();
    }

    @Test
    void threadThatIsInterruptedWhileItWaitsLeavesTheQueue(TestInfo test) throws Exception {
        String name = name(test);
        LockClient locks = keeping(mine);
        LockSpec spec = LockSpec.exclusive(name);
        // Others wait while the work is done.
        locks.holding(spec, lock -> {
            CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
            Thread waits = new Thread(() -> {
                try {
                    interrupted.complete(other.locks().holding(spec, second -> false));
                } catch (Exception e) {
                    interrupted.complete(e instanceof InterruptedException);
                }
            });
            waits.start();
            awaitQueue(name, 1, 1);

            waits.interrupt();

            awaitQueue(name, 1, 0);
            assertThat(interrupted).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
            assertThat(other.locks().tryLock(name, Duration.ofMillis(50)).join())
                    .isEmpty();
            return lock;
        });
        awaitQueue(name, 0, 0);
        assertThatThrownBy(() -> locks.holding(spec, lock -> {
                    throw new IOException("of the work");
                }))
                .isInstanceOf(IOException.class);
        awaitQueue(name, 0, 0);
    }

    @Test
    void failedUnlockIsRetriedLater(TestInfo test) {
        String name = name(test);
        try (StoreClient alone = StoreClient.builder()
                .endpoints(door.endpoint())
                .timeout(Duration.ofMillis(500))
                .build()) {
            TestCluster.await("connected", () -> !isFailure(alone.locks().lock("warm")));
            LockClient locks = keeping(alone);
            HeldLock held = locks.lock(name).join();
            door.hang(true);
            held.close();
            door.hang(false);
            awaitQueue(name, 0, 0);
            held.unlock().join(); // The lock is free, as requested.
        }
    }

    private static boolean isFailure(CompletableFuture<?> call) {
        return call.handle((done, failure) -> failure != null).join();
    }

    @Test
    @ExtendWith(Seeds.class)
    void cancelingAtTheMomentOfTheGrantLeavesNoLock(TestInfo test) {
        LockClient locks = keeping(mine);
        Random random = new Random(Seeds.orElse(7));
        for (int i = 0; i < 40; i++) {
            String name = name(test) + i;
            HeldLock held = other.locks().lock(name).join();
            CompletableFuture<HeldLock> waits = locks.lock(name);
            awaitQueue(name, 1, 1);
            CompletableFuture<Void> free = held.unlock();
            LockSupport.parkNanos(random.nextInt(4_000_000));
            if (!waits.cancel(true)) {
                waits.join().close();
            }
            free.join();
        }
        for (int i = 0; i < 40; i++) {
            awaitQueue(name(test) + i, 0, 0);
        }
    }

    @Test
    void lockOfOneOwnerIsHeldUntilTheLastOfItsHandlesIsClosed(TestInfo test) {
        LockClient locks = keeping(mine);
        LockSpec spec = LockSpec.exclusive(name(test)).owner("worker");
        HeldLock outer = locks.lock(spec).join();
        HeldLock inner = locks.lock(spec).join();
        assertThat(inner.token()).isEqualTo(outer.token());

        inner.close();
        inner.close();
        assertThat(code(inner.unlock())).isEqualTo(ErrorCode.LOCK_NOT_HELD);
        assertThat(locks.verify(outer.name(), outer.token()).join()).isTrue();

        outer.close();
        assertThat(locks.verify(outer.name(), outer.token()).join()).isFalse();
        assertThat(code(outer.unlock())).isEqualTo(ErrorCode.LOCK_NOT_HELD);
        // The same owner can lock again at once.
        locks.lock(spec).join().unlock().join();
    }

    @Test
    void tryLockDoesNotDisplaceTheOwnersWaitingCall(TestInfo test) {
        HeldLock held = other.locks().lock(name(test)).join();
        LockClient locks = keeping(mine);
        LockSpec spec = LockSpec.exclusive(name(test)).owner("worker");
        CompletableFuture<HeldLock> waits = locks.lock(spec);
        awaitQueue(name(test), 1, 1);

        assertThat(locks.tryLock(spec.atMost(Duration.ZERO)).join()).isEmpty();

        held.close();
        waits.join().close();
    }

    private static long parties(String barrier) {
        KeyRange range = KeyRange.prefix(ScopedKey.prefix(ScopedKey.DEFAULT_NAMESPACE, ScopedKey.RECORD_AREA)
                .concat(BarrierCommands.partiesPrefix(barrier)));
        try (KeyspaceView view = cluster.node(0)
                .server()
                .replica()
                .read(ReadOptions.getDefaultInstance(), LONG)
                .join()) {
            return view.count(range, 0);
        }
    }

    private static ErrorCode code(CompletableFuture<?> call) {
        return call.handle((done, failure) -> GrpcErrors.fromGrpc(failure).code())
                .join();
    }

    @Test
    void partyThatIsCanceledDoesNotCount(TestInfo test) {
        String name = name(test);
        LockClient locks = keeping(mine);
        locks.barrier(name, 2).enter(LONG).cancel(true);
        CompletableFuture<Void> canceled = locks.barrier(name, 2).enter();
        TestCluster.await("the party has entered", () -> parties(name) > 0 || canceled.isDone());
        canceled.cancel(true);
        TestCluster.await("the party has left", () -> parties(name) == 0);

        Barrier second = other.locks().barrier(name, 2);
        assertThat(code(second.enter(Duration.ofMillis(300)))).isEqualTo(ErrorCode.WAIT_TIMEOUT);

        Barrier third = locks.barrier(name, 2);
        CompletableFuture.allOf(second.enter(), third.enter()).join();
        CompletableFuture.allOf(second.leave(), third.leave()).join();
    }

    @Test
    @ExtendWith(Seeds.class)
    void timeoutThatRacesTheLastPartyIsAtomic(TestInfo test) {
        Random random = new Random(Seeds.orElse(11));
        int passed = 0;
        long limitMs = 30;
        for (int i = 0; i < 40; i++) {
            String name = name(test) + i;
            Barrier first = mine.locks().barrier(name, 2);
            Barrier second = other.locks().barrier(name, 2);
            CompletableFuture<Void> early = first.enter(Duration.ofMillis(limitMs));
            LockSupport.parkNanos(20_000_000 + random.nextInt(16_000_000));
            CompletableFuture<Void> late = second.enter(Duration.ofMillis(5 * limitMs));
            boolean firstIn = !isFailure(early);
            boolean secondIn = !isFailure(late);
            assertThat(secondIn).as(name).isEqualTo(firstIn);
            if (firstIn) {
                passed++;
                CompletableFuture.allOf(first.leave(), second.leave()).join();
            }
            // Adapt the timeout so that it stays close to the race, whatever the speed of the machine.
            limitMs = Math.max(20, firstIn ? limitMs - 5 : limitMs + 10);
        }
        assertThat(passed).as("rounds in which both passed, of 40").isBetween(1, 40);
    }
}
