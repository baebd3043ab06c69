package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import org.junit.jupiter.api.Test;

/** Tests the writes of an HTTP/1 connection. */
class Http1ConnectionTest {
    @Test
    void theBodyNeedNotWaitForAFlushOfTheHeaders() {
        EmbeddedChannel connection = new EmbeddedChannel(new Http1Connection());

        ChannelFuture headers = connection.write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
        ChannelFuture body = connection.write(LastHttpContent.EMPTY_LAST_CONTENT);

        assertThat(headers.isSuccess()).isTrue();
        assertThat(body.isDone()).isFalse();
        connection.flush();
        assertThat(body.isSuccess()).isTrue();
        assertThat(connection.outboundMessages()).hasSize(2);
    }
}
