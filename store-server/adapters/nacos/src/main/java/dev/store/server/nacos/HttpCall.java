package dev.store.server.nacos;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.LargeHttpResponses;
import io.grpc.Channel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * An HTTP request whose credential is in its {@code Authorization} header by now.
 *
 * @param params those of the query and of the form
 * @param version of the API: 1 has plain results, and the later ones wrap them in {@code code}, {@code message} and {@code data}
 */
record HttpCall(ServiceRequestContext context, AdapterCalls calls, Fields params, int version) implements Sender {
    @Override
    public Channel channel() {
        return calls.channelFor(context);
    }

    @Override
    public CompletableFuture<Caller> authorize(BiConsumer<PermissionSet, Caller> check) {
        return calls.authorize(context, check);
    }

    String header(String name) {
        return context.request().headers().get(name, "");
    }

    /** As in Nacos, a proxy may name the client's address. It only selects canary versions. */
    ClientInstance client() {
        String forwarded = header("X-Forwarded-For").isEmpty() ? header("X-Real-IP") : header("X-Forwarded-For");
        return ClientInstance.of(
                ClientInstance.address(forwarded.split(",", 2)[0].strip(), calls.clientAddress(context)),
                Map.of(
                        "AppName",
                        header("Client-AppName"),
                        ClientInstance.TAG_HEADER,
                        header(ClientInstance.TAG_HEADER)));
    }

    /** The response with a result, in the form of the request's version. */
    HttpResponse result(ByteString json) {
        return json(
                version == 1 ? json : Json.with(Json.object().put("code", 0).put("message", "success"), "data", json));
    }

    /** The response to a write of naming. */
    HttpResponse ok() {
        return version == 1 ? text(HttpStatus.OK, "ok") : result(Json.bytes("ok"));
    }

    HttpResponse json(ByteString json) {
        return send(
                ResponseHeaders.builder(HttpStatus.OK)
                        .contentType(MediaType.JSON_UTF_8)
                        .build(),
                json);
    }

    HttpResponse send(ResponseHeaders headers, ByteString body) {
        return LargeHttpResponses.send(context, headers, HttpData.wrap(body.toByteArray()));
    }

    /** @param code the code of the later versions */
    static HttpResponse failure(int version, int status, int code, String message) {
        return version == 1
                ? text(HttpStatus.valueOf(status), message)
                : HttpResponse.of(
                        HttpStatus.valueOf(status),
                        MediaType.JSON_UTF_8,
                        Json.bytes(Json.object()
                                        .put("code", code)
                                        .put("message", message)
                                        .putNull("data"))
                                .toByteArray());
    }

    static HttpResponse text(HttpStatus status, String text) {
        return HttpResponse.of(status, MediaType.PLAIN_TEXT_UTF_8, text.getBytes(StandardCharsets.UTF_8));
    }
}
