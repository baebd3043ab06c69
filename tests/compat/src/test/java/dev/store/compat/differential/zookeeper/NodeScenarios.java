package dev.store.compat.differential.zookeeper;

import static dev.store.compat.differential.zookeeper.Requests.ANY_VERSION;
import static dev.store.compat.differential.zookeeper.Requests.PERSISTENT_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.RECURSIVE_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.addWatch;
import static dev.store.compat.differential.zookeeper.Requests.auth;
import static dev.store.compat.differential.zookeeper.Requests.check;
import static dev.store.compat.differential.zookeeper.Requests.createNode;
import static dev.store.compat.differential.zookeeper.Requests.delete;
import static dev.store.compat.differential.zookeeper.Requests.exists;
import static dev.store.compat.differential.zookeeper.Requests.getAcl;
import static dev.store.compat.differential.zookeeper.Requests.getChildren;
import static dev.store.compat.differential.zookeeper.Requests.getData;
import static dev.store.compat.differential.zookeeper.Requests.multi;
import static dev.store.compat.differential.zookeeper.Requests.ofPath;
import static dev.store.compat.differential.zookeeper.Requests.read;
import static dev.store.compat.differential.zookeeper.Requests.setAcl;
import static dev.store.compat.differential.zookeeper.Requests.setData;
import static dev.store.compat.differential.zookeeper.Requests.watch;
import static dev.store.compat.differential.zookeeper.Requests.withoutBody;

import dev.store.compat.differential.FuzzSettings;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.data.ACL;

/** Fixed scenarios for znodes, multis and ACLs. */
final class NodeScenarios {
    private final Mirror mirror;

    NodeScenarios(Mirror mirror) {
        this.mirror = mirror;
    }

    /** The root and {@code /zookeeper}. The servers must not have had any write. */
    void builtInNodes() {
        mirror.connect("A", "B");
        readBuiltInNodes();
        // Most operations take the empty path for the root. Its count of descendants is a listed difference.
        Arrays.stream(InvalidRequestScenarios.eachOperation(""))
                .filter(request -> request.opcode() != Opcode.GET_ALL_CHILDREN_NUMBER)
                .forEach(request -> mirror.each("A", request));
        mirror.each("B", addWatch("/", RECURSIVE_WATCH), addWatch("/", PERSISTENT_WATCH));
        mirror.each("B", watch(Opcode.GET_DATA, "/zookeeper/config"), watch(Opcode.GET_CHILDREN, "/zookeeper"));
        for (String path : List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota")) {
            mirror.each("A", createNode(path), delete(path), multi(check(path, 0)), multi(check(path, 1)));
            mirror.each("A", setData(path, "v"), setAcl(path, Acls.OPEN, 5), setAcl(path, Acls.OPEN, ANY_VERSION));
        }
        mirror.each(
                "A",
                createNode("/", NodeKind.SEQUENTIAL),
                createNode("/s", NodeKind.EPHEMERAL_SEQUENTIAL),
                createNode("/top"));
        mirror.each(
                "A",
                createNode("/zookeeper/own"),
                createNode("/zookeeper/config/own"),
                createNode("/zookeeper/s", NodeKind.SEQUENTIAL));
        readBuiltInNodes();
        mirror.each("A", delete("/top"), delete("/zookeeper/own"), ofPath(Opcode.GET_EPHEMERALS, "/"));
        readBuiltInNodes();
    }

    void run() {
        mirror.connect("A", "B", "C");
        mirror.each("A", createNode("/nodes"));
        kinds();
        sequenceNumbers();
        multis();
        permissions();
        aclIds();
        aclLists();
    }

    private void readBuiltInNodes() {
        for (String path : List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota")) {
            mirror.each(
                    "A", getData(path), getChildren(path), getAcl(path), ofPath(Opcode.GET_ALL_CHILDREN_NUMBER, path));
        }
    }

    private void kinds() {
        for (NodeKind kind : NodeKind.values()) {
            String path = "/nodes/" + kind;
            mirror.each(
                    "A",
                    createNode(path, kind, null, Acls.OPEN),
                    multi(createNode(path + "-multi", kind, "", Acls.OPEN)));
            mirror.pipeline("B", getData(path), getData(path + "-multi"), createNode(path + "/child"), delete(path));
            for (String data : Arrays.asList("v", "", null)) {
                mirror.pipeline("B", setData(path, data), getData(path));
            }
        }
        for (String prefix : Arrays.asList("/", "", " ", null, "/nodes", "/nodes/", "/nodes/EPHEMERAL_", "nodes")) {
            mirror.each("A", ofPath(Opcode.GET_EPHEMERALS, prefix));
        }
        mirror.each("C", getChildren("/nodes"), ofPath(Opcode.GET_EPHEMERALS, "/"));
        mirror.each("A", createNode("/nodes/large", NodeKind.PERSISTENT, "x".repeat(1_048_000), Acls.OPEN));
        mirror.each("C", getData("/nodes/large"), delete("/nodes/large"));
    }

    /** The suffix counts all children that were ever created, and starts again with a new parent. */
    private void sequenceNumbers() {
        String parent = "/nodes/queue";
        Request next = createNode(parent + "/", NodeKind.SEQUENTIAL);
        mirror.each("A", createNode(parent), next, createNode(parent + "/plain"), delete(parent + "/plain"), next);
        mirror.each(
                "B", multi(next, next, check(parent, 9)), multi(next, next), createNode(parent + "/0000000006"), next);
        mirror.each("C", getChildren(parent));
        String other = "/nodes/again";
        mirror.each(
                "A",
                createNode(other),
                createNode(other + "/a"),
                delete(other + "/a"),
                delete(other),
                createNode(other));
        mirror.each("A", createNode(other + "/s", NodeKind.SEQUENTIAL), getChildren(other));
    }

