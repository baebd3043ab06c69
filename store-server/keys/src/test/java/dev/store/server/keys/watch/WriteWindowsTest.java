package dev.store.server.keys.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how many bytes each watch stream may buffer in its connection (its write window). */
class WriteWindowsTest {
    private final WriteWindows writeAhead = new WriteWindows();

    @Test
    void laterStreamsGetTheDefaultWindowUntilAnEarlierOneCloses() {
        assertThat(IntStream.range(0, WriteWindows.MAX_LARGE_WINDOWS).map(i -> writeAhead.take()))
                .containsOnly(WriteWindows.LARGE_BYTES);
        assertThat(writeAhead.take()).isEqualTo(WriteWindows.DEFAULT_BYTES);
        writeAhead.giveBack(WriteWindows.DEFAULT_BYTES);
        assertThat(writeAhead.take()).isEqualTo(WriteWindows.DEFAULT_BYTES);

        writeAhead.giveBack(WriteWindows.LARGE_BYTES);

        assertThat(writeAhead.take()).isEqualTo(WriteWindows.LARGE_BYTES);
        assertThat(writeAhead.take()).isEqualTo(WriteWindows.DEFAULT_BYTES);
    }
}
