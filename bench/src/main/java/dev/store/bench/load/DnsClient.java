package dev.store.bench.load;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Sends DNS queries to one server over UDP, one at a time. */
public final class DnsClient implements AutoCloseable {
    public static final int A = 1;
    public static final int SRV = 33;

    private static final int RESPONSE_BYTES = 8_192;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final DatagramSocket socket;

    public DnsClient(InetSocketAddress server) {
        try {
            socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(server);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the response, and returns its size; 0 if it has no answer. */
    public int query(String name, int type) {
        byte[] query = encode(name, type);
        byte[] response = new byte[RESPONSE_BYTES];
        DatagramPacket received = new DatagramPacket(response, response.length);
        try {
            socket.send(new DatagramPacket(query, query.length));
            socket.receive(received);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        boolean answered = ByteBuffer.wrap(response).getShort(6) > 0;
        return answered ? received.getLength() : 0;
    }

    /** Encodes a query (RFC 1035, section 4) that advertises a UDP payload size of {@link #RESPONSE_BYTES} (RFC 6891). */
    private static byte[] encode(String name, int type) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 1});
        for (String label : name.split("\\.", -1)) {
            out.write(label.length());
            out.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
        }
        out.writeBytes(new byte[] {0, 0, (byte) type, 0, 1});
        out.writeBytes(new byte[] {0, 0, 41, (byte) (RESPONSE_BYTES >> 8), (byte) RESPONSE_BYTES, 0, 0, 0, 0, 0, 0});
        return out.toByteArray();
    }

    @Override
    public void close() {
        socket.close();
    }
}
