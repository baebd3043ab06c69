package dev.store.cli.migration;

import dev.store.api.tls.TlsFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/**
 * A blocking ZooKeeper session that can pipeline requests. It has no watches or ephemeral nodes, so it sends no pings and
 * is replaced after a failure or a pause. ZooKeeper's own client would need Netty for TLS, and reports every failure to
 * connect as a lost connection.
 */
final class ZooKeeperConnection implements AutoCloseable {
    static final int NO_NODE = -101;
    static final int NO_AUTH = -102;
    private static final int AUTH_FAILED = -115;
    private static final int SYNC = 9;
    private static final int CLOSE = -11;
    private static final int AUTH = 100;
    private static final int AUTH_XID = -4;
    private static final int SESSION_MILLIS = 40_000;
    private static final int RESPONSE_BYTES = 64 * 1024 * 1024;

    private final Server server;
    private @Nullable Socket socket;
    private InputStream in = InputStream.nullInputStream();
    private int xid;
    private long maxIdleNanos;
    private long lastSendNanos;

    /** An operation code with the records of its body. */
    record Request(int operation, List<Record> body) {
        Request(int operation, Record body) {
            this(operation, List.of(body));
        }
    }

    /** A response, whose body is read record by record. */
    record Response(int error, long zxid, InputArchive body) {}

    ZooKeeperConnection(Server server) {
        this.server = server;
    }

    /** Asks for the version without a session or credential. A real ZooKeeper may refuse to tell. */
    boolean isStore() {
        try (Socket probe = dial()) {
            probe.getOutputStream().write("envi".getBytes(StandardCharsets.UTF_8));
            return new String(probe.getInputStream().readNBytes(200), StandardCharsets.UTF_8)
                    .lines()
                    .anyMatch(line -> line.matches("zookeeper\\.version=.*-store"));
        } catch (IOException e) {
            throw server.unavailable(e);
        }
    }

    /** Lets the server catch up with its leader, and returns its zxid. */
    long sync(String path) {
        return requireOk(call(new Request(SYNC, new SyncRequest(path))), path).zxid();
    }

    Response call(Request request) {
        return call(List.of(request)).get(0);
    }

    /** Sends all requests before it reads a response, so several requests must fit the socket's buffers together. */
    List<Response> call(List<Request> requests) {
        try {
            if (socket == null || System.nanoTime() - lastSendNanos > maxIdleNanos) {
                connect();
            }
            return exchange(requests);
        } catch (IOException e) {
            close();
            throw server.unavailable(e);
        }
    }

    Response requireOk(Response response, String subject) {
        if (response.error() == NO_AUTH || response.error() == AUTH_FAILED) {
            throw server.denied((response.error() == NO_AUTH ? "NoAuth for " : "AuthFailed for ") + subject);
        }
        if (response.error() != 0) {
            close();
            throw server.unavailable("ZooKeeper error " + response.error() + " for " + subject);
        }
        return response;
    }

    <R extends Record> R read(Response response, R record) {
        try {
            record.deserialize(response.body(), "");
            return record;
        } catch (IOException e) {
            throw server.unavailable(e);
        }
    }

    private void connect() throws IOException {
        close();
        Socket opened = dial();
        socket = opened;
        in = new BufferedInputStream(opened.getInputStream());
        send(frame(List.of(new ConnectRequest(0, 0, SESSION_MILLIS, 0, new byte[16], false))));
        ConnectResponse session = new ConnectResponse();
        session.deserialize(receive(), "");
        maxIdleNanos = TimeUnit.MILLISECONDS.toNanos(session.getTimeOut() / 2);
        opened.setSoTimeout(server.bulkTimeoutMillis());
        byte[] credential = server.credential().get().getBytes(StandardCharsets.UTF_8);
        if (credential.length > 0) {
            requireOk(
                    exchange(List.of(new Request(AUTH, new AuthPacket(0, "digest", credential))))
                            .get(0),
                    "the credential");
        }
    }

    private Socket dial() throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(
                    new InetSocketAddress(
                            server.address().host(), server.address().port()),
                    server.timeoutMillis());
            plain.setSoTimeout(server.timeoutMillis());
            plain.setTcpNoDelay(true);
            TlsFiles tls = server.tls();
            if (tls == null) {
                return plain;
            }
            SSLSocket secure = (SSLSocket)
                    tls.context().getSocketFactory().createSocket(plain, server.tlsName(), plain.getPort(), true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
            secure.startHandshake();
            return secure;
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private List<Response> exchange(List<Request> requests) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (Request request : requests) {
            // Negative ids have special meanings.
            xid = xid % Integer.MAX_VALUE + 1;
            List<Record> records = new ArrayList<>(request.body());
            records.add(0, new RequestHeader(request.operation() == AUTH ? AUTH_XID : xid, request.operation()));
            frames.write(frame(records));
        }
        send(frames.toByteArray());
        List<Response> responses = new ArrayList<>();
        while (responses.size() < requests.size()) {
            InputArchive body = receive();
            ReplyHeader header = new ReplyHeader();
            header.deserialize(body, "");
            responses.add(new Response(header.getErr(), header.getZxid(), body));
        }
        return responses;
    }

    private void send(byte[] frames) throws IOException {
        lastSendNanos = System.nanoTime();
        Objects.requireNonNull(socket).getOutputStream().write(frames);
    }

    private static byte[] frame(List<Record> records) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(body);
        for (Record record : records) {
            record.serialize(archive, "");
        }
        byte[] frame = new byte[Integer.BYTES + body.size()];
        ByteBuffer.wrap(frame).putInt(body.size()).put(body.toByteArray());
        return frame;
    }

    private InputArchive receive() throws IOException {
        DataInputStream data = new DataInputStream(in);
        int length = data.readInt();
        if (length < 0 || length > RESPONSE_BYTES) {
            throw new IOException("does not respond like ZooKeeper, or sent more than 64 MiB at once");
        }
        byte[] frame = new byte[length];
        data.readFully(frame);
        return new BinaryInputArchive(new DataInputStream(new ByteArrayInputStream(frame)), length, 0);
    }

    @Override
    public void close() {
        try (Socket open = socket) {
            if (open != null) {
                send(frame(List.of(new RequestHeader(1, CLOSE))));
            }
        } catch (IOException e) {
            // The session expires by itself.
        }
        socket = null;
    }
}
