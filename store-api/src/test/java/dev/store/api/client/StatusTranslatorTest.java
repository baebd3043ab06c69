package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

/** Tests the conversion of gRPC transport failures to error codes. */
class StatusTranslatorTest {
    @Test
    void aChannelClosedDuringAWriteIsReportedAsConnectionLost() {
        Endpoint endpoint = new Endpoint("127.0.0.1:1", new ChannelFactory(InsecureChannelCredentials.create(), 10));
        Status status = Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

        assertThat(StatusTranslator.of(status, new Metadata(), "127.0.0.1:1", endpoint)
                        .code())
                .isEqualTo(ErrorCode.CONNECTION_LOST);
        assertThat(StatusTranslator.of(Status.UNKNOWN, new Metadata(), "127.0.0.1:1", endpoint)
                        .code())
                .isEqualTo(ErrorCode.INTERNAL);
    }
}
