package dev.store.compat.migration;

import dev.store.harness.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

/** A session that makes seeded random writes below {@value #ROOT}. Equal trees and seeds must give equal results. */
final class ZnodeWorkload extends ZooKeeper {
    static final String ROOT = "/random";

    ZnodeWorkload(String endpoint) throws IOException {
        super(endpoint, 40_000, event -> {});
        Await.until(Await.TIMEOUT, "a session", () -> getState().isConnected());
    }

    String create(String path, CreateMode mode) throws KeeperException, InterruptedException {
        return create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    /** Returns the result of each write. */
    List<String> run(long seed, int writes) throws KeeperException, InterruptedException {
        Random random = new Random(seed);
        List<String> paths = new ArrayList<>(stats().keySet());
        List<String> results = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            String path = paths.get(random.nextInt(1 + random.nextInt(paths.size())));
            try {
                results.add(path + ": " + write(random, path, paths));
            } catch (KeeperException e) {
                results.add(path + ": " + e.code());
            }
        }
        return results;
    }

    private Object write(Random random, String path, List<String> paths) throws KeeperException, InterruptedException {
        byte[] data =
                random.nextInt(5) == 0 ? null : "x".repeat(random.nextInt(3)).getBytes(StandardCharsets.UTF_8);
        int version = random.nextBoolean() ? -1 : random.nextInt(3);
        List<ACL> acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        if (random.nextBoolean()) {
            acl.add(new ACL(1 + random.nextInt(31), new Id("digest", "app:hash")));
        }
        String child = path + "/" + random.nextInt(3);
        return switch (random.nextInt(8)) {
            case 0, 1 -> {
                paths.add(create(
                        child,
                        data,
                        acl,
                        random.nextBoolean() ? CreateMode.PERSISTENT : CreateMode.PERSISTENT_SEQUENTIAL));
                yield paths.get(paths.size() - 1);
            }
            case 2 -> {
                String lock = create(child, CreateMode.EPHEMERAL_SEQUENTIAL);
                delete(lock, 0);
                yield lock;
            }
            case 3 -> multi(List.of(Op.delete(child, version))).size();
            case 4 ->
                multi(List.of(
                                Op.delete(child, -1),
                                Op.create(child, data, acl, CreateMode.PERSISTENT),
                                Op.setData(path, data, version)))
                        .size();
            case 5 -> setACL(path, acl, version).getAversion();
            default -> setData(path, data, version).getVersion();
        };
    }

    SortedMap<String, Stat> stats() throws KeeperException, InterruptedException {
        SortedMap<String, Stat> stats = new TreeMap<>();
        for (String path : ZKUtil.listSubTreeBFS(this, ROOT)) {
            stats.put(path, exists(path, false));
        }
        return stats;
    }

    /** Describes all that a client can read. A zxid after the given one is shown by its rank, and without its time. */
    List<String> describe(long exactUpTo) throws KeeperException, InterruptedException {
        SortedMap<String, Stat> stats = stats();
        TreeSet<Long> zxids = new TreeSet<>();
        stats.values().forEach(stat -> zxids.addAll(List.of(stat.getCzxid(), stat.getMzxid(), stat.getPzxid())));
        LongFunction<String> shown = zxid -> zxid <= exactUpTo
                ? "zxid " + zxid
                : "rank " + zxids.headSet(zxid).size();
        List<String> lines = new ArrayList<>();
        for (String path : stats.keySet()) {
            Stat stat = new Stat();
            lines.add(List.of(
                            path,
                            Arrays.toString(getData(path, false, stat)),
                            getACL(path, null),
                            shown.apply(stat.getCzxid()),
                            shown.apply(stat.getMzxid()),
                            shown.apply(stat.getPzxid()),
                            stat.getCzxid() <= exactUpTo ? stat.getCtime() : 0,
                            stat.getMzxid() <= exactUpTo ? stat.getMtime() : 0,
                            stat.getVersion(),
                            stat.getCversion(),
                            stat.getAversion(),
                            stat.getNumChildren(),
                            stat.getEphemeralOwner())
                    .toString());
        }
        return lines;
    }
}
