package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Checks that the filter changes only the stream limit, wherever a read splits the frames. */
class StreamLimitFilterTest {
    /** Two settings, an acknowledgement, data that looks like a setting, and a later change of three settings. */
    private static final String FRAMES = "00000c040000000000" + "000500004000" + "0003%sffffff"
            + "000000040100000000"
            + "000106000000000001" + "0003ffffffff" + "ff".repeat(256)
            + "000012040000000000" + "0103ffffffff" + "000300000064" + "0003%s000000";

    @Test
    void onlyALimitAboveTheLargestIntIsLowered() throws IOException {
        byte[] sent = HexFormat.of().parseHex(FRAMES.formatted("ff", "80"));
        for (int step = 1; step <= sent.length; step++) {
            byte[] received = new byte[sent.length];
            try (InputStream in = new StreamLimitFilter(new ByteArrayInputStream(sent))) {
                for (int done = 0; done < sent.length; ) {
                    done += in.read(received, done, Math.min(step, sent.length - done));
                }
                assertThat(in.read()).isEqualTo(-1);
            }
            assertThat(HexFormat.of().formatHex(received)).isEqualTo(FRAMES.formatted("7f", "7f"));
        }
    }
}
