package dev.store.server.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the order in which a busy HTTP server gets new connections. Each test begins with all places taken. */
class HandoverQueueTest {
    private record Client(EmbeddedChannel channel, Runnable leave) {}

    private final List<Client> clients = new ArrayList<>();
    private final List<String> started = new ArrayList<>();
    private long nanos;
    private int delays;
    private final HandoverQueue queue = new HandoverQueue(() -> delays++, () -> nanos);

    @BeforeEach
    void fill() {
        for (int i = 0; i < HandoverQueue.MAX_IN_TRANSIT; i++) {
            connect("early");
        }
        assertThat(started).hasSize(HandoverQueue.MAX_IN_TRANSIT);
        started.clear();
    }

    @AfterEach
    void close() {
        clients.forEach(client -> client.channel.finishAndReleaseAll());
    }

    private EmbeddedChannel connect(String name) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.config().setAutoRead(false);
        clients.add(new Client(channel, queue.enter(channel, () -> started.add(name))));
        advance(Duration.ZERO);
        return channel;
    }

    private void advance(Duration time) {
        nanos += time.toNanos();
        for (Client client : clients) {
            client.channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
            client.channel.runPendingTasks();
        }
    }

    private void finish(int... numbers) {
        for (int number : numbers) {
            clients.get(number).leave.run();
            advance(Duration.ZERO);
        }
    }

    @Test
    void aShortWaitKeepsTheOrderAndHalfClosedConnections() {
        connect("a").pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        connect("b");
        assertThat(started).isEmpty();
        finish(0, 1);
        advance(HandoverQueue.MAX_WAIT);
        assertThat(started).containsExactly("a", "b");
        assertThat(delays).isZero();
    }

    @Test
    void afterALongWaitTheNewestGoesFirst() {
        EmbeddedChannel patient = connect("patient");
        advance(AdaptiveLifoSemaphore.SHORT_WAIT);
        connect("new");
        finish(0, 1);
        advance(HandoverQueue.MAX_WAIT);
        assertThat(started).containsExactly("new", "patient");
        assertThat(delays).isOne();
        assertThat(patient.isOpen()).isTrue();
        assertThat(patient.config().isAutoRead()).isFalse();
    }

    @Test
    void theRequestOfAClientThatGaveUpIsDropped() {
        EmbeddedChannel gone = connect("gone");
        advance(AdaptiveLifoSemaphore.SHORT_WAIT);
        gone.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        connect("a");
        connect("b");
        assertThat(started).isEmpty();
        finish(0, 1, 2);
        assertThat(started).containsExactly("a", "b");
        assertThat(gone.isOpen()).isFalse();
    }

    @Test
    void aWaitIsLimitedInBytesAndTime() {
        EmbeddedChannel upload = connect("upload");
        advance(AdaptiveLifoSemaphore.SHORT_WAIT);
        upload.writeInbound(Unpooled.buffer(32 << 10).writeZero(2_000));
        assertThat(upload.config().isAutoRead()).isTrue();
        upload.writeInbound(Unpooled.wrappedBuffer(new byte[HandoverQueue.READ_AHEAD_BYTES + 1]));
        assertThat(upload.config().isAutoRead()).isFalse();
        advance(HandoverQueue.MAX_WAIT);
        assertThat(upload.isOpen()).isFalse();
    }

    @Test
    void aConnectionThatClosesInTransitFreesOnePlace() {
        connect("a");
        connect("b");
        clients.get(0).channel.finishAndReleaseAll();
        advance(Duration.ZERO);
        assertThat(started).containsExactly("a");
        finish(0);
        assertThat(started).containsExactly("a");
    }
}
