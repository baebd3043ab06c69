package dev.store.compat.differential.zookeeper;

import static dev.store.compat.differential.zookeeper.Requests.ANY_VERSION;
import static dev.store.compat.differential.zookeeper.Requests.addWatch;
import static dev.store.compat.differential.zookeeper.Requests.auth;
import static dev.store.compat.differential.zookeeper.Requests.check;
import static dev.store.compat.differential.zookeeper.Requests.createNode;
import static dev.store.compat.differential.zookeeper.Requests.delete;
import static dev.store.compat.differential.zookeeper.Requests.exists;
import static dev.store.compat.differential.zookeeper.Requests.getChildren;
import static dev.store.compat.differential.zookeeper.Requests.getData;
import static dev.store.compat.differential.zookeeper.Requests.multi;
import static dev.store.compat.differential.zookeeper.Requests.ofPath;
import static dev.store.compat.differential.zookeeper.Requests.ofWatches;
import static dev.store.compat.differential.zookeeper.Requests.read;
import static dev.store.compat.differential.zookeeper.Requests.setAcl;
import static dev.store.compat.differential.zookeeper.Requests.setData;
import static dev.store.compat.differential.zookeeper.Requests.withoutBody;

import com.google.protobuf.ByteString;
import dev.store.compat.differential.FuzzSettings;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.GetSASLRequest;

/** Shows each listed difference, with the result of each server. */
final class KnownDifferences {
    private static final String MARSHALLING_ERROR = "MARSHALLING_ERROR";
    private static final String BAD_ARGUMENTS = "BAD_ARGUMENTS";
    private static final int ACL_ENTRIES = 1_024;

    private final Mirror mirror;

    KnownDifferences(Mirror mirror) {
        this.mirror = mirror;
    }

    void run() {
        mirror.connect("A");
        mirror.each("A", createNode("/known"), createNode("/known/a"));
        unsupportedRequests();
        malformedRequests();
        invalidArguments();
        limits();
        sessions();
        zxids();
        fourLetterWords();
    }

    private void unsupportedRequests() {
        differs(
                "zookeeper-sasl",
                Request.of(Opcode.SASL, "", new GetSASLRequest(new byte[0])),
                "SASL OK",
                "AUTH_FAILED");
        differs("zookeeper-quotas", createNode("/zookeeper/quota/known"), "CREATE2 OK", "UNIMPLEMENTED");
        differs(
                "zookeeper-delete-container",
                ofPath(Opcode.DELETE_CONTAINER, "/known/missing"),
                "[closed]",
                "UNIMPLEMENTED");
        differs("zookeeper-single-check", check("/known", ANY_VERSION), "UNIMPLEMENTED", "CHECK OK");
    }

    private void malformedRequests() {
        for (Request request : List.of(createNode("/known/b"), getData("/known/a"), multi(setData("/known/a", "")))) {
            malformed(request.withBody(ByteString.EMPTY));
            malformed(
                    request.withBody(request.body().substring(0, request.body().size() - 1)));
        }
        malformed(getData("a path that claims 2 GiB").withBody(Connection.length(Integer.MAX_VALUE)));
        malformed(multi(setData("/known", "v"), getData("/known")));
        malformed(multi(setAcl("/known", Acls.OPEN, ANY_VERSION)));
        malformed(multi(multi()));
        malformed(multi(Opcode.MULTI_READ, List.of(delete("/known/a"))));
        malformed(multi(Opcode.MULTI_READ, List.of(exists("/known/a"))));
        mirror.each("A", getChildren("/known"), getData("/known/a"));
    }

    private void malformed(Request request) {
        differs("zookeeper-malformed-request", request, MARSHALLING_ERROR, Client.CLOSED);
    }

    private void invalidArguments() {
        for (Request request : List.of(
                multi(createNode(Opcode.CREATE2, "/known/b", 7, "v", Acls.OPEN)),
                multi(createNode(Opcode.CREATE2, "/known/b", NodeKind.TTL.flag(), "v", Acls.OPEN)),
                addWatch("/known", 2),
                ofWatches(Opcode.CHECK_WATCHES, "/known", 6),
                ofWatches(Opcode.REMOVE_WATCHES, "/known", -1))) {
            differs("zookeeper-unknown-mode", request, MARSHALLING_ERROR, BAD_ARGUMENTS);
        }
        differs("zookeeper-null-string", createNode(null), MARSHALLING_ERROR, BAD_ARGUMENTS);
        differs("zookeeper-null-string", ofPath(Opcode.SYNC, null), "OK null", "OK ''");
        differs("zookeeper-null-string", read(Opcode.GET_CHILDREN, null, false), MARSHALLING_ERROR, "'zookeeper'");
        differs("zookeeper-null-string", auth("digest", null), "AUTH_FAILED", "AUTH OK");
        differs(
                "zookeeper-empty-path",
                "the descendants of the empty path and of the root",
                server -> server.call("A", ofPath(Opcode.GET_ALL_CHILDREN_NUMBER, ""))
                        .equals(server.call("A", ofPath(Opcode.GET_ALL_CHILDREN_NUMBER, "/"))),
                "false",
                "true");
        List<ACL> withoutId = List.of(Acls.entry(Acls.ALL, "world", null));
        differs("zookeeper-null-string", setAcl("/known/a", withoutId, ANY_VERSION), MARSHALLING_ERROR, "INVALID_ACL");
    }

