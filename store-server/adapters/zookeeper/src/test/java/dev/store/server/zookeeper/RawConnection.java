package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestCluster;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/** A socket that speaks ZooKeeper's protocol through the jute library, without a client's checks and retries. */
final class RawConnection implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private BinaryInputArchive frame = archive(new byte[0]);
    private int xid;

    RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(30_000);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Connects once the node accepts sessions, because this client does not retry. */
    static RawConnection to(TestCluster.Node node) throws IOException {
        TestCluster.await("a ready node", node::ready);
        return new RawConnection(new Socket(InetAddress.getLoopbackAddress(), node.zooKeeperPort()));
    }

    static String ask(TestCluster.Node node, String word) throws IOException {
        try (RawConnection connection = to(node)) {
            connection.write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(connection.in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The records as one frame, with its length. */
    static byte[] frame(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Record record : records) {
            record.serialize(BinaryOutputArchive.getArchive(bytes), "");
        }
        return ByteBuffer.allocate(4 + bytes.size())
                .putInt(bytes.size())
                .put(bytes.toByteArray())
                .array();
    }

    static CreateRequest create(String path, CreateMode mode) {
        return new CreateRequest(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode.toFlag());
    }

    ConnectResponse open(int timeoutMs) throws IOException {
        return resume(new ConnectResponse(0, timeoutMs, 0, new byte[16], false));
    }

    ConnectResponse resume(ConnectResponse session) throws IOException {
        write(frame(
                new ConnectRequest(0, 0, session.getTimeOut(), session.getSessionId(), session.getPasswd(), false)));
        frame = archive(in.readNBytes(in.readInt()));
        return body(new ConnectResponse());
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(int op, Record... body) throws IOException {
        write(frame(Stream.concat(Stream.of(new RequestHeader(++xid, op)), Stream.of(body))
                .toArray(Record[]::new)));
    }

    ReplyHeader call(int op, Record... body) throws IOException {
        send(op, body);
        return receive();
    }

    ReplyHeader receive() throws IOException {
        frame = archive(in.readNBytes(in.readInt()));
        return body(new ReplyHeader());
    }

    /** Reads the next record of the last frame. */
    <T extends Record> T body(T empty) throws IOException {
        empty.deserialize(frame, "");
        return empty;
    }

    /** Discards input until the server closes the connection. Throws after a timeout. */
    void awaitClose() throws IOException {
        try {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (SocketException e) {
            // A server that closes with unread input resets the connection.
            assertThat(e).hasMessageContaining("reset");
        }
    }

    private static BinaryInputArchive archive(byte[] bytes) {
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(bytes));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
