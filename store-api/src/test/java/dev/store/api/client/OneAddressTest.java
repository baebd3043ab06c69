package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.network.TcpProxy;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a client whose only endpoint is a balancer, or a name with several addresses. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class OneAddressTest {
    private final FakeStore store = new FakeStore();
    private final FakeLeaseService.State state = new FakeLeaseService.State();
    private final FakeLeaseService leases = new FakeLeaseService(state);
    private FakeMember member;
    private TcpProxy balancer;
    private StoreClient client;

    @BeforeEach
    void start() throws IOException {
        member = FakeMember.start(store, 1, leases);
        balancer = TcpProxy.to(member.port());
        client = StoreClient.connect(balancer.endpoint()).timeout(Duration.ofSeconds(9));
        client.timeout(Duration.ofSeconds(50)).kv().get("connect").join();
    }

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        balancer.close();
        member.close();
    }

    @Test
    void aWriteWhoseResponseIsDroppedSucceedsOnceOnANewConnection() {
        balancer.dropReplies();
        balancer.silenceNext(4);

        client.kv().put("a", "1").join();

        assertThat(store.applied()).isOne();
    }

    @Test
    void aStreamedRangeLeavesASilentConnection() {
        client.kv().put("a", "1").join();
        balancer.silence();

        assertThat(client.kv().stream(Keys.prefix("a")).next().join()).hasSize(1);
    }

    @Test
    void aLeaseSurvivesABalancerThatChoosesAStoppedMemberAgainAndAgain() throws Exception {
        Lease lease = client.leases().open(Duration.ofSeconds(10)).join();
        balancer.silenceNext(4);
        balancer.silence();

        leases.await(() -> leases.messages().size() >= 2);

        assertThat(state.missed()).isEmpty();
        assertThat(lease.lost()).isNotDone();
    }

    @Test
    void aCallThatIsOnlySlowKeepsItsConnectionAndItsWholeTimeout() {
        int connections = balancer.accepted();
        member.next(FakeMember.Fault.HANG, ErrorCode.INTERNAL);

        Throwable failure =
                catchThrowable(client.timeout(Duration.ofSeconds(6)).kv().get("a")::join);

        assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
        assertThat(member.requests()).hasSize(2);
        assertThat(balancer.accepted()).isEqualTo(connections);
    }

    @Test
    void aNameIsLookedUpAgainWhileItsAddressDoesNotRespond() throws Exception {
        InetAddress good = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        InetAddress stopped = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        AtomicReference<InetAddress> next = new AtomicReference<>(stopped);
        ChannelFactory channels = new ChannelFactory(InsecureChannelCredentials.create(), 10);
        String address = "store.test:" + balancer.port();
        Dialer dialer = new Dialer(address, host -> new InetAddress[] {next.get()}, channels.hangs(), () -> false);
        Connection connection = channels.connect(new Endpoint(address, channels), dialer);
        try (ServerSocket silent = new ServerSocket()) {
            silent.bind(new InetSocketAddress(stopped, balancer.port()));
            var health = ReadinessProbe.check(connection, Duration.ofSeconds(15).toNanos());
            try (var accepted = silent.accept()) {
                next.set(good);

                assertThat(health.join()).isEqualTo(ReadinessProbe.Health.UNKNOWN);
                assertThat(accepted.isClosed()).isFalse();
            }
        } finally {
            connection.shutdownNow();
        }
    }

    @Test
    void aClientBecomesPatientIfANewConnectionDidNotHelp() {
        Hangs helped = new Hangs();
        Hangs slow = new Hangs();
        List.of(helped, slow).forEach(Hangs::retired);
        helped.succeeded();
        List.of(helped, slow).forEach(Hangs::respondedLate);

        assertThat(helped.isLikely()).isTrue();
        assertThat(helped.graceNanos(1)).isOne();
        assertThat(slow.isLikely()).isFalse();
        assertThat(slow.graceNanos(1)).isEqualTo(Duration.ofSeconds(5).toNanos());
    }
}