    /** The writes that succeed only on ZooKeeper are in a subtree that no later step reads. */
    private void limits() {
        String parent = "/known/limits";
        String longest = parent + "/" + "x".repeat(4_094 - parent.length() - 1);
        mirror.each("A", createNode(parent), createNode(longest));
        differs("zookeeper-path-length", plainCreate(longest + "x", Acls.OPEN), "CREATE OK", BAD_ARGUMENTS);

        List<ACL> entries = IntStream.rangeClosed(0, ACL_ENTRIES)
                .mapToObj(i -> Acls.entry(Acls.ALL, "digest", "user:" + i))
                .toList();
        mirror.each("A", plainCreate(parent + "/most", entries.subList(0, ACL_ENTRIES)));
        differs("zookeeper-acl-size", plainCreate(parent + "/more", entries), "CREATE OK", "INVALID_ACL");
        List<ACL> longId = List.of(Acls.entry(Acls.ALL, "digest", "user:" + "x".repeat(1_020)));
        differs("zookeeper-acl-size", plainCreate(parent + "/id", longId), "CREATE OK", "INVALID_ACL");

        mirror.each("A", createNode(parent + "/large", NodeKind.PERSISTENT, "x".repeat(1_000_000), Acls.OPEN));
        Request reads = multi(Opcode.MULTI_READ, Collections.nCopies(17, getData(parent + "/large")));
        differs("zookeeper-multi-read-size", reads, "MULTI_READ OK", BAD_ARGUMENTS);

        if (FuzzSettings.isLong()) {
            mirror.connect("E");
            mirror.each("E", createNode("/known/ephemerals"));
            Request next = createNode(
                    Opcode.CREATE, "/known/ephemerals/", NodeKind.EPHEMERAL_SEQUENTIAL.flag(), "", Acls.OPEN);
            for (int batch = 0; batch < 11; batch++) {
                mirror.each("E", multi(Opcode.MULTI, Collections.nCopies(909, next)));
            }
            differs(
                    "zookeeper-ephemeral-count",
                    "the 10,000th ephemeral node",
                    server -> server.call("E", next),
                    "CREATE OK",
                    "QUOTA_EXCEEDED");
        }
    }

    private static Request plainCreate(String path, List<ACL> acl) {
        return createNode(Opcode.CREATE, path, NodeKind.PERSISTENT.flag(), "", acl);
    }

    private void sessions() {
        mirror.connect("S");
        differs(
                "zookeeper-resumed-timeout",
                "a session resumes with another timeout",
                server -> server.connect("S", server.client("S").resumption().withTimeout(600_000)),
                "timeout=600000",
                "timeout=3600000");
        differs(
                "zookeeper-wrong-password",
                "the connection of a session after a handshake with a wrong password",
                server -> {
                    Handshake right = server.client("S").resumption();
                    server.connect("wrong", right.withSession(right.sessionId(), Handshake.NO_PASSWORD));
                    return server.client("S").call(withoutBody(Opcode.PING));
                },
                Client.CLOSED,
                "PING OK");
        Handshake ahead = Handshake.NEW.withLastZxid(1L << 40);
        differs(
                "zookeeper-zxid-ahead",
                "a new session",
                server -> server.connect("N", ahead),
                Client.CLOSED,
                "session=N");
        Handshake unknown = ahead.withSession(5, Handshake.NO_PASSWORD);
        differs(
                "zookeeper-zxid-ahead",
                "an unknown session",
                server -> server.connect("N", unknown),
                Client.CLOSED,
                "timeout=0");
    }

    private void zxids() {
        differs(
                "zookeeper-zxid-values",
                "the zxid after a failed write",
                server -> {
                    try (Client client = server.separateClient()) {
                        long before = client.resumption().lastZxid();
                        client.call(delete("/known/missing"));
                        return "rises by " + (client.resumption().lastZxid() - before);
                    }
                },
                "rises by 1",
                "rises by 0");
        List<String> many = Collections.nCopies(128, "/known/" + "w".repeat(1_000));
        differs(
                "zookeeper-split-watches",
                "whether the response to a large setWatches has a zxid",
                server -> {
                    try (Client client = new Client("watcher", server.nextPort(), new Normalizer())) {
                        client.connect(Handshake.NEW);
                        client.call(Requests.setWatches(0, List.of(List.of(), many, List.of())));
                        return client.resumption().lastZxid() > 0;
                    }
                },
                "true",
                "false");
    }

    private void fourLetterWords() {
        for (String word : List.of("cons", "dump", "wchs", "what")) {
            differs(
                    "zookeeper-other-words",
                    word,
                    server -> ask(server, word),
                    "",
                    "is not executed because it is not in the whitelist");
        }
        for (List<String> line : List.of(
                List.of("srvr", "Latency"),
                List.of("srvr", "Sent:"),
                List.of("srvr", "Outstanding:"),
                List.of("mntr", "zk_uptime"),
                List.of("conf", "dataDir="),
                List.of("envi", "java.home="),
                List.of("stat", " /127.0.0.1:"))) {
            differs(
                    "zookeeper-word-lines",
                    line.toString(),
                    server -> ask(server, line.get(0)).contains(line.get(1)),
                    "true",
                    "false");
        }
    }

    private static String ask(Server server, String word) {
        return Connection.ask(server.nextPort(), word);
    }

    private void differs(String id, Request request, String real, String store) {
        differs(id, request.toString(), server -> Mirror.callAlone(server, request), real, store);
    }

    /** Requires a listed difference, and that the result of each server contains a text. */
    private void differs(String id, String description, Function<Server, ?> step, String real, String store) {
        Mirror.Results<String> results = mirror.run(server -> String.valueOf(step.apply(server)));
        mirror.differs(id, description, results);
        mirror.expect(
                id + " on ZooKeeper: " + description, real, results.real().contains(real) ? real : results.real());
        mirror.expect(
                id + " on Store: " + description, store, results.store().contains(store) ? store : results.store());
    }
}
