package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.discovery.Registration;
import dev.store.api.error.ErrorCode;
import io.grpc.InsecureServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a client waits for a busy member after all members were unreachable, and still leaves a faulty one in time. */
@Order(1)
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class RestartTest {
    /** The wait for a member leaves about 6 s of this TTL. */
    private static final Duration SHORT_TTL = Duration.ofSeconds(15);

    /** The wait for a member lasts at least 15 s with this TTL. */
    private static final Duration LONG_TTL = Duration.ofSeconds(24);

    /** Longer than any timeout of a heartbeat or a keepalive outside that wait. */
    private static final Duration BUSY = Duration.ofSeconds(7);

    /** The state of the first member that the client reaches. */
    enum Fault {
        /** It accepts the connection and never serves it, like a stopped process. */
        HANGS,
        /** It serves the connection, and never responds to a call. */
        HANGS_WHEN_CONNECTED,
        /** It refuses every call, like a member that is cut off from the others. */
        HAS_NO_LEADER
    }

    private final RestartingCluster cluster = new RestartingCluster();

    @AfterEach
    void stop() throws InterruptedException {
        cluster.close();
    }

    @Test
    void heartbeatsSubscriptionsAndWatchesShareOneConnectionToABusyMember() throws Exception {
        try (StoreClient client =
                cluster.start(InsecureServerCredentials.create()).build()) {
            client.services().register(instance(LONG_TTL)).join();
            client.services().watch("s", update -> {});
            client.watch().prefix("k").start(events -> {});

            RestartingCluster.Member member = cluster.restart(LONG_TTL.dividedBy(3));
            Thread.sleep(BUSY.toMillis());
            cluster.resume(any -> true);

            cluster.await(() -> member.calls("HeartbeatStream") > 0 && member.calls("Subscribe") > 0);
            cluster.await(() -> member.calls("Watch") > 0);
            assertThat(cluster.connections()).isOne();
        }
    }

    @Test
    void keepalivesWaitForTheTlsHandshakeOfABusyMember(@TempDir Path directory) throws Exception {
        TestCa authority = new TestCa(directory, "authority");
        try (StoreClient client = cluster.start(authority.server(authority.issue("n", "localhost"), ClientAuth.NONE))
                .authorities(authority.ca)
                .serverName("localhost")
                .build()) {
            long id = client.leases().grant(Duration.ofMinutes(5)).join().id();
            cluster.stop();
            var kept = client.leases().keepAlive(id);

            cluster.restart(Duration.ZERO);
            // Longer than the hedging delay, and well below the 10 s that Netty gives a handshake.
            Thread.sleep(3_000);
            cluster.resume(any -> true);

            kept.join();
            assertThat(cluster.connections()).isOne();
        }
    }

    @Test
    void theClientStaysWithAMemberThatIsStillStarting() throws Exception {
        try (StoreClient client =
                cluster.start(InsecureServerCredentials.create()).build()) {
            client.services().register(instance(LONG_TTL)).join();
            client.services().watch("s", update -> {});
            client.watch().prefix("k").start(events -> {});

            RestartingCluster.Member member = cluster.restart(LONG_TTL.dividedBy(3));
            member.refuse(ErrorCode.NOT_READY);
            cluster.resume(any -> true);

            cluster.await(() -> member.calls("HeartbeatStream") > 1 && member.calls("Subscribe") > 1);
            cluster.await(() -> member.calls("Watch") > 1);
            assertThat(cluster.connections()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFaultyMemberCostsNoInstance(Fault fault) throws Exception {
        try (StoreClient client =
                cluster.start(InsecureServerCredentials.create()).build()) {
            client.services().register(instance(SHORT_TTL)).join();

            RestartingCluster.Member member = cluster.restart(Duration.ZERO);
            inject(fault, member);

            cluster.await(() -> cluster.callsElsewhere(member, "HeartbeatStream") > 0);
            assertThat(cluster.sinceRestart()).isLessThan(SHORT_TTL);
        }
    }

    /** A lock is held by a lease that is renewed in the same way. */
    @ParameterizedTest
    @EnumSource
    void aFaultyMemberCostsNoLease(Fault fault) throws Exception {
        try (StoreClient client =
                cluster.start(InsecureServerCredentials.create()).build()) {
            Lease lease = client.leases().open(LONG_TTL).join();

            inject(fault, cluster.restart(Duration.ZERO));

            // The outage began with a renewal, when a third of the TTL had passed. Only a later one leaves more.
            cluster.await(() -> lease.lost().isDone()
                    || lease.remaining().compareTo(LONG_TTL.multipliedBy(2).dividedBy(3)) > 0);
            assertThat(lease.lost()).isNotDone();
            assertThat(cluster.leases.missed()).isEmpty();
            lease.letGo();
        }
    }

    @Test
    void aCallDoesNotWaitForAHungMember() throws Exception {
        try (StoreClient client =
                cluster.start(InsecureServerCredentials.create()).build()) {
            client.services().watch("s", update -> {});

            inject(Fault.HANGS, cluster.restart(Duration.ZERO));

            assertThat(client.timeout(Duration.ofSeconds(15)).kv().get("k")).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    private void inject(Fault fault, RestartingCluster.Member member) {
        Predicate<RestartingCluster.Member> resumed = any -> any != member || fault != Fault.HANGS;
        if (fault == Fault.HAS_NO_LEADER) {
            member.refuse(ErrorCode.NO_LEADER);
        } else {
            member.ignoreCalls();
        }
        cluster.resume(resumed);
    }

    private static Registration instance(Duration ttl) {
        return Registration.of("s", "h", "1").address("127.0.0.1").ttl(ttl);
    }
}
