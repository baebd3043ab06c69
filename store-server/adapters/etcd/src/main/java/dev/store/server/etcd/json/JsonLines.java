package dev.store.server.etcd.json;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes a streaming response as lines of JSON. For backpressure, it requests the next message only after the client
 * has consumed the previous one.
 */
final class JsonLines implements ClientResponseObserver<Message, Message> {
    private final HttpResponseWriter out;
    private @Nullable ClientCallStreamObserver<Message> call;
    private boolean headersWritten;

    JsonLines(HttpResponseWriter out) {
        this.out = out;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Message> started) {
        call = started;
        started.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(Message message) {
        writeHeaders(HttpStatus.OK);
        if (out.tryWrite(HttpData.ofUtf8("{\"result\":" + JsonMessages.PRINTER.print(message) + "}\n"))) {
            var _ = out.whenConsumed().thenRun(this::requestNext);
        }
    }

    @Override
    public void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        writeHeaders(EtcdGateway.httpStatus(status.getCode()));
        if (out.tryWrite(HttpData.ofUtf8(ofFailure(status.getCode(), EtcdGateway.text(status)) + "\n"))) {
            out.close();
        }
    }

    @Override
    public void onCompleted() {
        writeHeaders(HttpStatus.OK);
        out.close();
    }

    private void requestNext() {
        ClientCallStreamObserver<Message> running = call;
        if (running != null) {
            running.request(1);
        }
    }

    private void writeHeaders(HttpStatus status) {
        if (!headersWritten) {
            headersWritten = true;
            // If the client has already disconnected, the gateway cancels the call when the response fails.
            var _ = out.tryWrite(ResponseHeaders.of(status, HttpHeaderNames.CONTENT_TYPE, MediaType.JSON));
        }
    }

    /** The last line of a stream that failed, with the fields of both the current gateway and that of etcd 3.4. */
    private static String ofFailure(Status.Code code, String message) {
        HttpStatus http = EtcdGateway.httpStatus(code);
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        line.putObject("error")
                .put("code", code.value())
                .put("grpc_code", code.value())
                .put("http_code", http.code())
                .put("message", message)
                .put("http_status", http.reasonPhrase());
        return line.toString();
    }
}
