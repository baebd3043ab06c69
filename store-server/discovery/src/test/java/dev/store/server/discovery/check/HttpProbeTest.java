package dev.store.server.discovery.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HttpCheck;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the handling of unusual HTTP responses in a probe, without a network. */
class HttpProbeTest {
    private final CompletableFuture<CheckProber.Result> result = new CompletableFuture<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private void receive(String text) {
        new HttpProbe("[::1]:80", HttpCheck.getDefaultInstance(), 500, result).install(channel.pipeline());
        channel.pipeline().fireChannelActive();
        ByteBuf request = channel.readOutbound();
        assertThat(request.toString(StandardCharsets.US_ASCII)).contains("host: [::1]:80\r\n");
        request.release();
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }

    @Test
    void statusDecidesEvenIfTheBodyNeverFinishes() {
        receive("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nalive\r\n");
        assertThat(result).isNotDone();

        channel.advanceTimeBy(501, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();

        assertThat(result.join())
                .isEqualTo(new CheckProber.Result(HealthStatus.HEALTH_STATUS_PASSING, "HTTP 200: alive"));
    }

    @Test
    void informationalResponsesAreSkipped() {
        receive("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");

        assertThat(result.join()).isEqualTo(new CheckProber.Result(HealthStatus.HEALTH_STATUS_PASSING, "HTTP 200: ok"));
    }
}
