package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Tests that the stored beginnings of checkpoints keep their meaning. */
class OriginTest {
    @Test
    void bothFormatsAreRead() throws IOException {
        assertThat(read("000000010003613a31")).isEqualTo(new Origin("a:1", "", 0, 0, false, 0, false));
        assertThat(read("000000020003613a310001660000000100000002000000000000003001000000000000000701"))
                .isEqualTo(new Origin("a:1", "f", (1L << 32) + 2, 48, true, 7, true));
    }

    private static Origin read(String hex) throws IOException {
        return Origin.read(
                new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(hex))));
    }
}
