package dev.store.cli.call;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.okhttp.internal.framed.FrameReader;
import io.grpc.okhttp.internal.framed.FrameWriter;
import io.grpc.okhttp.internal.framed.Header;
import io.grpc.okhttp.internal.framed.Http2;
import io.grpc.okhttp.internal.framed.Settings;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import okio.Buffer;
import okio.BufferedSink;
import okio.Okio;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection to one member, which carries one gRPC call at a time. Not thread-safe.
 *
 * <p>Framing and header compression come from grpc-java's OkHttp transport. This class adds flow control, and the frame
 * sequence of a call as specified in "gRPC over HTTP/2".
 */
final class Http2Connection implements Closeable {
    /** The largest response that is accepted, in bytes: the largest page (4 MiB), with room for its envelope. */
    private static final int RESPONSE_BYTES_MAX = 16 * 1024 * 1024;

    /** The default maximum frame size of HTTP/2, which every peer accepts. */
    private static final int FRAME_BYTES = 16 * 1024;

    /** Limits the TCP connect only. Once the host has accepted, the TLS handshake may use all the remaining time. */
    private static final long CONNECT_MILLIS_MAX = 2_000;

    private static final int GRPC_PREFIX_BYTES = 5;
    private static final int HTTP2_DEFAULT_WINDOW = 65_535;
    private static final long GRPC_TIMEOUT_MILLIS_MAX = 99_999_999;
    private static final TcpDialer DIALER = new TcpDialer(InetAddress::getAllByName);

    private final Endpoint endpoint;
    private final Credentials credentials;
    private final Socket socket;
    private final FrameReader reader;
    private final FrameWriter writer;
    private final Http2FrameHandler frames;
    private int nextStream = 3;
    /** When the wait for the current response started. For the first call, this includes the time to connect. */
    private long waitStartNanos;

