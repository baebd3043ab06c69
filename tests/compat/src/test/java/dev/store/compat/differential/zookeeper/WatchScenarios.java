package dev.store.compat.differential.zookeeper;

import static dev.store.compat.differential.zookeeper.Requests.ANY_VERSION;
import static dev.store.compat.differential.zookeeper.Requests.PERSISTENT_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.RECURSIVE_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.addWatch;
import static dev.store.compat.differential.zookeeper.Requests.auth;
import static dev.store.compat.differential.zookeeper.Requests.check;
import static dev.store.compat.differential.zookeeper.Requests.createNode;
import static dev.store.compat.differential.zookeeper.Requests.delete;
import static dev.store.compat.differential.zookeeper.Requests.multi;
import static dev.store.compat.differential.zookeeper.Requests.ofWatches;
import static dev.store.compat.differential.zookeeper.Requests.setAcl;
import static dev.store.compat.differential.zookeeper.Requests.setData;
import static dev.store.compat.differential.zookeeper.Requests.setWatches;
import static dev.store.compat.differential.zookeeper.Requests.watch;
import static dev.store.compat.differential.zookeeper.Requests.withoutBody;

import dev.store.compat.differential.FuzzSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.apache.zookeeper.data.ACL;

/** Fixed scenarios for watches. */
final class WatchScenarios {
    private static final List<Function<String, Request>> WATCHES = List.of(
            path -> watch(Opcode.EXISTS, path),
            path -> watch(Opcode.GET_DATA, path),
            path -> watch(Opcode.GET_CHILDREN, path),
            path -> addWatch(path, PERSISTENT_WATCH),
            path -> addWatch(path, RECURSIVE_WATCH));

    private final Mirror mirror;

    WatchScenarios(Mirror mirror) {
        this.mirror = mirror;
    }

    void run() {
        mirror.connect("A", "B");
        mirror.each("A", createNode("/watches"));
        eachWatchWithEachChange();
        removal();
        permissions();
        pipelines();
        reconnection();
        concurrentWrites();
    }

    /** Both the writer and another session set the watch again before each change. */
    private void eachWatchWithEachChange() {
        for (int i = 0; i < WATCHES.size(); i++) {
            String path = "/watches/kind" + i;
            Request watch = WATCHES.get(i).apply(path);
            for (Request change : List.of(
                    createNode(path),
                    setData(path, "v"),
                    setAcl(path, Acls.OPEN, ANY_VERSION),
                    createNode(path + "/a"),
                    setData(path + "/a", "v"),
                    createNode(path + "/a/b"),
                    multi(delete(path + "/a/b"), delete(path + "/a")),
                    multi(setData(path, "v"), check(path, 9)),
                    delete(path))) {
                mirror.each("B", watch);
                mirror.pipeline("A", watch, change);
            }
        }
    }

    /** Removes each type from a path that has all watches, and shows which ones remain. */
    private void removal() {
        for (int removed = 1; removed <= 5; removed++) {
            String path = "/watches/removed" + removed;
            List<Request> requests = new ArrayList<>(List.of(createNode(path)));
            WATCHES.forEach(watch -> requests.add(watch.apply(path)));
            requests.addAll(Collections.nCopies(2, ofWatches(Opcode.REMOVE_WATCHES, path, removed)));
            for (int type = 1; type <= 5; type++) {
                requests.add(ofWatches(Opcode.CHECK_WATCHES, path, type));
            }
            mirror.pipeline("B", requests.toArray(Request[]::new));
            mirror.each("A", createNode(path + "/a"), delete(path + "/a"), delete(path), createNode(path));
        }
    }

