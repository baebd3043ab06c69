package dev.store.compat.differential.zookeeper;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * One connection of a session. It returns the responses and events that it receives as lines, in their order.
 *
 * <p>The zxid in a response's header is not in the line, because ZooKeeper also spends zxids on failed writes. The client instead
 * checks the rules on which real clients rely, and adds a violation to the line.
 */
final class Client implements AutoCloseable {
    static final String CLOSED = "closed";
    static final String VIOLATION = " VIOLATION: ";
    private static final Set<Opcode> TIMED_WRITES =
            Set.of(Opcode.CREATE2, Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL, Opcode.SET_DATA, Opcode.MULTI);
    private static final Pattern LAST_RESPONSE =
            Pattern.compile("CLOSE_SESSION OK|(UNKNOWN|ERROR|CHECK|DELETE_CONTAINER) UNIMPLEMENTED");

    private record Pending(int xid, Opcode opcode, long sentMillis) {}

    private final String name;
    private final Connection connection;
    private final Normalizer names;
    private final Queue<Pending> pending = new ArrayDeque<>();
    private Handshake session = Handshake.NEW;
    private boolean open = true;
    private int lastXid;
    /** The highest zxid in the header of a response. A real client passes it to setWatches. */
    private long lastZxid;

    private long lastEventZxid;

    Client(String name, int port, Normalizer names) {
        this.name = name;
        this.connection = new Connection(port);
        this.names = names;
    }

    /** Sends the first frame, and describes the response. */
    String connect(Handshake request) {
        connection.write(Connection.frame(request.encode()));
        Optional<ByteString> response = connection.read();
        if (response.isEmpty()) {
            close();
            return CLOSED;
        }
        ByteBuffer fields = response.get().asReadOnlyByteBuffer();
        int version = fields.getInt();
        int timeoutMillis = fields.getInt();
        long id = fields.getLong();
        ByteString password = ByteString.copyFrom(fields, fields.getInt());
        names.nameSession(id, name);
        session = request.withSession(id, password);
        lastZxid = request.lastZxid();
        String kind =
                password.equals(Handshake.NO_PASSWORD) ? "zeros" : password.equals(request.password()) ? "same" : "new";
        return "version=%d timeout=%d session=%s password=%s/%d readOnly=%s"
                .formatted(
                        version,
                        timeoutMillis,
                        names.session(id),
                        kind,
                        password.size(),
                        fields.hasRemaining() ? fields.get() + "/" + fields.remaining() : "absent");
    }

    /** The handshake that resumes this session on another connection. */
    Handshake resumption() {
        return session.withLastZxid(lastZxid);
    }

    boolean isOpen() {
        return open;
    }

    /** Sends requests in one write, without waiting for responses. */
    void send(List<Request> requests) {
        ByteString frames = ByteString.EMPTY;
        for (Request request : requests) {
            int xid = nextXid(request.opcode());
            pending.add(new Pending(xid, request.opcode(), System.currentTimeMillis()));
            frames = frames.concat(Connection.frame(
                    Request.encode(new RequestHeader(xid, request.type())).concat(request.body())));
        }
        connection.write(frames);
    }

    /** Reads until each request has its response, or the server closes the connection. */
    List<String> receive() {
        List<String> lines = new ArrayList<>();
        while (open && !pending.isEmpty()) {
            String line = next();
            lines.add(line);
            // ZooKeeper may respond to another request before it closes the connection, so none is sent.
            if (LAST_RESPONSE.matcher(line).matches()) {
                lines.add(next());
            }
        }
        return lines;
    }

    List<String> call(Request... requests) {
        send(List.of(requests));
        return receive();
    }

    /** Waits for the next response or event, or for {@link #CLOSED}. */
    String next() {
        Optional<ByteString> bytes = connection.read();
        if (bytes.isEmpty()) {
            close();
            return CLOSED;
        }
        Frame frame = new Frame(bytes.get(), names);
        return frame.isEvent() ? event(frame) : response(frame);
    }

    /** Closes the socket, which does not end the session. */
    @Override
    public void close() {
        open = false;
        connection.close();
    }

    private int nextXid(Opcode opcode) {
        return switch (opcode) {
            case PING -> -2;
            case AUTH -> -4;
            case SET_WATCHES, SET_WATCHES2 -> -8;
            default -> ++lastXid;
        };
    }

    private String event(Frame frame) {
        String line = frame.event();
        // An event that setWatches fires has no zxid.
        if (frame.zxid() > 0) {
            line += require(frame.zxid() > lastZxid, "an earlier response already had this zxid");
            line += require(frame.zxid() >= lastEventZxid, "an earlier event had a higher zxid");
            lastEventZxid = frame.zxid();
        }
        return line;
    }

    private String response(Frame frame) {
        Pending request = pending.poll();
        if (request == null || request.xid() != frame.xid()) {
            return "a response" + require(false, "xid " + frame.xid() + " is out of order");
        }
        StringBuilder line = new StringBuilder(frame.response(request.opcode()));
        // Clients ignore a zxid of 0, which ZooKeeper sends for requests that do not reach its tree.
        if (frame.zxid() > 0) {
            line.append(require(frame.zxid() >= lastZxid, "an earlier response had a higher zxid"));
            lastZxid = frame.zxid();
        }
        for (Stat stat : frame.stats()) {
            line.append(require(
                    Math.max(stat.getMzxid(), stat.getPzxid()) <= frame.zxid(), "the Stat is newer than the header"));
            line.append(require(
                    !TIMED_WRITES.contains(request.opcode())
                            || stat.getMtime() >= request.sentMillis() - Normalizer.CLOCK_TOLERANCE_MILLIS,
                    "mtime is older than the request"));
        }
        return line.toString();
    }

    private static String require(boolean condition, String violation) {
        return condition ? "" : VIOLATION + violation;
    }
}
