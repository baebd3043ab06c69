package dev.store.server.kernel.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the keepalive configuration of the client port. */
class GrpcPortTest {
    @Test
    void membersMayAlwaysPingAsOftenAsTheyDo() {
        assertThat(GrpcPort.permittedMillis(Duration.ofHours(1))).isLessThan(GrpcPort.PEER_PING_INTERVAL.toMillis());
        assertThat(GrpcPort.permittedMillis(Duration.ofSeconds(1))).isEqualTo(1_000);
    }
}
