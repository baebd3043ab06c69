package dev.store.bench.load;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The DNS workload: each operation is one UDP query. A client has one query in flight, so its number serves as the
 * query id.
 */
public final class DnsWorkload implements Workload {
    private static final int RESPONSE_BYTES = 8_192;
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;
    private static final int MAX_CLIENTS = 1 << 16;

    private final String name;
    private final byte[] query;
    private final InetSocketAddress server;
    private final AtomicReferenceArray<Operation.@Nullable Callback> waiting = new AtomicReferenceArray<>(MAX_CLIENTS);
    private final DatagramChannel socket;

    /**
     * Creates a workload that queries one name.
     *
     * @param type the record type, such as 1 for A
     */
    public DnsWorkload(InetSocketAddress server, String domain, int type, String name) {
        this.server = server;
        this.name = name;
        this.query = query(domain, type);
        try {
            socket = DatagramChannel.open();
            socket.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a UDP socket", e);
        }
    }

    /** Encodes a query (RFC 1035, section 4) that advertises a UDP payload size of {@link #RESPONSE_BYTES} (RFC 6891). */
    private static byte[] query(String domain, int type) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 1});
        for (String label : domain.split("\\.", -1)) {
            byte[] text = label.getBytes(StandardCharsets.US_ASCII);
            out.write(text.length);
            out.writeBytes(text);
        }
        out.writeBytes(new byte[] {0, 0, (byte) type, 0, 1});
        out.writeBytes(new byte[] {0, 0, 41, (byte) (RESPONSE_BYTES >> 8), (byte) RESPONSE_BYTES, 0, 0, 0, 0, 0, 0});
        return out.toByteArray();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void prepare() {
        try {
            socket.connect(server);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + server, e);
        }
        Thread reader = new Thread(this::read, "bench-dns");
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        ByteBuffer response = ByteBuffer.allocateDirect(RESPONSE_BYTES);
        while (socket.isOpen()) {
            try {
                socket.read(response.clear());
                response.flip();
                Operation.Callback done = waiting.getAndSet(response.getShort(0) & 0xffff, null);
                int code = response.get(3) & 0xf;
                // Check RCODE and ANCOUNT.
                if (done != null && code == 0 && response.getShort(6) > 0) {
                    done.succeeded();
                } else if (done != null) {
                    done.failed("RCODE " + code);
                }
            } catch (ClosedChannelException e) {
                return;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read responses from " + server, e);
            }
        }
    }

    @Override
    public Operation operation() {
        return (client, done) -> {
            waiting.set(client, done);
            ByteBuffer sent = ByteBuffer.wrap(query.clone()).putShort(0, (short) client);
            try {
                socket.write(sent);
            } catch (IOException e) {
                if (waiting.getAndSet(client, null) != null) {
                    done.failed("NOT SENT");
                }
            }
        };
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the UDP socket", e);
        }
    }
}
