package dev.store.server.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the allocation of write windows to watch streams. */
class WriteAheadTest {
    private final WriteAhead writeAhead = new WriteAhead();

    @Test
    void laterStreamsGetWhatGrpcGivesUntilAnEarlierOneEnds() {
        assertThat(IntStream.range(0, WriteAhead.SHARES).map(i -> writeAhead.take()))
                .containsOnly(WriteAhead.SHARE_BYTES);
        assertThat(writeAhead.take()).isEqualTo(WriteAhead.LEAST_BYTES);
        writeAhead.giveBack(WriteAhead.LEAST_BYTES);
        assertThat(writeAhead.take()).isEqualTo(WriteAhead.LEAST_BYTES);

        writeAhead.giveBack(WriteAhead.SHARE_BYTES);

        assertThat(writeAhead.take()).isEqualTo(WriteAhead.SHARE_BYTES);
        assertThat(writeAhead.take()).isEqualTo(WriteAhead.LEAST_BYTES);
    }
}
