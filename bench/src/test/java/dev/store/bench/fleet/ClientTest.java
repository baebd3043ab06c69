package dev.store.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.harness.Await;
import dev.store.network.TcpProxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a simulated application chooses among members that never respond. */
@Tag("slow")
class ClientTest {
    private static final int TIMEOUT_MILLIS = 30_000;

    @Test
    void withoutASpareFileAFailedCallMovesToAnotherOpenConnection() throws Exception {
        var method = DiscoveryGrpc.getHeartbeatStreamMethod();
        try (ServerSocket first = listen();
                ServerSocket second = listen();
                ServerSocket third = listen();
                Generator generator =
                        new Generator(List.of(endpoint(first), endpoint(second), endpoint(third)), null)) {
            Client client = new Client(generator, "127.0.0.1", 0, null);
            Set<Integer> tried = new HashSet<>();
            ServerSocket next = generator.get(() -> {
                generator.maxExtraConnections = 1;
                client.openInTurn(tried, method, response -> {}, error -> {});
                client.openInTurn(tried, method, response -> {}, error -> {});
                return client.member() == 1 ? second : third;
            });
            CompletableFuture<StoreException> failure = new CompletableFuture<>();
            generator.run(() -> {
                // The last member has its turn, so both calls need one of the two connections.
                client.openInTurn(tried, method, response -> {}, error -> {}).timeOut();
                client.open(method, response -> {}, failure::complete);
            });

            try (Socket accepted = next.accept()) {
                accepted.setSoTimeout(TIMEOUT_MILLIS);
                assertThat(accepted.getInputStream().read()).isNotNegative();
            }

            assertThat(failure.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).code())
                    .isEqualTo(ErrorCode.UNREACHABLE);
        }
    }

    @Test
    void afterAnOutageAnApplicationWaitsForOneMemberAndThenMovesOn() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                TcpProxy first = TcpProxy.to(silent.getLocalPort());
                TcpProxy second = TcpProxy.to(silent.getLocalPort());
                Generator generator = new Generator(List.of(first.endpoint(), second.endpoint()), null)) {
            List<TcpProxy> members = List.of(first, second);
            members.forEach(member -> member.refuse(true));
            Profile profile = Profile.of(0, 100, Duration.ofSeconds(15));
            Client client = new Client(generator, "127.0.0.1", 0, null);
            generator.run(() -> {
                new StoreRegistrar(client, profile)
                        .onRegistered(System.nanoTime() - profile.ttl().toNanos());
                new StoreSubscriber(client, profile, false).start();
            });
            Await.until(Await.TIMEOUT, "the outage", () -> first.refused() > 2 && second.refused() > 2);

            long back = System.nanoTime();
            members.forEach(member -> member.refuse(false));
            Await.until(Await.TIMEOUT, "a second connection", () -> first.accepted() + second.accepted() > 1);

            // The wait lasts 9 s, and may have begun just before. No other timeout exceeds 6.25 s.
            assertThat(Duration.ofNanos(System.nanoTime() - back)).isGreaterThan(Duration.ofMillis(7_500));
            generator.run(client::close);
        }
    }

    private static ServerSocket listen() throws Exception {
        ServerSocket member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        member.setSoTimeout(TIMEOUT_MILLIS);
        return member;
    }

    private static String endpoint(ServerSocket member) {
        return "127.0.0.1:" + member.getLocalPort();
    }
}
