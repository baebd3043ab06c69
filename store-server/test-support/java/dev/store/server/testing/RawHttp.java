package dev.store.server.testing;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends HTTP requests exactly as written. HTTP client libraries would normalize the paths. */
public final class RawHttp {
    private static final int TIMEOUT_MS = 30_000;

    private final TestCluster.Node node;

    /** Creates a client for a node's client port. */
    public RawHttp(TestCluster.Node node) {
        this.node = node;
    }

    /** Whether a response is anything other than a denial. */
    public static boolean isAllowed(String send) {
        return !send.contains(" 401 ")
                && !send.contains(" 403 ")
                && !send.contains("permission denied")
                && !send.contains("user name is empty");
    }

    /** Sends a request, and returns the status line and the beginning of the response. */
    public String send(String verb, String path, String caller, String body) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), node.server().clientPort())) {
            socket.setSoTimeout(TIMEOUT_MS);
            byte[] content = body.getBytes(StandardCharsets.UTF_8);
            String authorization = caller.equals(CallerKinds.ANONYMOUS)
                    ? ""
                    : "Authorization: Bearer " + TestAccessControl.secret(caller) + "\r\n";
            OutputStream out = socket.getOutputStream();
            out.write((verb + " " + path + " HTTP/1.1\r\nHost: store\r\n" + authorization + "Content-Length: "
                            + content.length + "\r\nConnection: close\r\n\r\n")
                    .getBytes(StandardCharsets.UTF_8));
            out.write(content);
            out.flush();
            return read(new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
        }
    }

    private static String read(BufferedReader in) throws IOException {
        StringBuilder send = new StringBuilder();
        String line = in.readLine();
        boolean body = true;
        while (line != null && !line.isEmpty()) {
            body &= !line.equalsIgnoreCase("content-length: 0");
            send.append(line).append('\n');
            line = in.readLine();
        }
        // A streaming response never completes, so read only its beginning.
        char[] begin = new char[4_096];
        int length = body ? in.read(begin) : 0;
        send.append(begin, 0, Math.max(0, length));
        return send.toString();
    }
}
