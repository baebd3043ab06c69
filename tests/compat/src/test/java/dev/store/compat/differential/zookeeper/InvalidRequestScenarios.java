package dev.store.compat.differential.zookeeper;

import static dev.store.compat.differential.zookeeper.Requests.ANY_VERSION;
import static dev.store.compat.differential.zookeeper.Requests.LONG_TTL_MILLIS;
import static dev.store.compat.differential.zookeeper.Requests.PERSISTENT_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.addWatch;
import static dev.store.compat.differential.zookeeper.Requests.auth;
import static dev.store.compat.differential.zookeeper.Requests.check;
import static dev.store.compat.differential.zookeeper.Requests.createNode;
import static dev.store.compat.differential.zookeeper.Requests.createTtl;
import static dev.store.compat.differential.zookeeper.Requests.delete;
import static dev.store.compat.differential.zookeeper.Requests.exists;
import static dev.store.compat.differential.zookeeper.Requests.getAcl;
import static dev.store.compat.differential.zookeeper.Requests.getChildren;
import static dev.store.compat.differential.zookeeper.Requests.getData;
import static dev.store.compat.differential.zookeeper.Requests.multi;
import static dev.store.compat.differential.zookeeper.Requests.ofPath;
import static dev.store.compat.differential.zookeeper.Requests.ofWatches;
import static dev.store.compat.differential.zookeeper.Requests.setAcl;
import static dev.store.compat.differential.zookeeper.Requests.setData;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ReconfigRequest;

/** Fixed scenarios with requests that ZooKeeper's clients refuse to send. */
final class InvalidRequestScenarios {
    /** ZooKeeper's default for {@code jute.maxbuffer}. */
    private static final int MAX_FRAME_BYTES = 0xfffff;

    private final Mirror mirror;

    InvalidRequestScenarios(Mirror mirror) {
        this.mirror = mirror;
    }

    void run() {
        mirror.connect("A");
        mirror.each("A", createNode("/invalid"), createNode("/invalid/a"));
        paths();
        flags();
        opcodes();
        bodies();
        frames();
        mirror.each("A", getChildren("/invalid"));
    }

    static Request[] eachOperation(String path) {
        return new Request[] {
            createNode(path),
            multi(check(path, ANY_VERSION)),
            setData(path, "v", 7),
            setAcl(path, Acls.OPEN, 7),
            exists(path),
            getData(path),
            getChildren(path),
            getAcl(path),
            ofPath(Opcode.GET_ALL_CHILDREN_NUMBER, path),
            ofPath(Opcode.SYNC, path),
            multi(Opcode.MULTI_READ, List.of(getData(path))),
            addWatch(path, PERSISTENT_WATCH),
            ofWatches(Opcode.REMOVE_WATCHES, path, 3),
            delete(path)
        };
    }

    private void paths() {
        List<String> paths = new ArrayList<>(List.of("invalid", "invalid/a", "//invalid", "/missing/", "/missing/."));
        for (String name : List.of("", "/a", "a/", ".", "..", "./a", "a/../a", "...", ".a", "a b", "%2F", "\\")) {
            paths.add("/invalid/" + name);
        }
        // The characters on both sides of each forbidden range.
        for (int character : List.of(
                0, 1, 0x1f, 0x20, 0x7e, 0x7f, 0x9f, 0xa0, 0xd7ff, 0xe000, 0xf8ff, 0xf900, 0xffef, 0xfff0, 0xffff,
                0x1f600)) {
            paths.add("/invalid/c" + Character.toString(character));
        }
        for (String path : paths) {
            mirror.pipeline("A", eachOperation(path));
            mirror.each("A", createNode(path, NodeKind.SEQUENTIAL));
        }
        ByteString body = createNode("/invalid/?").body();
        ByteString notUtf8 = body.substring(0, 13)
                .concat(ByteString.copyFrom(new byte[] {(byte) 0xc3}))
                .concat(body.substring(14));
        mirror.each("A", createNode("a path that is not UTF-8").withBody(notUtf8));
    }