    /** An event is withheld from a client that may not read the node. It uses up a one-time watch all the same. */
    private void permissions() {
        String path = "/watches/private";
        List<ACL> hidden = List.of(Acls.world(Acls.ALL & ~Acls.READ), Acls.digest(Acls.READ, "bob:secret"));
        mirror.each("B", watch(Opcode.EXISTS, path));
        mirror.each("A", createNode(path, NodeKind.PERSISTENT, "v", hidden));
        mirror.each(
                "B",
                ofWatches(Opcode.CHECK_WATCHES, path, 3),
                watch(Opcode.EXISTS, path),
                ofWatches(Opcode.CHECK_WATCHES, path, 3));
        mirror.each("B", addWatch(path, PERSISTENT_WATCH), addWatch(path, RECURSIVE_WATCH));
        mirror.each("A", setData(path, "1"), createNode(path + "/open"), delete(path + "/open"), delete(path));
        mirror.each("A", createNode(path, NodeKind.PERSISTENT, "v", hidden));
        mirror.each("B", auth("digest", "bob:secret"));
        mirror.each("A", setData(path, "2"), createNode(path + "/open"));
    }

    /** An event precedes the response to its write, and follows the responses to earlier requests. */
    private void pipelines() {
        String path = "/watches/pipeline";
        mirror.pipeline(
                "A",
                watch(Opcode.EXISTS, path),
                createNode(path),
                watch(Opcode.GET_DATA, path),
                setData(path, "1"),
                setData(path, "2"),
                addWatch(path, PERSISTENT_WATCH),
                setData(path, "3"),
                setData(path, "4", 0),
                setData(path, "5"),
                withoutBody(Opcode.PING),
                createNode(path + "/a"),
                delete(path + "/a"),
                ofWatches(Opcode.REMOVE_WATCHES, path, 3),
                delete(path));
    }

    /** setWatches fires the one-time watches whose nodes have changed since the client's last zxid, and registers the others. */
    private void reconnection() {
        List<String> paths =
                List.of("same", "changed", "deleted", "again", "parent", "ephemeral", "acl", "new", "missing").stream()
                        .map(name -> "/watches/" + name)
                        .toList();
        mirror.connect("C", "D");
        mirror.pipeline(
                "A", paths.subList(0, 7).stream().map(Requests::createNode).toArray(Request[]::new));
        mirror.each("D", createNode("/watches/ephemeral/a", NodeKind.EPHEMERAL));
        mirror.same("C disconnects", server -> {
            server.client("C").close();
            return server.drain();
        });
        mirror.each("D", withoutBody(Opcode.CLOSE_SESSION));
        mirror.pipeline("A", setData("/watches/changed", ""), delete("/watches/deleted"), delete("/watches/again"));
        mirror.pipeline("A", createNode("/watches/again"), createNode("/watches/parent/a"), createNode("/watches/new"));
        mirror.each("A", setAcl("/watches/acl", Acls.OPEN, 0));
        mirror.same("C resumes", server -> {
            Handshake handshake = server.client("C").resumption();
            server.connect("C", handshake);
            return server.call(
                    "C",
                    setWatches(
                            handshake.lastZxid(),
                            List.of(paths, paths, paths, List.of("/watches/new"), List.of("/watches/parent"))));
        });
        for (String path : paths) {
            mirror.pipeline("A", createNode(path), setData(path, ""), createNode(path + "/b"), setData(path, ""));
        }
    }

    /**
     * A client reads a node with a watch while another writes it. The interleaving differs between runs, so only the rules are
     * compared: no response shows a change before its event, and no event precedes the response that set its watch.
     */
    private void concurrentWrites() {
        String path = "/watches/busy";
        int writes = FuzzSettings.count(100, 2_000);
        mirror.each("A", createNode(path));
        mirror.same("reads during writes", server -> {
            Client reader = server.separateClient();
            Client writer = server.separateClient();
            List<String> problems = new ArrayList<>();
            String watched = "";
            for (int i = 0; i < writes; i++) {
                writer.send(List.of(setData(path, "")));
                reader.send(Collections.nCopies(1 + i % 8, watch(Opcode.GET_DATA, path)));
                for (String line : reader.receive()) {
                    boolean event = line.startsWith("event");
                    String version = event ? "" : line.replaceAll(".* (version=\\d+) .*", "$1");
                    boolean ordered = event ? !watched.isEmpty() : watched.isEmpty() || watched.equals(version);
                    if (!ordered || line.contains(Client.VIOLATION)) {
                        problems.add("while watching " + watched + ": " + line);
                    }
                    watched = version;
                }
                if (i % 4 == 3) {
                    writer.receive();
                }
            }
            reader.close();
            writer.close();
            return problems;
        });
    }
}
