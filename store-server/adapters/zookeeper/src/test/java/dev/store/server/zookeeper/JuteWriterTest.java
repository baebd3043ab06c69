package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the buffers of large responses. */
class JuteWriterTest {

    @Test
    void manySmallFieldsNeedNoLargeBuffer() {
        JuteWriter out = new JuteWriter();
        ByteBuffer expected = ByteBuffer.allocate(1_000_000);
        IntStream.range(0, 200_000).forEach(i -> {
            out.writeInt(i).writeBoolean(true);
            expected.putInt(i).put((byte) 1);
        });
        assertThat(out.toByteString().toByteArray()).isEqualTo(expected.array());
        assertThat(out.toByteString().asReadOnlyByteBufferList()).allMatch(part -> part.remaining() < 140_000);
    }
}