    private void multis() {
        String node = "/nodes/multi";
        String child = node + "/child";
        mirror.each("A", multi(), multi(Opcode.MULTI_READ, List.of()));
        mirror.each(
                "A",
                multi(
                        createNode(node),
                        setData(node, "1", 0),
                        setData(node, "2", 1),
                        check(node, 2),
                        createNode(child)));
        mirror.each("A", multi(check(node, 2), delete(node), setData(node, "3")), getChildren(node));
        mirror.each("A", multi(delete(child), delete(node), createNode(node, NodeKind.EPHEMERAL)), getChildren(node));
        mirror.each("B", multi(delete(node), createNode(node), createNode(child), delete(child)), getChildren(node));
        mirror.each("A", ofPath(Opcode.GET_EPHEMERALS, node), getChildren("/nodes"));
        mirror.each("A", multi(createNode(child, NodeKind.EPHEMERAL), createNode(child + "/below")));
        mirror.each(
                "A",
                multi(createNode(child, NodeKind.PERSISTENT, "", List.of(Acls.world(Acls.READ))), setData(child, "")));
        mirror.each(
                "A",
                multi(
                        Opcode.MULTI_READ,
                        List.of(getData(child), getData(node), read(Opcode.GET_CHILDREN, node, false))));
        Request[] many = IntStream.range(0, FuzzSettings.count(200, 2_000))
                .mapToObj(i -> createNode(child + i))
                .toArray(Request[]::new);
        mirror.each("A", multi(many), getChildren(node), ofPath(Opcode.GET_ALL_CHILDREN_NUMBER, "/nodes"));
    }

    /** B has one permission at a time, and A has all. */
    private void permissions() {
        mirror.each("A", auth("digest", "ann:secret"), withoutBody(Opcode.WHO_AM_I));
        for (int permission : List.of(0, Acls.READ, Acls.WRITE, Acls.CREATE, Acls.DELETE, Acls.ADMIN)) {
            String path = "/nodes/permission" + permission;
            List<ACL> acl = List.of(Acls.entry(Acls.ALL, "auth", ""), Acls.world(permission));
            mirror.pipeline(
                    "A", createNode(path, NodeKind.PERSISTENT, "v", acl), createNode(path + "/a"), getAcl(path));
            mirror.pipeline("B", exists(path), getData(path), getChildren(path), getAcl(path), getData(path + "/a"));
            mirror.pipeline(
                    "B", ofPath(Opcode.GET_ALL_CHILDREN_NUMBER, path), multi(check(path, 7)), setData(path, "", 7));
            mirror.pipeline(
                    "B",
                    createNode(path + "/a"),
                    createNode(path + "/."),
                    delete(path + "/missing"),
                    delete(path + "/a"));
            mirror.each("B", setAcl(path, Acls.OPEN, 7), setAcl(path, List.of(), 0), setAcl(path, Acls.OPEN, 0));
        }
    }

    private void aclIds() {
        String[] ids = """
                world:anyone world: world:other WORLD:anyone auth: auth:ignored super: other:id :
                digest:ann digest:ann: digest::hash digest:ann:hash digest:ann:hash: digest:a:b:c
                ip:127.0.0.1 ip:127.0.0.1/32 ip:127.9.9.9/8 ip:127.0.0.2/31 ip:127.0.0.2/30 ip:0.0.0.0/0
                ip:127.0.0.1/33 ip:127.0.0.1/-1 ip:127.0.0.1/ ip:127.0.0 ip:127.0.0.256 ip:127.0.0.01 ip:localhost ip:
                ip:::1 ip:0:0:0:0:0:0:0:1/128 ip:::/0 sasl:ann x509:CN=ann x509:ann
                """.split("\\s+", 0);
        int number = 0;
        for (String id : ids) {
            String path = "/nodes/entry" + number++;
            List<ACL> acl =
                    List.of(Acls.entry(Acls.ALL, id.substring(0, id.indexOf(':')), id.substring(id.indexOf(':') + 1)));
            mirror.pipeline("A", createNode(path, NodeKind.PERSISTENT, "v", acl), getAcl(path));
        }
    }

    private void aclLists() {
        int number = 100;
        ACL creator = Acls.entry(Acls.ALL, "auth", "");
        List<List<ACL>> acls = Arrays.asList(
                null,
                List.of(),
                List.of(Acls.entry(Acls.ALL, "auth", null)),
                List.of(Acls.world(-1)),
                List.of(Acls.world(Acls.READ), Acls.world(Acls.ALL), Acls.world(Acls.READ)),
                List.of(creator, Acls.digest(Acls.ALL, "ann:secret"), creator));
        for (List<ACL> acl : acls) {
            for (String client : List.of("A", "B")) {
                String path = "/nodes/entry" + number++;
                mirror.pipeline(client, createNode(path, NodeKind.PERSISTENT, "v", acl), getAcl(path));
            }
        }
        for (String credential : List.of("ann:secret", "ann:secret", "ann:other", "bob", "", ":secret", "a:b:c")) {
            String path = "/nodes/entry" + number++;
            mirror.each("C", auth("digest", credential));
            mirror.pipeline(
                    "C",
                    withoutBody(Opcode.WHO_AM_I),
                    createNode(path, NodeKind.PERSISTENT, "v", List.of(creator)),
                    getAcl(path));
        }
    }
}
