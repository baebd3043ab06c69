package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseKeepAliveRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that leases are renewed on time, in batches and across failures, and that their loss is reported. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class KeepAliveTest {
    private final FakeLeaseService.State state = new FakeLeaseService.State();
    private final FakeLeaseService first = new FakeLeaseService(state);
    private final FakeLeaseService second = new FakeLeaseService(state);
    private FakeMember one;
    private FakeMember two;
    private StoreClient client;

    @BeforeEach
    void start() throws IOException {
        FakeStore store = new FakeStore();
        one = FakeMember.start(store, 1, first);
        two = FakeMember.start(store, 2, second);
        client = StoreClient.builder()
                .endpoints(List.of(one.endpoint(), two.endpoint()))
                .timeout(Duration.ofSeconds(30))
                .inOrder()
                .build();
        // The first call of a JVM can take longer than a short lease lives.
        client.kv().get("connect").join();
    }

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        one.close();
        two.close();
    }

    @Test
    void manyLeasesAreRenewedInOneMessageOnOneStream() throws Exception {
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            leases.add(client.leases().open(Duration.ofSeconds(6)).join());
        }

        first.await(() -> first.messages().stream()
                        .mapToInt(LeaseKeepAliveRequest::getLeaseIdsCount)
                        .sum()
                >= 400);

        assertThat(first.opened()).isEqualTo(1);
        assertThat(first.messages()).hasSizeLessThan(60);
        assertThat(state.missed()).isEmpty();
        assertThat(leases).allMatch(lease -> lease.remaining().compareTo(Duration.ofSeconds(2)) > 0);
    }

    @Test
    void eachNamespaceHasSeparateMessages() throws Exception {
        client.leases().open(Duration.ofSeconds(3)).join();
        client.namespace("payments").leases().open(Duration.ofSeconds(3)).join();

        first.await(() -> first.messages().size() >= 4);

        assertThat(first.messages())
                .extracting(LeaseKeepAliveRequest::getNamespace)
                .contains("", "payments");
        assertThat(first.messages()).allMatch(message -> message.getLeaseIdsCount() == 1);
    }

    @Test
    void onlyTheDeniedLeaseOfAMessageIsLost() {
        Lease denied = client.leases().open(Duration.ofSeconds(6)).join();
        Lease own = client.leases().open(Duration.ofSeconds(6)).join();
        first.deny(denied.id());
        second.deny(denied.id());

        assertThat(denied.lost().join().code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(own.remaining()).isGreaterThan(Duration.ofSeconds(1));
    }

    @Test
    void aDeniedLeaseDoesNotHoldUpTheLeasesOfAnotherNamespace() {
        Lease denied = client.leases().open(Duration.ofSeconds(8)).join();
        first.deny(denied.id());
        second.deny(denied.id());
        Lease own = client.namespace("payments")
                .leases()
                .open(Duration.ofSeconds(4))
                .join();

        assertThat(denied.lost().join().code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(own.lost()).isNotDone();
    }

    @Test
    void aBrokenStreamIsReplacedBeforeALeaseCanExpire() throws Exception {
        Lease lease = client.leases().open(Duration.ofSeconds(6)).join();
        first.await(() -> first.messages().size() == 1);

        first.breakAll();
        second.await(() -> second.messages().size() >= 2);

        assertThat(state.missed()).isEmpty();
        assertThat(lease.lost()).isNotDone();
    }

    @Test
    void anUnresponsiveMemberIsReplacedInTime() throws Exception {
        first.silent(true);

        Lease lease = client.leases().open(Duration.ofSeconds(6)).join();
        second.await(() -> second.messages().size() >= 2);

        assertThat(state.missed()).isEmpty();
        assertThat(lease.lost()).isNotDone();
    }

    @Test
    void leasesOutliveAHangingMemberAndOneThatWaitsForIt() throws Exception {
        first.silent(true);
        second.silent(true);
        FakeLeaseService third = new FakeLeaseService(state);
        FakeMember three = FakeMember.start(new FakeStore(), 3, third);
        try (StoreClient wide = StoreClient.builder()
                .endpoints(List.of(one.endpoint(), two.endpoint(), three.endpoint()))
                .inOrder()
                .build()) {
            Lease lease = wide.leases().open(Duration.ofSeconds(6)).join();
            third.await(() -> !third.messages().isEmpty());

            // More than half of the TTL is left, which allows for a member that responds late.
            assertThat(lease.remaining()).isGreaterThan(Duration.ofMillis(1_500));
            third.await(() -> third.messages().size() >= 2);
            assertThat(state.missed()).isEmpty();
            assertThat(lease.lost()).isNotDone();
        } finally {
            three.close();
        }
    }

    @Test
    void aLateResponseStillRenewsTheLease() throws Exception {
        first.late(Duration.ofMillis(1_500));
        second.silent(true);

        Lease lease = client.leases().open(Duration.ofSeconds(6)).join();
        first.await(() -> first.messages().size() >= 3);

        assertThat(state.missed()).isEmpty();
        assertThat(lease.lost()).isNotDone();
    }

    @Test
    void hedgingKeepsTheStreamToTheFirstMemberOpen() throws Exception {
        first.late(Duration.ofMillis(4_500));
        second.silent(true);
        FakeMember three = FakeMember.start(new FakeStore(), 3, new FakeLeaseService(state).silent(true));
        FakeMember four = FakeMember.start(new FakeStore(), 4, new FakeLeaseService(state).silent(true));
        try (StoreClient wide = StoreClient.builder()
                .endpoints(List.of(one.endpoint(), two.endpoint(), three.endpoint(), four.endpoint()))
                .inOrder()
                .build()) {
            Lease lease = wide.leases().open(Duration.ofSeconds(10)).join();

            first.await(() -> first.lateResponses() > 0);

            assertThat(lease.lost()).isNotDone();
        } finally {
            three.close();
            four.close();
        }
    }

    @Test
    void aLeaseThatTheClusterRemovedIsLost() throws Exception {
        Lease lease = client.leases().open(Duration.ofSeconds(1)).join();
        state.remove(lease.id());

        StoreException cause = lease.lost().get(10, TimeUnit.SECONDS);

        assertThat(cause.code()).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void anUnacknowledgedLeaseIsLostAfterItsTtl() throws Exception {
        first.silent(true);
        second.silent(true);
        Lease lease = client.leases().open(Duration.ofSeconds(3)).join();

        StoreException cause = lease.lost().get(10, TimeUnit.SECONDS);

        assertThat(cause).hasMessageContaining("may have expired");
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void aLeaseMadeElsewhereCanBeKeptAlive() throws Exception {
        long id = client.leases().grant(Duration.ofSeconds(3)).join().id();

        Lease lease = client.leases().keepAlive(id).join();
        first.await(() -> first.messages().size() >= 3);

        assertThat(lease.ttl()).isEqualTo(Duration.ofSeconds(3));
        assertThat(lease.lost()).isNotDone();
    }

    @Test
    void keepingAliveALeaseThatDoesNotExistFails() {
        Throwable failure = catchThrowable(() -> client.leases().keepAlive(4711).join());

        assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
    }

    @Test
    void keepingAliveAnotherCallersLeaseFailsAtTheFirstDenial() {
        long id = client.leases().grant(Duration.ofSeconds(60)).join().id();
        first.deny(id);
        second.deny(id);

        StoreException denial = GrpcErrors.fromGrpc(
                catchThrowable(() -> client.leases().keepAlive(id).join()));

        assertThat(denial.code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(denial).hasMessageNotContaining("may have expired");
        assertThat(first.messages().size() + second.messages().size()).isEqualTo(1);
    }

    @Test
    void closingALeaseRevokesItAndTheLastOneClosesTheStream() throws Exception {
        Lease lease = client.leases().open(Duration.ofSeconds(3)).join();
        first.await(() -> first.messages().size() >= 1);

        lease.close();

        assertThat(state.exists(lease.id())).isFalse();
        first.await(() -> first.open() == 0);
        assertThat(lease.lost()).isNotDone();
    }

    @Test
    void aLeaseThatIsLetGoIsNotRenewedAndNotRevoked() throws Exception {
        Lease lease = client.leases().open(Duration.ofSeconds(3)).join();
        first.await(() -> first.messages().size() >= 1);

        lease.letGo();

        first.await(() -> first.open() == 0);
        assertThat(state.exists(lease.id())).isTrue();
    }

    @Test
    void anAbandonedLeaseIsNotKeptAlive() throws Exception {
        // The grant needs this lock, so it cannot complete before the cancellation.
        synchronized (state) {
            assertThat(client.leases().open(Duration.ofMinutes(10)).cancel(true))
                    .isTrue();
        }
        first.await(() -> state.ended(101));

        long id = client.leases().grant(Duration.ofMinutes(10)).join().id();
        first.silent(true);
        CompletableFuture<Lease> kept = client.leases().keepAlive(id);
        first.await(() -> first.open() == 1);
        kept.cancel(true);
        first.await(() -> first.open() == 0);
        assertThat(state.exists(id)).isTrue();
    }

    @Test
    void closingTheClientLosesItsLeases() throws Exception {
        Lease lease = client.leases().open(Duration.ofSeconds(10)).join();

        client.close();

        assertThat(lease.lost().get(10, TimeUnit.SECONDS).code()).isEqualTo(ErrorCode.CANCELED);
    }
}
