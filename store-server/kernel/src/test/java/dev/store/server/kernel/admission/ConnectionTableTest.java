package dev.store.server.kernel.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.admission.ConnectionTable.Protocol;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on connections. */
class ConnectionTableTest {
    private long nanos;
    private final LoadMonitor load = new LoadMonitor(new AdmissionQueue(() -> nanos));
    private final ConnectionTable table = new ConnectionTable(10, 0, 100_000, load, () -> nanos);

    private EmbeddedChannel connect() {
        assertThat(table.tryOpen()).isTrue();
        EmbeddedChannel connection = new EmbeddedChannel();
        table.track(connection);
        return connection;
    }

    @Test
    void aFullMemberAdmitsHeartbeatsAndAdministrationAndClosesOnlyIdleConnections() {
        for (int i = 0; i < 10; i++) {
            table.begin(connect(), WorkClass.SUBSCRIPTION, Protocol.GRPC);
        }
        EmbeddedChannel surplus = connect();
        assertThatThrownBy(() -> table.begin(surplus, WorkClass.CHANGE, Protocol.GRPC))
                .hasMessageContaining("connections in use: 10");
        table.begin(connect(), WorkClass.HEARTBEAT, Protocol.GRPC);
        EmbeddedChannel silent = connect();
        surplus.runPendingTasks();
        assertThat(surplus.isOpen()).isFalse();
        assertThat(table.tryOpen())
                .as("a new connection has time for its first call")
                .isFalse();

        nanos += 1_000_000_000L;
        table.begin(connect(), WorkClass.ADMINISTRATION, Protocol.GRPC);

        silent.runPendingTasks();
        assertThat(silent.isOpen()).isFalse();
        assertThat(table.size()).isEqualTo(12);
    }

    @Test
    void theFileLimitLowersTheCapacity() {
        assertThat(new ConnectionTable(13_000, 0, 20_000, load, () -> 0).capacity())
                .isEqualTo(13_000);
        assertThat(new ConnectionTable(13_000, 0, 1_024, load, () -> 0).capacity())
                .isBetween(400, 512);
    }

    @Test
    void heartbeatsOverTheReserveTakeTurns() {
        for (int i = 0; i < 11; i++) {
            table.begin(connect(), WorkClass.HEARTBEAT, Protocol.GRPC);
        }
        EmbeddedChannel overflow = connect();
        table.begin(overflow, WorkClass.HEARTBEAT, Protocol.GRPC);
        assertThatThrownBy(() -> table.begin(overflow, WorkClass.SUBSCRIPTION, Protocol.GRPC))
                .hasMessageContaining("connections in use");

        nanos += 1_000_000_000L;
        table.begin(connect(), WorkClass.HEARTBEAT, Protocol.GRPC);

        overflow.runPendingTasks();
        assertThat(overflow.isOpen()).isFalse();
    }

    @Test
    void blockingQueriesTakeNoRoomFromGrpc() {
        List<EmbeddedChannel> queries = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            queries.add(connect());
            table.begin(queries.get(i), WorkClass.CHANGE, Protocol.HTTP);
            table.begin(connect(), WorkClass.SUBSCRIPTION, Protocol.GRPC);
        }
        assertThatThrownBy(() -> table.begin(connect(), WorkClass.CHANGE, Protocol.GRPC))
                .hasMessageContaining("in use: 20");

        queries.forEach(table::end);

