package dev.store.compat.differential.zookeeper;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/** Draws requests for the subtree of one round. It uses few names and prefers nodes that exist, so that requests interact. */
final class RandomRequests {
    static final List<String> CREDENTIALS = List.of("ann:secret", "ann:other", "bob:secret");
    /** One name is a prefix of others, and one sorts before a slash. */
    private static final List<String> NAMES = List.of("a", "a", "b", "b", "ab", "a-", "é", "a0000000002");

    private static final List<String> INVALID_ENDINGS =
            List.of("/", "//a", "/.", "/..", "/a\0", "/\1", "/\ufff0", "/./a");
    private static final List<String> ADDRESSES = List.of("127.0.0.1", "127.0.0.0/8", "127.0.0.2", "127.0.1.0/24");
    private static final List<Opcode> WATCHING_READS =
            List.of(Opcode.EXISTS, Opcode.GET_DATA, Opcode.GET_CHILDREN, Opcode.GET_CHILDREN2);

    private final Random random;
    private final String base;
    /** The nodes that probably exist. It has no effect on what is compared. */
    private final NavigableSet<String> nodes = new TreeSet<>();

    private String lastWatched;

    RandomRequests(Random random, String base) {
        this.random = random;
        this.base = base;
        this.lastWatched = base;
    }

    NavigableSet<String> nodes() {
        return nodes;
    }

    /** Any request that may be followed by another before its response has arrived. */
    Request next() {
        int choice = random.nextInt(100);
        if (choice < 42) {
            return write();
        } else if (choice < 54) {
            return Requests.multi(
                    Opcode.MULTI, some(5, () -> chance(15) ? Requests.check(path(), version()) : write()));
        } else if (choice < 76) {
            return Requests.read(pick(WATCHING_READS), watchedPath(), chance(75));
        } else if (choice < 82) {
            return Requests.addWatch(watchedPath(), random.nextInt(2));
        } else if (choice < 88) {
            Opcode opcode = chance(50) ? Opcode.CHECK_WATCHES : Opcode.REMOVE_WATCHES;
            return Requests.ofWatches(opcode, chance(50) ? lastWatched : pathOrBase(), 1 + random.nextInt(5));
        } else if (choice < 91) {
            return Requests.multi(
                    Opcode.MULTI_READ,
                    some(
                            4,
                            () -> Requests.read(
                                    chance(50) ? Opcode.GET_DATA : Opcode.GET_CHILDREN, path(), chance(20))));
        } else if (choice < 98) {
            return Requests.ofPath(
                    pick(List.of(
                            Opcode.GET_ACL,
                            Opcode.GET_ACL,
                            Opcode.GET_EPHEMERALS,
                            Opcode.GET_ALL_CHILDREN_NUMBER,
                            Opcode.SYNC)),
                    pathOrBase());
        }
        return Requests.withoutBody(chance(50) ? Opcode.PING : Opcode.WHO_AM_I);
    }

    /** ZooKeeper checks a write against the old ACL while a setACL is in flight, so this request cannot be in a pipeline. */
    Request setAcl() {
        return Requests.setAcl(path(), chance(30) ? Acls.OPEN : acl(), version());
    }

    /** ZooKeeper responds to this request before earlier ones, so it cannot be in a pipeline. */
    Request auth() {
        return chance(10) ? Requests.auth("ip", "") : Requests.auth("digest", pick(CREDENTIALS));
    }

    /** The arguments of a setWatches or a setWatches2. */
    List<List<String>> watches() {
        return Stream.generate(() -> some(4, this::pathOrBase))
                .limit(chance(30) ? 3 : 5)
                .toList();
    }

    private Request write() {
        int choice = random.nextInt(100);
        if (choice < 50) {
            NodeKind kind = chance(35) ? NodeKind.PERSISTENT : pick(List.of(NodeKind.values()));
            String path = chance(85) ? child() : path();
            List<ACL> acl = chance(85) ? Acls.OPEN : acl();
            return kind.opcode() == Opcode.CREATE2 && chance(40)
                    ? Requests.createNode(Opcode.CREATE, path, kind.flag(), data(), acl)
                    : Requests.createNode(path, kind, data(), acl);
        }
        return choice < 75 ? Requests.setData(path(), data(), version()) : Requests.delete(path(), version());
    }

    private String watchedPath() {
        lastWatched = chance(25) ? lastWatched : pathOrBase();
        return lastWatched;
    }

    private String pathOrBase() {
        return chance(20) ? base : path();
    }

    private String path() {
        if (chance(3)) {
            return child() + pick(INVALID_ENDINGS);
        }
        return nodes.isEmpty() || chance(25) ? child() : pick(List.copyOf(nodes));
    }

    private String child() {
        String parent = nodes.isEmpty() || chance(45) ? base : pick(List.copyOf(nodes));
        return parent + "/" + pick(NAMES) + (chance(5) ? "/" + pick(NAMES) : "");
    }

    private int version() {
        return chance(65) ? Requests.ANY_VERSION : pick(List.of(0, 0, 0, 1, 1, 2, 3, -2));
    }

    private @Nullable String data() {
        return Arrays.asList(null, "", "v", "v", "\0ü", "x".repeat(random.nextInt(3_000)))
                .get(random.nextInt(6));
    }

    private List<ACL> acl() {
        return some(4, () -> {
            int permissions = chance(40) ? Acls.ALL : random.nextInt(Acls.ALL + 1);
            return switch (random.nextInt(12)) {
                case 0, 1, 2 -> Acls.world(permissions);
                case 3, 4 -> Acls.entry(permissions, "auth", "");
                case 5, 6 -> Acls.entry(permissions, "ip", pick(ADDRESSES));
                case 7 -> Acls.entry(permissions, pick(List.of("world", "digest", "ip", "other")), "someone");
                default -> Acls.digest(permissions, pick(CREDENTIALS));
            };
        });
    }

    /** Up to {@code most} elements, and seldom none. */
    private <T> List<T> some(int most, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        for (int left = chance(4) ? 0 : 1 + random.nextInt(most); left > 0; left--) {
            elements.add(element.get());
        }
        return elements;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
