package dev.store.compat.proxy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** A minimal HTTP/1 client that sends paths and hosts exactly as given, which the JDK's client refuses to do. */
public final class RawHttp {
    /**
     * The head of a request or a response.
     *
     * @param line the request line or the status line
     * @param headers by lower-case name
     */
    public record Head(String line, Map<String, String> headers) {
        public int status() {
            return Integer.parseInt(line.split(" ", -1)[1]);
        }

        /** Empty if the header is absent. */
        public String header(String name) {
            return headers.getOrDefault(name, "");
        }
    }

    private static final int TIMEOUT_MS = 400_000;

    private RawHttp() {}

    /** Sends a request to a loopback port, and reads the head of the response. Its status is 0 if the connection fails. */
    public static Head send(int port, String requestLine, Map<String, String> headers, byte[] body) {
        StringBuilder head = new StringBuilder(requestLine + "\r\ncontent-length: " + body.length + "\r\n");
        headers.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
            socket.getOutputStream().write(body);
            return read(reader(socket));
        } catch (IOException e) {
            return new Head("HTTP/1.1 0 " + e, Map.of());
        }
    }

    /** Sends a GET with a host and further headers, which are given as names and values in turn. */
    public static Head get(int port, String host, String path, String... headers) {
        Map<String, String> all = new TreeMap<>(Map.of("host", host));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], headers[i + 1]);
        }
        return send(port, "GET " + path + " HTTP/1.1", all, new byte[0]);
    }

    static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
    }

    static Head read(BufferedReader in) throws IOException {
        String first = in.readLine();
        if (first == null) {
            throw new java.io.EOFException("the peer has closed the connection");
        }
        Map<String, String> headers = new TreeMap<>();
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        return new Head(first, headers);
    }
}
