package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.call.BlockingClient;
import java.util.List;

/** Reads a subtree of ZooKeeper. It finds changes by polling the zxid, because no watch reports a changed ACL. */
final class ZooKeeperSource implements Source {
    private static final long POLL_MILLIS = 500;

    private final Server server;
    private final ZooKeeperConnection connection;
    private final String root;
    private final int maxSequence;
    private long scanZxid;

    ZooKeeperSource(Server server, String root, int maxSequence) {
        this.server = server;
        this.connection = new ZooKeeperConnection(server);
        this.root = root;
        this.maxSequence = maxSequence;
    }

    @Override
    public boolean isStore(BlockingClient store) {
        return connection.isStore();
    }

    @Override
    public List<String> notes() {
        return List.of(
                "Not copied: sessions and their znodes, watches, and /zookeeper with its quotas.",
                "Znodes get new versions, zxids and times. Container and TTL znodes become persistent.");
    }

    @Override
    public void scan(Source.Sink sink) {
        scanZxid = new ZnodeScan(
                        connection,
                        entry -> deliver(entry, sink),
                        sink::ephemeral,
                        (key, reason) -> omit(key, reason, sink))
                .run(root);
    }

    private void omit(ByteString key, String reason, Source.Sink sink) {
        if (key.toStringUtf8().equals(root)) {
            throw server.denied("cannot copy " + root + ": " + reason);
        }
        String explained = reason + " (affects the whole subtree)";
        if (reason.equals(ZnodeScan.UNREADABLE) || reason.equals(ZnodeAcls.HIDDEN)) {
            sink.hidden(key, explained);
        } else {
            sink.omit(key, explained);
        }
    }

    private void deliver(Entry entry, Source.Sink sink) {
        if (entry.sequence() > maxSequence) {
            sink.omit(
                    entry.key(),
                    "its sequence counter " + entry.sequence() + " is above --max-sequence (affects only the counter)");
            sink.put(new Entry(entry.key(), entry.value(), entry.attributes(), 0, 0));
        } else {
            sink.put(entry);
        }
    }

    @Override
    public void follow(Source.ChangeSink sink) {
        while (connection.sync(root) == scanZxid) {
            Migration.pause(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
