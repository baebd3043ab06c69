package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ConnectRequest;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
    private final ConnectionMemory memory = new ConnectionMemory(1_000_000);
    private final List<String> evicted = new ArrayList<>();

    @Test
    void theConnectionThatHoldsMostIsClosedAndNotTheOneThatAsks() {
        ConnectionMemory.Account stalled = memory.open(() -> evicted.add("stalled"));
        ConnectionMemory.Account healthy = memory.open(() -> evicted.add("healthy"));
        stalled.add(900_000);

        healthy.add(200_000);
        healthy.add(-200_000);
        stalled.add(900_000);
        healthy.add(1_000_000);

        assertThat(evicted).containsExactly("stalled");
    }

    @Test
    void aFrameCountsWithTheBytesThatHaveArrivedAndNotWithThoseThatItClaims() throws IOException {
        EmbeddedChannel channel =
                new EmbeddedChannel(new FrameDecoder(new ConnectionMemory(100_000).open(() -> evicted.add("large"))));
        channel.writeInbound(Unpooled.wrappedBuffer(RawConnection.frame(new ConnectRequest())));

        channel.writeInbound(Unpooled.buffer().writeInt(1_000_000).writeZero(100_000));
        assertThat(evicted).isEmpty();
        channel.writeInbound(Unpooled.buffer().writeZero(100_000));

        assertThat(evicted).containsExactly("large");
        channel.finishAndReleaseAll();
    }
}
