package dev.store.server.core.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on connections. */
class SocketsTest {
    private long nanos;
    private final Sockets sockets = new Sockets(10, 100_000, () -> nanos);

    private EmbeddedChannel connect() {
        assertThat(sockets.tryOpen()).isTrue();
        EmbeddedChannel connection = new EmbeddedChannel();
        sockets.track(connection);
        return connection;
    }

    @Test
    void aFullMemberAdmitsHeartbeatsAndAdministrationAndClosesOnlyIdleConnections() {
        for (int i = 0; i < 10; i++) {
            sockets.begin(connect(), WorkClass.SUBSCRIPTION);
        }
        EmbeddedChannel surplus = connect();
        assertThatThrownBy(() -> sockets.begin(surplus, WorkClass.CHANGE))
                .hasMessageContaining("connections in use: 10");
        sockets.begin(connect(), WorkClass.HEARTBEAT);
        EmbeddedChannel silent = connect();
        surplus.runPendingTasks();
        assertThat(surplus.isOpen()).isFalse();
        assertThat(sockets.tryOpen())
                .as("a new connection has time for its first call")
                .isFalse();

        nanos += 1_000_000_000L;
        sockets.begin(connect(), WorkClass.ADMINISTRATION);

        silent.runPendingTasks();
        assertThat(silent.isOpen()).isFalse();
        assertThat(sockets.size()).isEqualTo(12);
    }

    @Test
    void theFileLimitLowersTheCapacity() {
        assertThat(new Sockets(13_000, 20_000, () -> 0).capacity()).isEqualTo(13_000);
        assertThat(new Sockets(13_000, 1_024, () -> 0).capacity()).isBetween(400, 512);
    }

    @Test
    void heartbeatsOverTheReserveTakeTurns() {
        for (int i = 0; i < 11; i++) {
            sockets.begin(connect(), WorkClass.HEARTBEAT);
        }
        EmbeddedChannel overflow = connect();
        sockets.begin(overflow, WorkClass.HEARTBEAT);
        assertThatThrownBy(() -> sockets.begin(overflow, WorkClass.SUBSCRIPTION))
                .hasMessageContaining("connections in use");

        nanos += 1_000_000_000L;
        sockets.begin(connect(), WorkClass.HEARTBEAT);

        overflow.runPendingTasks();
        assertThat(overflow.isOpen()).isFalse();
    }

    @Test
    void blockingQueriesTakeNoRoomFromGrpc() {
        List<EmbeddedChannel> queries = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            queries.add(connect());
            sockets.beginHttp(queries.get(i), WorkClass.CHANGE);
            sockets.begin(connect(), WorkClass.SUBSCRIPTION);
        }
        assertThatThrownBy(() -> sockets.begin(connect(), WorkClass.CHANGE)).hasMessageContaining("in use: 20");

        queries.forEach(sockets::end);

        assertThat(sockets.capacity()).isEqualTo(10);
    }

    @Test
    void aRegistrationHoldsItsRoomUntilHeartbeatsAreDueOrItsConnectionCloses() {
        List<EmbeddedChannel> registered =
                Stream.generate(this::connect).limit(10).toList();
        for (EmbeddedChannel connection : registered) {
            sockets.begin(connection, WorkClass.CHANGE);
            sockets.reserveForHeartbeats(connection);
            sockets.end(connection);
        }
        EmbeddedChannel surplus = connect();
        assertThatThrownBy(() -> sockets.begin(surplus, WorkClass.CHANGE)).hasMessageContaining("in use: 10");

        registered.get(0).finish();
        sockets.begin(surplus, WorkClass.CHANGE);
        registered.get(1).advanceTimeBy(10, TimeUnit.SECONDS);
        registered.get(1).runPendingTasks();
        sockets.begin(connect(), WorkClass.CHANGE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegisteredApplicationKeepsItsRoomAfterEachHeartbeatStream(boolean reconnected) {
        List<EmbeddedChannel> registered =
                Stream.generate(this::connect).limit(10).toList();
        if (!reconnected) {
            for (EmbeddedChannel connection : registered) {
                sockets.begin(connection, WorkClass.CHANGE);
                sockets.reserveForHeartbeats(connection);
                sockets.end(connection);
            }
        }
        EmbeddedChannel surplus = connect();
        for (int stream = 0; stream < 2; stream++) {
            for (EmbeddedChannel connection : registered) {
                sockets.begin(connection, WorkClass.HEARTBEAT);
                connection.advanceTimeBy(10, TimeUnit.SECONDS);
                connection.runPendingTasks();
                sockets.end(connection);
            }
            assertThatThrownBy(() -> sockets.begin(surplus, WorkClass.CHANGE)).hasMessageContaining("in use: 10");
        }

        registered.get(0).finish();
        sockets.begin(surplus, WorkClass.CHANGE);
        registered.get(1).advanceTimeBy(10, TimeUnit.SECONDS);
        registered.get(1).runPendingTasks();
        sockets.begin(connect(), WorkClass.CHANGE);
    }

    @Test
    void anApplicationWithoutRoomKeepsItsConnectionBetweenTwoHeartbeatStreams() {
        for (int i = 0; i < 11; i++) {
            sockets.begin(connect(), WorkClass.ADMINISTRATION);
        }
        EmbeddedChannel application = connect();
        sockets.begin(application, WorkClass.HEARTBEAT);
        sockets.end(application);

        nanos += 2_000_000_000L;
        assertThat(sockets.tryOpen()).isFalse();
        nanos += 1_000_000_000L;
        assertThat(sockets.tryOpen()).isTrue();
    }
}
