package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.List;
import java.util.stream.Stream;

/** Reads a subtree of ZooKeeper. It finds changes by polling the zxid, because no watch reports a changed ACL. */
final class ZooKeeperSource implements Source {
    private static final long POLL_MILLIS = 500;

    private final Server server;
    private final ZooKeeperConnection connection;
    private final String root;
    private final ZnodeTypes types;
    private long scanZxid;

    ZooKeeperSource(Server server, String root, ZnodeTypes types) {
        this.server = server;
        this.connection = new ZooKeeperConnection(server);
        this.root = root;
        this.types = types;
    }

    @Override
    public boolean isStore(BlockingClient store) {
        return connection.isStore();
    }

    @Override
    public List<String> notes() {
        return Stream.concat(
                        Stream.of(
                                "Not copied: sessions and their znodes, watches, and /zookeeper with its quotas.",
                                "ZooKeeper hides which znodes are containers or have a TTL. They never expire unless --container or --ttl names them."),
                        types.notes())
                .toList();
    }

    @Override
    public List<String> unchecked() {
        return List.of(
                "which znodes have a TTL or are containers (ZooKeeper hides it; only those named by --ttl or --container expire)");
    }

    @Override
    public Source.Position position() {
        return new Source.Position(server.address().toString(), "", connection.sync(root));
    }

    @Override
    public void scan(Source.Sink sink) {
        scanZxid = new ZnodeScan(
                        connection,
                        entry -> sink.put(types.apply(entry)),
                        sink::ephemeral,
                        (key, reason) -> omit(key, reason, sink))
                .run(root);
    }

    private void omit(ByteString key, String reason, Source.Sink sink) {
        boolean denied = reason.equals(ZnodeScan.UNREADABLE) || reason.equals(ZnodeAcls.HIDDEN);
        if (key.toStringUtf8().equals(root)) {
            String message = "cannot copy " + root + ": " + reason;
            throw denied
                    ? server.denied(message)
                    : new LocalFailure(
                            "MIGRATION_INCOMPLETE",
                            message,
                            "Change that znode, or create it in Store and migrate each child with its own --prefix.",
                            ExitCode.CONFLICT);
        }
        String explained = reason + " (affects the whole subtree)";
        if (denied) {
            sink.hidden(key, explained);
        } else {
            sink.omit(key, explained);
        }
    }

    @Override
    public void follow(Source.ChangeSink sink) {
        while (connection.sync(root) == scanZxid) {
            sink.flush();
            Migration.pause(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
