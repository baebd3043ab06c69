package dev.store.compat.proxy;

import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A real Redis server on loopback, without persistence. */
public final class Redis implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;

    private final int port = Ports.free();
    private final PeerProcess process;

    Redis(Path directory) {
        List<String> command = List.of("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "");
        process = PeerProcess.start(command, Map.of(), directory.resolve("redis-" + port + ".log"))
                .awaitReady(() -> call(port, "PING").equals("+PONG"));
    }

    public int port() {
        return port;
    }

    /**
     * Sends an inline command on a new connection to a loopback port.
     *
     * @return a reply such as {@code +OK} or {@code :1}, or the first line of a string; empty if the connection fails
     */
    public static String call(int port, String command) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
            BufferedReader in = RawHttp.reader(socket);
            String reply = Objects.toString(in.readLine(), "");
            return reply.matches("\\$\\d+") ? Objects.toString(in.readLine(), "") : reply;
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