    private void flags() {
        for (int flag : List.of(-1, 5, 6, 7, 8, 256)) {
            mirror.alone(createNode(Opcode.CREATE, "/invalid/flag", flag, "v", Acls.OPEN));
            mirror.alone(createNode(Opcode.CREATE_CONTAINER, "/invalid/flag", flag, "v", Acls.OPEN));
        }
        for (int flag : List.of(0, 1, 4, 7)) {
            mirror.alone(createTtl("/invalid/flag", flag, "v", Acls.OPEN, LONG_TTL_MILLIS));
        }
        long maxTtl = (1L << 40) - 1;
        for (long ttl : List.of(-1L, 0L, maxTtl, maxTtl + 1, Long.MAX_VALUE)) {
            mirror.alone(createTtl("/invalid/ttl", NodeKind.TTL.flag(), "v", Acls.OPEN, ttl));
            mirror.alone(multi(createTtl("/invalid/ttl-", NodeKind.SEQUENTIAL_TTL.flag(), "v", Acls.OPEN, ttl)));
        }
        mirror.alone(createNode(Opcode.CREATE, "/invalid/container", NodeKind.CONTAINER.flag(), "v", Acls.OPEN));
        mirror.alone(createNode(Opcode.CREATE_CONTAINER, "/invalid/plain", NodeKind.PERSISTENT.flag(), "v", Acls.OPEN));
    }

    private void opcodes() {
        for (int type : List.of(0, 10, 23, 108, -1, Integer.MAX_VALUE)) {
            mirror.alone(new Request(type, ByteString.EMPTY, "the opcode " + type));
        }
        mirror.alone(Request.of(Opcode.RECONFIG, "", new ReconfigRequest(null, "2", null, -1)));
        for (String scheme : List.of("other", "world", "auth", "", "DIGEST", "sasl", "x509", "ip")) {
            mirror.alone(auth(scheme, "ann:secret"));
        }
        mirror.alone(auth(null, "ann:secret"));
    }

    private void bodies() {
        for (Request request :
                List.of(createNode("/invalid/body"), getData("/invalid/a"), multi(setData("/invalid/a", "")))) {
            mirror.alone(request.withBody(request.body().concat(ByteString.copyFromUtf8("more"))));
        }
        mirror.alone(
                createNode("/invalid/acl", NodeKind.PERSISTENT, "", List.of(Acls.entry(Acls.ALL, null, "anyone"))));
    }

    private void frames() {
        int largest = MAX_FRAME_BYTES - 8 - setData("/invalid/a", "").body().size();
        mirror.alone(setData("/invalid/a", "x".repeat(largest)));
        mirror.alone(setData("/invalid/a", "x".repeat(largest + 1)));
        mirror.each("A", getData("/invalid/a"));
        for (ByteString bytes : List.of(
                Connection.length(MAX_FRAME_BYTES + 1),
                Connection.length(Integer.MAX_VALUE),
                Connection.length(-1),
                Connection.frame(ByteString.copyFromUtf8("short")))) {
            mirror.same("a first frame of " + bytes, server -> respond(server, ByteString.EMPTY, bytes));
            mirror.same("a later frame of " + bytes, server -> respond(server, Handshake.NEW.encode(), bytes));
        }
    }

    /** Sends bytes on a new connection, after a handshake if there is one, and says whether the server responds or closes. */
    private static String respond(Server server, ByteString handshake, ByteString bytes) {
        try (Connection connection = new Connection(server.nextPort())) {
            if (!handshake.isEmpty()) {
                connection.write(Connection.frame(handshake));
                assertThat(connection.read())
                        .as("the response to the handshake")
                        .isPresent();
            }
            connection.write(bytes);
            return connection.read().isPresent() ? "a response" : Client.CLOSED;
        }
    }
}
