package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the outbox of a client whose socket accepts a write only when the test says so. */
class OutboxTest implements Outbox.Owner {
    private static final ByteString LARGE = ByteString.copyFrom(new byte[200_000]);

    private boolean socketHasRoom;
    private int turns;
    private final Queue<ChannelPromise> writes = new ArrayDeque<>();
    private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
        @Override
        public void write(ChannelHandlerContext context, Object chunk, ChannelPromise promise) {
            ReferenceCountUtil.release(chunk);
            writes.add(socketHasRoom ? promise.setSuccess() : promise);
        }
    });
    private final ConnectionMemory.Account memory = new ConnectionMemory(250_000).open(() -> {});
    private final Outbox outbox = new Outbox(channel, memory, this);

    @Override
    public boolean maySend() {
        return true;
    }

    @Override
    public boolean mayReceive(WatchEvent event) {
        return true;
    }

    @Override
    public void drained() {
        outbox.flush();
    }

    @Override
    public void proceed() {
        turns++;
    }

    @Test
    void aLongBurstIsSentInSeveralTurns() {
        socketHasRoom = true;
        outbox.add(ByteString.copyFrom(new byte[200 * (16 << 10)]), true);
        outbox.flush();
        outbox.flush();
        assertThat(writes).hasSize(128);
        channel.runPendingTasks();
        assertThat(turns).isEqualTo(1);
        outbox.flush();
        assertThat(writes).hasSize(200);
    }

    @Test
    void aResponseCountsUntilItIsSent() {
        outbox.add(LARGE);
        outbox.flush();
        while (!writes.isEmpty()) {
            writes.remove().setSuccess();
        }
        outbox.add(LARGE);
        assertThat(memory.isClosed()).isFalse();

        outbox.add(LARGE);

        assertThat(memory.isClosed()).isTrue();
    }

    @Test
    void dataOfTheTreeCountsOnlyOnceTheClientHasStalled() {
        channel.freezeTime();
        outbox.add(LARGE.concat(LARGE), true);
        outbox.flush();
        assertThat(memory.isClosed()).isFalse();

        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runPendingTasks();

        assertThat(memory.isClosed()).isTrue();
    }
}
