package dev.store.compat.differential.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/** A response or an event. ZooKeeper's own records decode it, into a text that has every field. */
final class Frame {
    private static final int EVENT_XID = -1;
    private static final Map<Integer, String> EVENTS = Map.of(1, "created", 2, "deleted", 3, "changed", 4, "children");
    private static final Map<Integer, String> CODES = Map.ofEntries(
            Map.entry(0, "OK"),
            Map.entry(-2, "RUNTIME_INCONSISTENCY"),
            Map.entry(-5, "MARSHALLING_ERROR"),
            Map.entry(-6, "UNIMPLEMENTED"),
            Map.entry(-8, "BAD_ARGUMENTS"),
            Map.entry(-101, "NO_NODE"),
            Map.entry(-102, "NO_AUTH"),
            Map.entry(-103, "BAD_VERSION"),
            Map.entry(-108, "NO_CHILDREN_FOR_EPHEMERALS"),
            Map.entry(-110, "NODE_EXISTS"),
            Map.entry(-111, "NOT_EMPTY"),
            Map.entry(-114, "INVALID_ACL"),
            Map.entry(-115, "AUTH_FAILED"),
            Map.entry(-121, "NO_WATCHER"),
            Map.entry(-123, "RECONFIG_DISABLED"),
            Map.entry(-125, "QUOTA_EXCEEDED"));

    private final InputStream input;
    private final Normalizer names;
    private final ReplyHeader header;
    private final List<Stat> stats = new ArrayList<>();

    Frame(ByteString bytes, Normalizer names) {
        this.input = bytes.newInput();
        this.names = names;
        this.header = read(new ReplyHeader());
    }

    boolean isEvent() {
        return header.getXid() == EVENT_XID;
    }

    int xid() {
        return header.getXid();
    }

    long zxid() {
        return header.getZxid();
    }

    /** The Stats that {@link #response} has decoded. */
    List<Stat> stats() {
        return stats;
    }

    String event() {
        WatcherEvent event = read(new WatcherEvent());
        return "event " + EVENTS.getOrDefault(event.getType(), "of type " + event.getType()) + " "
                + Texts.quote(event.getPath()) + " zxid=" + names.zxid(zxid()) + " state=" + event.getState() + " "
                + code(header.getErr()) + rest();
    }

    String response(Opcode opcode) {
        return (opcode + " " + code(header.getErr()) + " " + (header.getErr() == 0 ? body(opcode) : "")).strip()
                + rest();
    }

    private String body(Opcode opcode) {
        return switch (opcode) {
            case CREATE -> "created=" + path();
            case CREATE2, CREATE_CONTAINER, CREATE_TTL -> "created=" + path() + " " + stat(read(new Stat()));
            case EXISTS, SET_DATA, SET_ACL -> stat(read(new Stat()));
            case GET_DATA, RECONFIG -> {
                GetDataResponse response = read(new GetDataResponse());
                yield data(response.getData()) + " " + stat(response.getStat());
            }
            case GET_ACL -> {
                GetACLResponse response = read(new GetACLResponse());
                yield Acls.text(response.getAcl()) + " " + stat(response.getStat());
            }
            case GET_CHILDREN, GET_EPHEMERALS -> sortedNames();
            case GET_CHILDREN2 -> sortedNames() + " " + stat(read(new Stat()));
            case GET_ALL_CHILDREN_NUMBER ->
                Integer.toString(read(new GetAllChildrenNumberResponse()).getTotalNumber());
            case SYNC -> path();
            case MULTI, MULTI_READ -> results();
            case ADD_WATCH, ERROR -> code(read(new ErrorResponse()).getErr());
            case WHO_AM_I ->
                read(new WhoAmIResponse()).getClientInfo().stream()
                        .map(identity -> identity.getAuthScheme() + ":" + identity.getUser())
                        .sorted()
                        .toList()
                        .toString();
            case SASL -> data(read(new SetSASLResponse()).getToken());
            default -> "";
        };
    }

    private String results() {
        List<String> results = new ArrayList<>();
        MultiHeader next = read(new MultiHeader());
        for (; !next.getDone(); next = read(new MultiHeader())) {
            Opcode type = Opcode.of(next.getType());
            results.add((type + " " + code(next.getErr()) + " " + body(type)).strip());
        }
        return results + " end=" + next.getType() + "/" + next.getErr();
    }

    private String path() {
        return Texts.quote(read(new CreateResponse()).getPath());
    }

    /** ZooKeeper returns names in the order of a hash set. */
    private String sortedNames() {
        return read(new GetChildrenResponse()).getChildren().stream()
                .sorted()
                .map(Texts::quote)
                .toList()
                .toString();
    }

    private String stat(Stat stat) {
        stats.add(stat);
        return names.stat(stat);
    }

    private static String data(byte @Nullable [] bytes) {
        return Texts.quote(bytes == null ? null : new String(bytes, UTF_8));
    }

    private static String code(int code) {
        return CODES.getOrDefault(code, "error " + code);
    }

    private String rest() {
        try {
            return input.available() == 0 ? "" : " and " + input.available() + " more bytes";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private <T extends Record> T read(T record) {
        try {
            record.deserialize(BinaryInputArchive.getArchive(input), "");
            return record;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot decode a " + record.getClass().getSimpleName(), e);
        }
    }
}
