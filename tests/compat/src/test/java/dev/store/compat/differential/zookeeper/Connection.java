package dev.store.compat.differential.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/** A TCP connection to a port on loopback, which carries frames of a four-byte length and a body. */
final class Connection implements AutoCloseable {
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    private final Socket socket;
    private final DataInputStream input;

    Connection(int port) {
        try {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
            input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a four-letter word, and returns all that the server writes before it closes the connection. */
    static String ask(int port, String word) {
        try (Connection connection = new Connection(port)) {
            connection.write(ByteString.copyFromUtf8(word));
            return new String(connection.input.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static ByteString length(int bytes) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
    }

    static ByteString frame(ByteString body) {
        return length(body.size()).concat(body);
    }

    void write(ByteString bytes) {
        try {
            socket.getOutputStream().write(bytes.toByteArray());
        } catch (SocketException e) {
            // The server has closed the connection. The next read reports that.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The body of the next frame, or empty if the server has closed the connection. */
    Optional<ByteString> read() {
        try {
            int length = input.readInt();
            // A response that is text starts with a huge length, so the bytes are not allocated in advance.
            byte[] body = input.readNBytes(length);
            return Optional.of(ByteString.copyFrom(body));
        } catch (EOFException | SocketException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("no frame from port " + socket.getPort(), e);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
