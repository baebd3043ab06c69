package dev.store.api.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Lease;
import dev.store.api.client.PendingTasks;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrantResponse;
import dev.store.api.v1.LeaseGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a queue entry is removed despite races and failures. */
@Timeout(60)
class QueueEntryRefTest {
    /** Grants one lease that outlives the test. After that, the token has expired. */
    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        private final AtomicBoolean expired = new AtomicBoolean();

        @Override
        public void grant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
            if (expired.getAndSet(true)) {
                out.onError(GrpcErrors.toGrpc(expiredToken()));
                return;
            }
            out.onNext(LeaseGrantResponse.newBuilder()
                    .setLeaseId(1)
                    .setTtlMs(request.getTtlMs())
                    .build());
            out.onCompleted();
        }
    }

    private final Server member;
    private final StoreClient store;
    private final SharedLease shared;
    private final Lease lease;

    QueueEntryRefTest() throws IOException {
        member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new Leases())
                .build()
                .start();
        store = StoreClient.builder()
                .endpoints("127.0.0.1:" + member.getPort())
                .timeout(Duration.ofMinutes(1))
                .build();
        shared = new SharedLease(store.leases(), store.calls(), Duration.ofMinutes(10));
        lease = shared.use().join();
    }

    @AfterEach
    void stop() {
        store.close();
        member.shutdownNow();
    }

    private static StoreException expiredToken() {
        return new StoreException(ErrorCode.UNAUTHENTICATED, "the token has expired");
    }

    /** An entry whose removal requests the test completes. */
    private QueueEntryRef entry(BlockingQueue<CompletableFuture<?>> removals) {
        return new QueueEntryRef(new QueueEntries(store.calls()), shared, lease, "queue", "owner", token -> {
            CompletableFuture<?> removal = new CompletableFuture<>();
            removals.add(removal);
            return removal;
        });
    }

    @Test
    void aRemovalIsRetriedAfterTheGrantOfTheNextLeaseHasFailed() throws InterruptedException {
        BlockingQueue<CompletableFuture<?>> removals = new LinkedBlockingQueue<>();
        var _ = entry(removals).leave();
        removals.take().completeExceptionally(expiredToken());
        assertThat(shared.use()).failsWithin(Duration.ofMinutes(1));
        shared.release();

        removals.take().completeExceptionally(expiredToken());

        assertThat(removals.poll(30, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void anEntryIsRemovedIfTheTokenExpiresDuringTheWait() {
        BlockingQueue<CompletableFuture<?>> removals = new LinkedBlockingQueue<>();

        entry(removals).onResponse(1, expiredToken());

        assertThat(removals).hasSize(1);
    }

    @Test
    void anEntryThatAPausedMemberMayStillCreateIsRemovedRepeatedly() throws InterruptedException {
        Semaphore removals = new Semaphore(0);
        QueueEntryRef entry = new QueueEntryRef(
                new QueueEntries(store.calls(), Duration.ofMillis(1)),
                shared,
                shared.use().join(),
                "queue",
                "owner",
                token -> {
                    removals.release();
                    return CompletableFuture.completedFuture(null);
                });

        entry.onResponse(2, null);
        entry.leave().join();

        assertThat(removals.tryAcquire(5, 30, TimeUnit.SECONDS)).isTrue();
    }

    /** The cancelling thread may be delayed between requesting the entry's removal and the rest of the cleanup. */
    @Test
    void aGrantThatRacesWithTheRemovalIsReleasedByItsToken() {
        List<Long> requested = new CopyOnWriteArrayList<>();
        CompletableFuture<QueueEntryRef> place = new CompletableFuture<>();
        place.complete(new QueueEntryRef(new QueueEntries(store.calls()), shared, lease, "queue", "owner", token -> {
            requested.add(token);
            if (token > 0) {
                return CompletableFuture.completedFuture(token);
            }
            place.join().granted(7);
            place.join().onResponse(1, null);
            place.join().releaseAbandoned();
            return CompletableFuture.failedFuture(
                    new StoreException(ErrorCode.LOCK_NOT_HELD, "it had not come when the member looked"));
        }));

        assertThat(place.join().leave()).failsWithin(Duration.ofSeconds(10));

        assertThat(requested).containsExactly(0L, 7L);
    }

    @Test
    void releasesLeaveNoTimerTasksBehind() {
        for (int i = 0; i < 1_000; i++) {
            shared.release();
            assertThat(shared.use().join()).isSameAs(lease);
        }

        assertThat(PendingTasks.of(store)).isLessThan(10);
    }
}
