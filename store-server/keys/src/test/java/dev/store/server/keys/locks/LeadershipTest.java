package dev.store.server.keys.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.Bytes;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LeaderWork;
import dev.store.api.locks.Leadership;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests leader election with the Java client. */
@Timeout(120)
class LeadershipTest {
    private static final Bytes VALUE = Bytes.of("here");

    @TempDir
    Path directory;

    private final AtomicInteger atWork = new AtomicInteger();
    private final AtomicReference<HeldLock> held = new AtomicReference<>();
    private TestCluster cluster;
    private StoreClient one;
    private StoreClient two;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of());
        one = cluster.node(0).connect();
        two = cluster.node(0).connect();
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
        cluster.close();
    }

    /** Works until it is interrupted. */
    private void work(HeldLock lock) throws InterruptedException {
        held.set(lock);
        atWork.incrementAndGet();
        try {
            new CountDownLatch(1).await();
        } finally {
            atWork.decrementAndGet();
        }
    }

    @Test
    void lostOrResignedLeadershipPassesOnAndReturns() {
        Leadership first = one.locks().lead("e", VALUE, this::work);
        TestCluster.await("the first leads", first::leads);
        try (Leadership second = two.locks().lead("e", VALUE, this::work)) {
            TestCluster.await(
                    "the second waits",
                    () -> one.locks().describe("e").join().waiters().size() == 1);
            TestCluster.await("the leader's task is running", () -> held.get() != null);
            one.leases().revoke(Objects.requireNonNull(held.get()).leaseId()).join();
            TestCluster.await("the second leads", second::leads);
        }
        TestCluster.await("the first leads again", first::leads);
        first.close();

        assertThat(first.leads()).isFalse();
        assertThat(one.locks().describe("e").join().holders()).isEmpty();
        assertThat(atWork).hasValue(0);
    }

    @Test
    void workThatReturnsOrFailsIsDoneAgainUnderANewerToken() {
        AtomicInteger rounds = new AtomicInteger();
        AtomicReference<Long> last = new AtomicReference<>(0L);
        LeaderWork work = lock -> {
            assertThat(lock.token()).isGreaterThan(last.getAndSet(lock.token()));
            Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {});
            if (rounds.incrementAndGet() == 2) {
                throw new IllegalStateException("failed once");
            }
        };
        try (Leadership leadership = one.locks().lead("e", VALUE, work)) {
            TestCluster.await("several rounds", () -> rounds.get() >= 4);
        }
    }

    @Test
    void workIsInterruptedWhenItsLockIsLost() throws Exception {
        HeldLock lock = one.locks().lock("w").join();
        assertThat(lock.during(() -> "done")).isEqualTo("done");

        assertThatThrownBy(() -> lock.during(() -> {
                    one.leases().revoke(lock.leaseId()).join();
                    return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                }))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LOCK_LOST));
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void anErrorThatPreventsTheCampaignIsReported() throws InterruptedException {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        ThreadGroup group = new ThreadGroup("application") {
            @Override
            public void uncaughtException(Thread thread, Throwable error) {
                reported.complete(error);
            }
        };
        Thread application = new Thread(group, () -> one.locks().lead("e".repeat(10_000), VALUE, this::work));
        application.start();
        application.join();

        assertThat(reported).succeedsWithin(Duration.ofSeconds(30)).isInstanceOf(StoreException.class);
    }
}
