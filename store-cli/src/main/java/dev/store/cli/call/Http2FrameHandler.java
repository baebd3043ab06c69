package dev.store.cli.call;

import io.grpc.okhttp.internal.framed.ErrorCode;
import io.grpc.okhttp.internal.framed.FrameReader;
import io.grpc.okhttp.internal.framed.FrameWriter;
import io.grpc.okhttp.internal.framed.Header;
import io.grpc.okhttp.internal.framed.HeadersMode;
import io.grpc.okhttp.internal.framed.Settings;
import java.io.IOException;
import java.util.List;
import okio.Buffer;
import okio.BufferedSource;
import okio.ByteString;
import org.jspecify.annotations.Nullable;

/** Handles incoming HTTP/2 frames, and holds the state of the connection and of the call in flight. */
final class Http2FrameHandler implements FrameReader.Handler {
    /** The receive window in bytes, per stream and per connection. This exact value lets the connection pass waiting clients (ADR 0038). */
    static final int WINDOW = 4 * 1024 * 1024 + 7403;

    private static final int HTTP2_DEFAULT_WINDOW = 65_535;

    private final FrameWriter writer;

    private boolean settingsReceived;
    private boolean goingAway;
    private boolean requiresTls;
    private long initialWindow = HTTP2_DEFAULT_WINDOW;
    private long connectionWindow = HTTP2_DEFAULT_WINDOW;
    private long streamWindow;
    private long unacknowledgedBytes;

    private int stream;
    private boolean streamClosed;
    private @Nullable ErrorCode reset;
    private final Buffer body = new Buffer();
    private @Nullable String httpStatus;
    private @Nullable String grpcStatus;
    private @Nullable String grpcMessage;
    private @Nullable String grpcDetails;

    Http2FrameHandler(FrameWriter writer) {
        this.writer = writer;
    }

    /** Clears the state of the previous call, and accepts frames for the new stream. */
    void begin(int newStream) {
        stream = newStream;
        streamWindow = initialWindow;
        streamClosed = false;
        reset = null;
        body.clear();
        httpStatus = null;
        grpcStatus = null;
        grpcMessage = null;
        grpcDetails = null;
    }

    /** Returns whether the peer has sent its SETTINGS frame, which shows that it speaks HTTP/2. */
    boolean settingsReceived() {
        return settingsReceived;
    }

    /** Returns whether the peer accepts no more calls on this connection. */
    boolean goingAway() {
        return goingAway;
    }

    /** Returns whether the peer requires TLS. */
    boolean requiresTls() {
        return requiresTls;
    }

    /** Returns whether the current stream is closed. */
    boolean streamClosed() {
        return streamClosed;
    }

    @Nullable
    ErrorCode reset() {
        return reset;
    }

    Buffer body() {
        return body;
    }

    @Nullable
    String httpStatus() {
        return httpStatus;
    }

    @Nullable
    String grpcStatus() {
        return grpcStatus;
    }

    @Nullable
    String grpcMessage() {
        return grpcMessage;
    }

    @Nullable
    String grpcDetails() {
        return grpcDetails;
    }

    /** Returns how many request bytes flow control allows now. */
    long sendWindow() {
        return Math.min(connectionWindow, streamWindow);
    }

    void sent(int bytes) {
        connectionWindow -= bytes;
        streamWindow -= bytes;
    }

    @Override
    public void data(boolean last, int id, BufferedSource source, int length, int paddedLength) throws IOException {
        if (id == stream) {
            source.readFully(body, length);
            streamClosed |= last;
        } else {
            source.skip(length);
        }
        unacknowledgedBytes += paddedLength;
        if (unacknowledgedBytes >= WINDOW / 2) {
            writer.windowUpdate(0, unacknowledgedBytes);
            if (!streamClosed) {
                writer.windowUpdate(stream, unacknowledgedBytes);
            }
            writer.flush();
            unacknowledgedBytes = 0;
        }
    }

    @Override
    public void headers(
            boolean outFinished, boolean last, int id, int associated, List<Header> headers, HeadersMode mode) {
        if (id != stream) {
            return;
        }
        for (Header header : headers) {
            switch (header.name.utf8()) {
                case ":status" -> httpStatus = header.value.utf8();
                case "grpc-status" -> grpcStatus = header.value.utf8();
                case "grpc-message" -> grpcMessage = header.value.utf8();
                case "grpc-status-details-bin" -> grpcDetails = header.value.utf8();
                default -> {}
            }
        }
        streamClosed |= last;
    }

    @Override
    public void rstStream(int id, ErrorCode error) {
        if (id == stream) {
            reset = error;
            streamClosed = true;
        }
    }

    @Override
    public void settings(boolean clearPrevious, Settings settings) {
        settingsReceived = true;
        if (settings.isSet(Settings.INITIAL_WINDOW_SIZE)) {
            long window = settings.get(Settings.INITIAL_WINDOW_SIZE);
            streamWindow += window - initialWindow;
            initialWindow = window;
        }
        try {
            writer.ackSettings(settings);
            writer.flush();
        } catch (IOException e) {
            // The next read reports the connection error.
            goingAway = true;
        }
    }

    @Override
    public void ackSettings() {}

    @Override
    public void ping(boolean reply, int payload1, int payload2) {
        if (reply) {
            return;
        }
        try {
            writer.ping(true, payload1, payload2);
            writer.flush();
        } catch (IOException e) {
            goingAway = true;
        }
    }

    @Override
    public void goAway(int lastStream, ErrorCode error, ByteString debugData) {
        goingAway = true;
        requiresTls |= error == ErrorCode.INADEQUATE_SECURITY;
        if ((requiresTls || stream > lastStream) && !streamClosed) {
            // The peer has not processed this call and never will.
            reset = ErrorCode.REFUSED_STREAM;
            streamClosed = true;
        }
    }

    @Override
    public void windowUpdate(int id, long increment) {
        if (id == 0) {
            connectionWindow += increment;
        } else if (id == stream) {
            streamWindow += increment;
        }
    }

    @Override
    public void priority(int id, int dependency, int weight, boolean exclusive) {}

    @Override
    public void pushPromise(int id, int promisedId, List<Header> headers) throws IOException {
        throw new IOException("the peer sent PUSH_PROMISE, although server push is disabled");
    }

    @Override
    public void alternateService(int id, String origin, ByteString protocol, String host, int port, long maxAge) {}
}
