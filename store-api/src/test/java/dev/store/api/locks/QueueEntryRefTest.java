package dev.store.api.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Lease;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the race between a lock grant and the removal of its queue entry. */
@Timeout(60)
class QueueEntryRefTest {
    /** Grants leases that outlive the test. */
    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        @Override
        public void grant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
            out.onNext(LeaseGrantResponse.newBuilder()
                    .setLeaseId(1)
                    .setTtlMs(request.getTtlMs())
                    .build());
            out.onCompleted();
        }
    }

    /** The cancelling thread may be delayed between requesting the entry's removal and the rest of the cleanup. */
    @Test
    void aGrantThatRacesWithTheRemovalIsReleasedByItsToken() throws IOException {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new Leases())
                .build()
                .start();
        try (StoreClient store = StoreClient.connect("127.0.0.1:" + member.getPort())) {
            SharedLease shared = new SharedLease(store.leases(), store.calls(), Duration.ofMinutes(10));
            Lease lease = shared.use().join();
            List<Long> requested = new CopyOnWriteArrayList<>();
            CompletableFuture<QueueEntryRef> place = new CompletableFuture<>();
            place.complete(
                    new QueueEntryRef(new QueueEntries(store.calls()), shared, lease, "queue", "owner", token -> {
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
        } finally {
            member.shutdownNow();
        }
    }
}
