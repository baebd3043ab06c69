package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC connection directly on Netty's HTTP/2 codec. The generator shares its cores with the members, so it does without
 * the name resolver, load balancer and queues that a gRPC channel would add to each of its thousands of connections.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the stream or the connection.
final class GrpcConnection extends Connection {
    /** The flow-control window with which gRPC for Java starts. */
    private static final int WINDOW_BYTES = 1 << 20;
    /** A message starts with a compression flag and its length. */
    private static final int PREFIX_BYTES = 5;

    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private final @Nullable String token;
    private final Map<Integer, OpenCall> calls = new HashMap<>();
    private @Nullable ChannelHandlerContext context;
    private int nextId = 1;
    private boolean greeted;
    private boolean goingAway;

    GrpcConnection(Generator generator, @Nullable String token) {
        super(generator);
        this.token = token;
    }

    @Override
    void addHandlers(ChannelPipeline pipeline) {
        context = pipeline.addLast(new Http2ConnectionHandlerBuilder()
                        .server(false)
                        .validateHeaders(false)
                        .initialSettings(new Http2Settings().pushEnabled(false).initialWindowSize(WINDOW_BYTES))
                        .gracefulShutdownTimeoutMillis(0)
                        .frameListener(new Frames())
                        .build())
                .lastContext();
        write(() -> {
            var connection = codec().connection();
            try {
                connection.local().flowController().incrementWindowSize(connection.connectionStream(), WINDOW_BYTES);
            } catch (Http2Exception e) {
                close(e.toString());
            }
        });
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    private Http2ConnectionHandler codec() {
        return (Http2ConnectionHandler) context().handler();
    }

    @Override
    boolean isIdle() {
        return calls.isEmpty();
    }

    @Override
    boolean hasCarriedCalls() {
        return greeted;
    }

    boolean acceptsCalls() {
        return !goingAway && !isClosed();
    }

    /** Whether the member has sent its settings. A gRPC channel is ready only then. */
    boolean isServed() {
        return greeted && acceptsCalls();
    }

    Call open(MethodDescriptor<?, ?> method, Call.Receiver receiver, Consumer<StoreException> onFailure) {
        OpenCall call = new OpenCall(nextId, method.getType(), receiver, onFailure);
        nextId += 2;
        calls.put(call.id, call);
        call.writeIfOpen(() -> {
            Http2Headers headers = new DefaultHttp2Headers(false)
                    .method("POST")
                    .scheme(generator.grpcTls == null ? "http" : "https")
                    .authority("localhost")
                    .path("/" + method.getFullMethodName())
                    .add("content-type", "application/grpc")
                    .add("te", "trailers");
            if (token != null) {
                headers.add("authorization", "Bearer " + token);
            }
            codec().encoder()
                    .writeHeaders(
                            context(), call.id, headers, 0, false, context().newPromise());
        });
        return call;
    }

    @Override
    void onClosed(StoreException cause) {
        List.copyOf(calls.keySet()).forEach(id -> fail(id, cause));
    }

    private void fail(int id, StoreException cause) {
        OpenCall call = calls.remove(id);
        if (call != null) {
            call.onFailure.accept(cause);
        }
    }

    private static StoreException error(Http2Headers trailers) {
        int code = trailers.getInt("grpc-status", Status.Code.UNKNOWN.value());
        if (code == Status.Code.OK.value()) {
            return new StoreException(ErrorCode.CONNECTION_LOST, "the member closed the stream");
        }
        Metadata metadata = new Metadata();
        CharSequence details = trailers.get(DETAILS.name());
        if (details != null) {
            metadata.put(DETAILS, Base64.getDecoder().decode(details.toString()));
        }
        return GrpcErrors.fromStatus(
                Status.fromCodeValue(code)
                        .withDescription(trailers.get("grpc-message", "").toString()),
                metadata,
                null);
    }

    private final class OpenCall implements Call {
        private final int id;
        private final MethodDescriptor.MethodType type;
        private final Receiver receiver;
        private final Consumer<StoreException> onFailure;
        /** The start of a message whose remaining frames have not arrived. */
        private ByteString unread = ByteString.EMPTY;

        OpenCall(int id, MethodDescriptor.MethodType type, Receiver receiver, Consumer<StoreException> onFailure) {
            this.id = id;
            this.type = type;
            this.receiver = receiver;
            this.onFailure = onFailure;
        }

        void writeIfOpen(Runnable frame) {
            write(() -> {
                if (calls.containsKey(id)) {
                    frame.run();
                }
            });
        }

        @Override
        public void send(MessageLite request) {
            writeIfOpen(() -> {
                byte[] bytes = request.toByteArray();
                ByteBuf data = context()
                        .alloc()
                        .buffer(PREFIX_BYTES + bytes.length)
                        .writeByte(0)
                        .writeInt(bytes.length)
                        .writeBytes(bytes);
                codec().encoder()
                        .writeData(
                                context(),
                                id,
                                data,
                                0,
                                type.clientSendsOneMessage(),
                                context().newPromise());
            });
        }

        @Override
        public void cancel() {
            if (calls.remove(id) != null && isReady()) {
                write(() -> codec().resetStream(
                                context(),
                                id,
                                Http2Error.CANCEL.code(),
                                context().newPromise()));
            }
        }

        void read(ByteBuf data) throws IOException {
            unread = unread.concat(UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(data)));
            while (unread.size() >= PREFIX_BYTES && calls.containsKey(id)) {
                int end = PREFIX_BYTES
                        + unread.substring(1, PREFIX_BYTES)
                                .asReadOnlyByteBuffer()
                                .getInt();
                if (unread.size() < end) {
                    return;
                }
                ByteString message = unread.substring(PREFIX_BYTES, end);
                unread = unread.substring(end);
                if (type.serverSendsOneMessage()) {
                    calls.remove(id);
                }
                receiver.accept(message);
            }
        }
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
            greeted = true;
        }

        @Override
        public int onDataRead(ChannelHandlerContext from, int id, ByteBuf data, int padding, boolean last) {
            generator.receivedBytes += data.readableBytes();
            OpenCall call = calls.get(id);
            try {
                if (call != null) {
                    call.read(data);
                }
            } catch (IOException | RuntimeException e) {
                close("the generator failed: " + e);
            }
            return data.readableBytes() + padding;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext from,
                int id,
                Http2Headers headers,
                int parent,
                short weight,
                boolean exclusive,
                int padding,
                boolean last) {
            OpenCall call = calls.get(id);
            if (last && call != null) {
                if (!call.type.clientSendsOneMessage()) {
                    call.cancel();
                }
                calls.remove(id);
                call.onFailure.accept(error(headers));
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext from, int id, long code) {
            fail(id, new StoreException(ErrorCode.CONNECTION_LOST, "stream reset: " + Http2Error.valueOf(code)));
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext from, int lastId, long code, ByteBuf reason) {
            goingAway = true;
            StoreException cause =
                    new StoreException(ErrorCode.CONNECTION_LOST, "GOAWAY: " + reason.toString(StandardCharsets.UTF_8));
            List.copyOf(calls.keySet()).stream().filter(id -> id > lastId).forEach(id -> fail(id, cause));
        }
    }
}