        assertThat(table.capacity()).isEqualTo(10);
    }

    @Test
    void aRegistrationHoldsItsRoomUntilHeartbeatsAreDueOrItsConnectionCloses() {
        List<EmbeddedChannel> registered =
                Stream.generate(this::connect).limit(10).toList();
        for (EmbeddedChannel connection : registered) {
            table.begin(connection, WorkClass.REGISTRATION, Protocol.GRPC);
            table.end(connection);
        }
        EmbeddedChannel surplus = connect();
        assertThatThrownBy(() -> table.begin(surplus, WorkClass.CHANGE, Protocol.GRPC))
                .hasMessageContaining("in use: 10");

        registered.get(0).finish();
        table.begin(surplus, WorkClass.CHANGE, Protocol.GRPC);
        nanos += TimeUnit.SECONDS.toNanos(10);
        table.begin(connect(), WorkClass.CHANGE, Protocol.GRPC);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegisteredApplicationKeepsItsRoomAfterEachHeartbeatStream(boolean reconnected) {
        List<EmbeddedChannel> registered =
                Stream.generate(this::connect).limit(10).toList();
        if (!reconnected) {
            for (EmbeddedChannel connection : registered) {
                table.begin(connection, WorkClass.REGISTRATION, Protocol.GRPC);
                table.end(connection);
            }
        }
        EmbeddedChannel surplus = connect();
        for (int stream = 0; stream < 2; stream++) {
            registered.forEach(connection -> table.begin(connection, WorkClass.HEARTBEAT, Protocol.GRPC));
            nanos += TimeUnit.SECONDS.toNanos(10);
            registered.forEach(table::end);
            assertThatThrownBy(() -> table.begin(surplus, WorkClass.CHANGE, Protocol.GRPC))
                    .hasMessageContaining("in use: 10");
        }

        registered.get(0).finish();
        table.begin(surplus, WorkClass.CHANGE, Protocol.GRPC);
        nanos += TimeUnit.SECONDS.toNanos(10);
        table.begin(connect(), WorkClass.CHANGE, Protocol.GRPC);
    }

    @Test
    void anApplicationWithoutRoomKeepsItsConnectionBetweenTwoHeartbeatStreams() {
        for (int i = 0; i < 11; i++) {
            table.begin(connect(), WorkClass.ADMINISTRATION, Protocol.GRPC);
        }
        EmbeddedChannel application = connect();
        table.begin(application, WorkClass.HEARTBEAT, Protocol.GRPC);
        table.end(application);

        nanos += 2_000_000_000L;
        assertThat(table.tryOpen()).isFalse();
        nanos += 1_000_000_000L;
        assertThat(table.tryOpen()).isTrue();
    }

    @Test
    void aConnectionThatHasBeenIdleLongerIsClosedBeforeOneInItsHandshake() {
        List<EmbeddedChannel> idle = Stream.generate(this::connect).limit(9).toList();
        idle.forEach(connection -> table.begin(connection, WorkClass.CHANGE, Protocol.GRPC));
        idle.forEach(table::end);
        nanos += TimeUnit.SECONDS.toNanos(5);
        EmbeddedChannel slow = connect();
        nanos += TimeUnit.SECONDS.toNanos(5);

        connect();

        slow.runPendingTasks();
        idle.get(0).runPendingTasks();
        assertThat(List.of(idle.get(0).isOpen(), slow.isOpen())).containsExactly(false, true);
    }

    @Test
    void blockingQueriesThatUseUpTheFilesLeaveRoomForRegistrationsAndWrites() {
        ConnectionTable small = new ConnectionTable(13_000, 0, 256, load, () -> nanos);
        BiConsumer<WorkClass, Protocol> request = (work, protocol) -> {
            assertThat(small.tryOpen()).isTrue();
            EmbeddedChannel connection = new EmbeddedChannel();
            small.track(connection);
            small.begin(connection, work, protocol);
        };
        for (int i = 0; i < small.capacity(); i++) {
            request.accept(WorkClass.SUBSCRIPTION, Protocol.HTTP);
        }
        assertThatThrownBy(() -> request.accept(WorkClass.SUBSCRIPTION, Protocol.HTTP))
                .hasMessageContaining("connections in use");

        request.accept(WorkClass.REGISTRATION, Protocol.HTTP);
        request.accept(WorkClass.CHANGE, Protocol.GRPC);
        request.accept(WorkClass.CHANGE, Protocol.ZOOKEEPER);
    }
}
