package dev.store.compat.proxy;

import dev.store.harness.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLServerSocket;

/**
 * An HTTP instance on loopback. Its responses name its port in the header {@code instance}, and the path that it got in {@code path}.
 * A request can ask it to close the connection ({@code x-hang-up}), to fail ({@code x-status}) or to wait ({@code x-wait-seconds}).
 * {@code x-respond} gives the whole response, with bars for line breaks. After an upgrade to WebSocket, it echoes all bytes.
 */
public final class Backend implements AutoCloseable {
    private final ServerSocket socket;
    private final List<RawHttp.Head> requests = new CopyOnWriteArrayList<>();

    public Backend() {
        this(ServerSocketFactory.getDefault());
    }

    public Backend(ServerSocketFactory sockets) {
        try {
            socket = sockets.createServerSocket(0, 0, InetAddress.getLoopbackAddress());
            if (socket instanceof SSLServerSocket tls) {
                // Envoy offers this version only if it is told to.
                tls.setEnabledProtocols(new String[] {"TLSv1.3"});
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        inBackground(this::accept);
    }

    public int port() {
        return socket.getLocalPort();
    }

    /** The requests so far that have the header {@code x-record} with this value. */
    public List<RawHttp.Head> recorded(String value) {
        return requests.stream()
                .filter(request -> request.header("x-record").equals(value))
                .toList();
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task, "backend");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = socket.accept();
                inBackground(() -> serve(connection));
            }
        } catch (IOException e) {
            // The backend was closed.
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            BufferedReader in = RawHttp.reader(connection);
            while (true) {
                RawHttp.Head request = RawHttp.read(in);
                var _ = in.skip(Long.parseLong("0" + request.header("content-length")));
                if (!request.header("x-record").isEmpty()) {
                    requests.add(request);
                }
                if (!request.header("x-hang-up").isEmpty()) {
                    return;
                }
                if (!request.header("x-wait-seconds").isEmpty()) {
                    Await.sleep(Duration.ofSeconds(Long.parseLong(request.header("x-wait-seconds"))));
                }
                if (request.header("upgrade").equalsIgnoreCase("websocket")) {
                    connection
                            .getOutputStream()
                            .write("HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n"
                                    .getBytes(StandardCharsets.UTF_8));
                    connection.getInputStream().transferTo(connection.getOutputStream());
                    return;
                }
                if (!request.header("x-respond").isEmpty()) {
                    connection
                            .getOutputStream()
                            .write(request.header("x-respond")
                                    .replace("|", "\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
                    continue;
                }
                String response = "HTTP/1.1 " + request.headers().getOrDefault("x-status", "200")
                        + " OK\r\ncontent-length: 0\r\ninstance: " + port() + "\r\npath: "
                        + request.line().split(" ", -1)[1] + "\r\n\r\n";
                connection.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException e) {
            // The proxy has closed the connection.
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
