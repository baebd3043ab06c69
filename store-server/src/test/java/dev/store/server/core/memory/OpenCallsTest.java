package dev.store.server.core.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.server.testing.NoopServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.junit.jupiter.api.Test;

/** Tests the limit on calls in flight. */
class OpenCallsTest {
    private final OpenCalls calls = new OpenCalls(2);

    private ServerCall.Listener<GetRequest> open(ServerCallHandler<GetRequest, GetResponse> handler) {
        return calls.interceptCall(new NoopServerCall<>(KVGrpc.getGetMethod()), new Metadata(), handler);
    }

    private ServerCall.Listener<GetRequest> open() {
        return open((call, headers) -> new ServerCall.Listener<>() {});
    }

    @Test
    void aCallOverTheLimitIsRejectedUntilAnotherCompletes() {
        ServerCall.Listener<GetRequest> first = open();
        ServerCall.Listener<GetRequest> second = open();
        assertThat(calls.memory().heldBytes()).isEqualTo(calls.memory().maxBytes());

        assertThatThrownBy(this::open)
                .isInstanceOfSatisfying(StoreException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(ErrorCode.OVERLOADED))
                .hasMessageContaining("calls and streams in flight: 2");

        first.onComplete();
        open().onCancel();
        second.onCancel();
        assertThat(calls.memory().heldBytes()).isZero();
    }

    @Test
    void aCallThatFailsAsItBeginsTakesNoRoom() {
        assertThatThrownBy(() -> open((call, headers) -> {
                    throw new IllegalStateException("refused below");
                }))
                .hasMessage("refused below");

        assertThat(calls.memory().heldBytes()).isZero();
    }
}
