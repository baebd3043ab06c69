package dev.store.bench.interfaces;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Sends steps of the form {@code TYPE NAME} as DNS queries over UDP. A response must have an answer. */
final class DnsTransport implements Transport {
    private static final int RESPONSE_BYTES = 8_192;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final Map<String, Integer> TYPES = Map.of("A", 1, "SRV", 33);

    private final List<DatagramSocket> sockets = new ArrayList<>();
    private final String domain;

    /** @param servers the address of each node */
    DnsTransport(IntFunction<InetSocketAddress> servers, int clients, String domain) {
        this.domain = domain;
        try {
            for (int client = 0; client < clients; client++) {
                DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                sockets.add(socket);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.connect(servers.apply(client % Testbed.NODES));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        byte[] query = query(step.path() + "." + domain, Objects.requireNonNull(TYPES.get(step.method())));
        return Transport.blocking(() -> {
            byte[] response = new byte[RESPONSE_BYTES];
            DatagramPacket received = new DatagramPacket(response, response.length);
            sockets.get(client).send(new DatagramPacket(query, query.length));
            sockets.get(client).receive(received);
            if (ByteBuffer.wrap(response).getShort(6) == 0) {
                throw new IOException(step.path() + ": no answer, RCODE " + (response[3] & 0xf));
            }
            return Reply.of(received.getLength());
        });
    }

    /** Encodes a query (RFC 1035, section 4) that advertises a UDP payload size of {@link #RESPONSE_BYTES} (RFC 6891). */
    private static byte[] query(String name, int type) {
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
        sockets.forEach(DatagramSocket::close);
    }
}
