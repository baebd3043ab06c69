package dev.store.server.kernel.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.v1.ClientLoad;
import dev.store.server.kernel.admission.AdmissionQueue;
import dev.store.server.kernel.admission.LoadMonitor;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the order in which a busy HTTP server gets new connections. Each test begins with all places taken. */
class HttpQueueTest {
    private final List<EmbeddedChannel> clients = new ArrayList<>();
    private final List<String> started = new ArrayList<>();
    private long nanos;
    private final AdmissionQueue queue = new AdmissionQueue(() -> nanos);
    private final LoadMonitor load = new LoadMonitor(queue);
    private final HttpHandover handover = new HttpHandover(CompletableFuture::new, queue);

    /** Its event loop stands for that of all clients. */
    private final EmbeddedChannel port = new EmbeddedChannel();

    @BeforeEach
    void fill() {
        port.freezeTime();
        for (int i = 0; i < HttpHandover.MAX_IN_TRANSIT; i++) {
            connect("early");
        }
        assertThat(started).hasSize(HttpHandover.MAX_IN_TRANSIT);
        started.clear();
    }

    @AfterEach
    void close() {
        clients.forEach(client -> client.finishAndReleaseAll());
    }

    private EmbeddedChannel connect(String name) {
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            public EventLoop eventLoop() {
                return port.eventLoop();
            }
        };
        channel.config().setAutoRead(false);
        clients.add(channel);
        handover.enqueue(channel, () -> started.add(name));
        advance(Duration.ZERO);
        return channel;
    }

    private void advance(Duration time) {
        nanos += time.toNanos();
        port.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        port.runPendingTasks();
    }

    private void finish(int... numbers) {
        for (int number : numbers) {
            clients.get(number).finishAndReleaseAll();
            advance(Duration.ofMillis(2));
        }
    }

    @Test
    void aShortWaitKeepsTheOrderAndHalfClosedConnections() {
        connect("a").pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        connect("b");
        assertThat(started).isEmpty();
        assertThat(load.check()).isEqualTo(ClientLoad.CLIENT_LOAD_UNSPECIFIED);
        finish(0, 1);
        advance(ConnectionTriage.LONGEST_WAIT);
        assertThat(started).containsExactly("a", "b");
    }

    @Test
    void afterALongWaitTheNewestGoesFirst() {
        EmbeddedChannel patient = connect("patient");
        advance(AbandonedRequestFilter.LONG_WAIT);
        connect("new");
        assertThat(load.check()).isEqualTo(ClientLoad.CLIENT_LOAD_DELAYED);
        finish(0, 1);
        advance(ConnectionTriage.LONGEST_WAIT);
        assertThat(started).containsExactly("new", "patient");
        assertThat(patient.isOpen()).isTrue();
        assertThat(patient.config().isAutoRead()).isFalse();
    }

    @Test
    void theRequestOfAClientThatGaveUpIsDropped() {
        EmbeddedChannel gone = connect("gone");
        advance(AbandonedRequestFilter.LONG_WAIT);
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
        advance(AbandonedRequestFilter.LONG_WAIT);
        upload.writeInbound(Unpooled.buffer(32 << 10).writeZero(2_000));
        assertThat(upload.config().isAutoRead()).isTrue();
        upload.writeInbound(Unpooled.wrappedBuffer(new byte[AbandonedRequestFilter.READ_AHEAD_BYTES + 1]));
        assertThat(upload.config().isAutoRead()).isFalse();
        advance(ConnectionTriage.LONGEST_WAIT);
        assertThat(upload.isOpen()).isFalse();
    }
}