    private Http2Connection(Endpoint endpoint, Credentials credentials, Socket socket, long startNanos)
            throws IOException {
        this.endpoint = endpoint;
        this.credentials = credentials;
        this.waitStartNanos = startNanos;
        this.socket = socket;
        Http2 http2 = new Http2();
        BufferedSink sink = Okio.buffer(Okio.sink(socket.getOutputStream()));
        // The writer would flush the preface, but the member looks for the settings in the first packet.
        sink.writeUtf8("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        this.writer = http2.newWriter(sink, true);
        this.reader = http2.newReader(Okio.buffer(Okio.source(socket.getInputStream())), true);
        this.frames = new Http2FrameHandler(writer);
    }

    /**
     * Connects within the timeout, or fails with {@link ErrorCode#UNREACHABLE}.
     *
     * @param firstAddress the position of the host's address to begin with
     */
    static Http2Connection open(
            Endpoint endpoint, Credentials credentials, @Nullable TlsDialer tls, long timeoutMillis, int firstAddress) {
        long startNanos = System.nanoTime();
        Socket socket;
        try {
            socket = DIALER.connect(endpoint, Math.min(timeoutMillis, CONNECT_MILLIS_MAX), firstAddress);
            if (tls != null) {
                long left = timeoutMillis - (System.nanoTime() - startNanos) / 1_000_000;
                socket = tls.handshake(socket, credentials.serverNameOf(endpoint), left);
            }
        } catch (IOException e) {
            throw TransportErrors.unreachable(endpoint, e);
        }
        try {
            Http2Connection connection = new Http2Connection(endpoint, credentials, socket, startNanos);
            connection.sendPreface();
            return connection;
        } catch (IOException e) {
            close(socket);
            throw TransportErrors.broken(endpoint, e, false, credentials.tls() != null);
        }
    }

    private void sendPreface() throws IOException {
        Settings settings = new Settings();
        settings.set(Settings.ENABLE_PUSH, 0, 0);
        settings.set(Settings.INITIAL_WINDOW_SIZE, 0, Http2FrameHandler.WINDOW);
        writer.settings(settings);
        writer.windowUpdate(0, Http2FrameHandler.WINDOW - HTTP2_DEFAULT_WINDOW);
    }

    /** Returns whether the connection can carry another call. */
    boolean reusable() {
        return frames.streamClosed() && frames.reset() == null && !frames.goingAway() && !socket.isClosed();
    }

    /**
     * Sends a request. Read its responses with {@link #next}.
     *
     * @param sendDeadline whether to send the timeout as the call's deadline, so that the member cancels the call when it
     *     expires
     */
    void send(String path, MessageLite request, long timeoutMillis, boolean sendDeadline) {
        int stream = nextStream;
        if (stream > 3) {
            waitStartNanos = System.nanoTime();
        }
        nextStream += 2;
        frames.begin(stream);
        Deadline deadline = new Deadline(timeoutMillis);
        try {
            byte[] message = request.toByteArray();
            Buffer data = new Buffer();
            data.writeByte(0);
            data.writeInt(message.length);
            data.write(message);
            writer.synStream(false, false, stream, 0, headers(path, sendDeadline ? timeoutMillis : 0));
            boolean sent = false;
            while (!sent && !frames.streamClosed()) {
                int bytes = (int) Math.min(Math.min(data.size(), FRAME_BYTES), frames.sendWindow());
                if (bytes > 0) {
                    sent = bytes == data.size();
                    frames.sent(bytes);
                    writer.data(sent, stream, data, bytes);
                } else {
                    writer.flush();
                    readFrame(deadline);
                }
            }
            writer.flush();
        } catch (IOException e) {
            throw broken(e);
        }
    }

    /** Returns the next response, or null after the last one. Throws if the call's status is not OK. */
    <R> @Nullable R next(Parser<R> parser, long timeoutMillis) {
        Deadline deadline = new Deadline(timeoutMillis);
        try {
            Buffer body = frames.body();
            while (true) {
                if (body.size() >= GRPC_PREFIX_BYTES) {
                    int length = body.getByte(1) << 24
                            | (body.getByte(2) & 0xff) << 16
                            | (body.getByte(3) & 0xff) << 8
                            | (body.getByte(4) & 0xff);
                    if (body.getByte(0) != 0 || length < 0 || length > RESPONSE_BYTES_MAX) {
                        throw new IOException("a response of " + length + " bytes, compression flag " + body.getByte(0)
                                + " (expected: at most " + RESPONSE_BYTES_MAX + " bytes, not compressed)");
                    }
                    if (body.size() >= GRPC_PREFIX_BYTES + length) {
                        body.skip(GRPC_PREFIX_BYTES);
                        waitStartNanos = System.nanoTime();
                        return parser.parseFrom(body.readByteArray(length));
                    }
                }
                if (frames.streamClosed()) {
                    TransportErrors.throwUnlessOk(endpoint, frames);
                    return null;
                }
                readFrame(deadline);
            }
        } catch (IOException e) {
            throw broken(e);
        }
    }

    private void readFrame(Deadline deadline) throws IOException {
        long left = deadline.leftMillis();
        if (left <= 0) {
            throw new SocketTimeoutException();
        }
        socket.setSoTimeout(millis(left));
        if (!reader.nextFrame(frames)) {
            // The frame reader reports any failure to read a frame header as end of stream, including a timeout.
            throw deadline.leftMillis() <= 0
                    ? new SocketTimeoutException()
                    : new EOFException("the connection was closed");
        }
    }

    private StoreException broken(IOException e) {
        long waitedMillis = (System.nanoTime() - waitStartNanos) / 1_000_000;
        close();
        if (e instanceof SocketTimeoutException && frames.settingsReceived()) {
            return new StoreException(
                    ErrorCode.DEADLINE_EXCEEDED, endpoint + " did not respond within " + waitedMillis + " ms");
        }
        return TransportErrors.broken(endpoint, e, frames.settingsReceived(), credentials.tls() != null);
    }

    private List<Header> headers(String path, long timeoutMillis) {
        List<Header> headers = new ArrayList<>();
        headers.add(new Header(Header.TARGET_METHOD, "POST"));
        headers.add(new Header(Header.TARGET_SCHEME, credentials.tls() == null ? "http" : "https"));
        headers.add(new Header(Header.TARGET_PATH, path));
        headers.add(new Header(Header.TARGET_AUTHORITY, endpoint.toString()));
        headers.add(new Header("te", "trailers"));
        headers.add(new Header("content-type", "application/grpc"));
        headers.add(new Header("user-agent", "store-cli"));
        String token = credentials.tokenFor(path);
        if (token != null) {
            headers.add(new Header("authorization", "Bearer ".concat(token)));
        }
        if (timeoutMillis > 0) {
            headers.add(new Header("grpc-timeout", Math.min(timeoutMillis, GRPC_TIMEOUT_MILLIS_MAX) + "m"));
        }
        return headers;
    }

    private static int millis(long millis) {
        return Math.clamp(millis, 1, Integer.MAX_VALUE);
    }

    @Override
    public void close() {
        close(socket);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is no longer needed.
        }
    }
}
