package dev.store.server.node.console.api;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.server.kernel.grpc.EncodedMarshaller;
import dev.store.server.kernel.grpc.PassThroughMarshaller;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.ListBody;
import dev.store.server.kernel.http.ProtoJson;
import io.grpc.CallOptions;
import io.grpc.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Converts an encoded response of {@code Resolve} to JSON, one instance at a time. Decoded as a whole, it can take more than ten
 * times its 16 MiB.
 */
final class ResolveJson extends AbstractIterator<HttpData> {
    private static final String INSTANCES = "\"instances\":[";

    private final List<ByteString> instances;
    private final String tail;
    private final StringBuilder text = new StringBuilder();
    private int next;

    private ResolveJson(ByteString response) {
        List<ByteString> found = new ArrayList<>();
        ResolveResponse.Builder others = ResolveResponse.newBuilder();
        try {
            CodedInputStream in = response.newCodedInput();
            while (!in.isAtEnd()) {
                int start = in.getTotalBytesRead();
                int tag = in.readTag();
                in.skipField(tag);
                ByteString field = response.substring(start, in.getTotalBytesRead());
                if (WireFormat.getTagFieldNumber(tag) == ResolveResponse.INSTANCES_FIELD_NUMBER) {
                    found.add(field);
                } else {
                    others.mergeFrom(field);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot parse the response", e);
        }
        String frame = JsonApi.JSON.print(others.build());
        int gap = frame.indexOf(INSTANCES) + INSTANCES.length();
        text.append(frame, 0, gap);
        tail = frame.substring(gap);
        instances = found;
    }

    /** Makes the call, and repeats it if its response is large and has to wait for memory. */
    static CompletableFuture<HttpResponse> respond(
            ServiceRequestContext context, Channel channel, CallOptions options, ResolveRequest request) {
        var resolve = DiscoveryGrpc.getResolveMethod();
        var encoded = resolve.toBuilder(resolve.getRequestMarshaller(), new PassThroughMarshaller())
                .build();
        return LargeHttpResponses.gather(
                context,
                () -> AdapterCalls.call(channel.newCall(encoded, options), request)
                        .thenCompose(response -> {
                            ByteString bytes = read(context, response);
                            return CompletableFuture.supplyAsync(
                                    () -> ListBody.of(new ResolveJson(bytes)).send(context, MediaType.JSON),
                                    ProtoJson.executorFor(context, bytes.size()));
                        }));
    }

    private static ByteString read(ServiceRequestContext context, InputStream response) {
        try {
            int bytes = response.available();
            LargeHttpResponses.need(context, bytes);
            ListBody.retain(context, bytes);
            return EncodedMarshaller.read(response);
        } catch (IOException e) {
            throw new UncheckedIOException("reading from memory failed", e);
        }
    }

    @Override
    protected @Nullable HttpData computeNext() {
        for (; next <= instances.size() && text.length() < LargeHttpResponses.BYTES; next++) {
            text.append(next == instances.size() ? tail : (next == 0 ? "" : ",") + print(instances.get(next)));
        }
        String chunk = text.toString();
        text.setLength(0);
        return chunk.isEmpty() ? endOfData() : HttpData.ofUtf8(chunk);
    }

    private static String print(ByteString field) {
        try {
            return JsonApi.JSON.print(ResolveResponse.parseFrom(field).getInstances(0));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse an instance", e);
        }
    }
}
