package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.ZooKeeperConnection.Request;
import dev.store.cli.migration.ZooKeeperConnection.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.jspecify.annotations.Nullable;

/** A subtree of Store's znodes, which are read and written through Store's ZooKeeper port. */
final class ZnodeTarget implements Target {
    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int EXISTS = 3;
    private static final int SET_DATA = 5;
    private static final int SET_ACL = 7;
    private static final int MULTI = 14;
    private static final int FAILED = -1;
    private static final int BAD_VERSION = -103;
    private static final int NODE_EXISTS = -110;
    private static final int NOT_EMPTY = -111;
    private static final int QUOTA_EXCEEDED = -125;
    private static final int SEQUENCE_STEP_BYTES = 256 * 1024;
    private static final ByteString ROOT = Input.bytes("/");

    private final ZooKeeperConnection connection;
    private final String root;

    /** Fails unless the server is Store, so that swapped addresses cannot cause a write to the source. */
    ZnodeTarget(Server server, String root) {
        this.connection = new ZooKeeperConnection(server);
        this.root = root;
        if (!connection.isStore()) {
            throw new IllegalArgumentException("--target: " + server.address()
                    + " is not Store's ZooKeeper port (expected: the address of a member's zookeeper.listen)");
        }
    }

    @Override
    public void scan(Consumer<Entry> entries) {
        new ZnodeScan(connection, entries, ephemeral -> {}, (key, reason) -> {
                    throw denied("cannot compare " + Report.printable(key) + " in Store: " + reason);
                })
                .run(root);
    }

    @Override
    public int batchSize() {
        return 256;
    }

    @Override
    public boolean isBuiltIn(Entry entry) {
        return entry.key().equals(ROOT) && ByteString.EMPTY.equals(entry.value());
    }

    @Override
    public List<Long> write(List<Target.Change> changes) {
        List<Request> operations = new ArrayList<>();
        List<SetACLRequest> aclChanges = new ArrayList<>();
        List<Long> versions = new ArrayList<>();
        for (Target.Change change : changes) {
            String path = change.key().toStringUtf8();
            Fingerprint before = change.before();
            Entry after = change.after();
            int dataVersion = before == null ? 0 : (int) before.version();
            int aclVersion = before == null ? 0 : (int) (before.version() >> Integer.SIZE);
            if (after == null) {
                operations.add(new Request(DELETE, new DeleteRequest(path, dataVersion)));
            } else if (before == null) {
                requireParent(path);
                operations.add(new Request(
                        CREATE, new CreateRequest(path, data(after), ZnodeAcls.decode(after.attributes()), 0)));
            } else {
                operations.add(new Request(SET_DATA, new SetDataRequest(path, data(after), dataVersion++)));
                if (before.attributesHash() != Fingerprint.hashAttributes(after)) {
                    aclChanges.add(new SetACLRequest(path, ZnodeAcls.decode(after.attributes()), aclVersion++));
                }
            }
            versions.add(ZnodeScan.version(aclVersion, dataVersion));
        }
        // A multi cannot set an ACL. The ACLs go first, so that new data is never readable under an old ACL.
        for (SetACLRequest request : aclChanges) {
            check(connection.call(new Request(SET_ACL, request)).error(), Input.bytes(request.getPath()));
        }
        multi(operations, position -> changes.get(position).key());
        return versions;
    }

    private static byte @Nullable [] data(Entry entry) {
        ByteString value = entry.value();
        return value == null ? null : value.toByteArray();
    }

    private void requireParent(String path) {
        String parent = path.substring(0, path.lastIndexOf('/'));
        if (path.equals(root) && !parent.isEmpty() && exists(parent).error() == ZooKeeperConnection.NO_NODE) {
            throw new IllegalArgumentException(
                    "--prefix: the parent " + parent + " does not exist in Store; create it first");
        }
    }

    private Response exists(String path) {
        return connection.call(new Request(EXISTS, new ExistsRequest(path, false)));
    }

    /** No request sets the counter, but each creation raises it. So one multi creates and deletes a child many times. */
    @Override
    public boolean advanceSequence(ByteString key, long minimum) {
        Response response = exists(key.toStringUtf8());
        check(response.error(), key);
        long missing = minimum
                - ZnodeScan.sequence(
                        connection.read(response, new ExistsResponse()).getStat());
        long step = Math.min(missing, SEQUENCE_STEP_BYTES / (2 * (key.size() + 64)));
        String child = ZnodeScan.child(key.toStringUtf8(), ".store-migrate");
        List<Request> pair = List.of(
                new Request(CREATE, new CreateRequest(child, new byte[0], ZnodeAcls.decode(ByteString.EMPTY), 0)),
                new Request(DELETE, new DeleteRequest(child, 0)));
        if (step > 0) {
            multi(
                    Collections.nCopies((int) step, pair).stream()
                            .flatMap(List::stream)
                            .toList(),
                    position -> key);
        }
        return step == missing;
    }

    private void multi(List<Request> operations, IntFunction<ByteString> paths) {
        List<Record> body = new ArrayList<>();
        for (Request operation : operations) {
            body.add(new MultiHeader(operation.operation(), false, -1));
            body.addAll(operation.body());
        }
        body.add(new MultiHeader(-1, true, -1));
        Response response = connection.call(new Request(MULTI, body));
        check(response.error(), paths.apply(0));
        // In a failed multi, every result is an error code. Those before the failed operation are 0.
        for (int i = 0;
                i < operations.size()
                        && connection.read(response, new MultiHeader()).getType() == FAILED;
                i++) {
            check(connection.read(response, new ErrorResponse()).getErr(), paths.apply(i));
        }
    }

    private static void check(int error, ByteString key) {
        if (error == 0) {
            return;
        }
        String refused = "Store refused to write " + Report.printable(key);
        throw switch (error) {
            case ZooKeeperConnection.NO_NODE, BAD_VERSION, NODE_EXISTS, NOT_EMPTY ->
                Target.changed(" at " + Report.printable(key));
            case ZooKeeperConnection.NO_AUTH -> denied(refused + ": NoAuth");
            case QUOTA_EXCEEDED ->
                new LocalFailure(
                        "QUOTA_EXCEEDED",
                        refused + ": QuotaExceeded",
                        "Raise the members' heap or the namespace's quota, and run the command again.",
                        ExitCode.CONFLICT);
            default ->
                new LocalFailure(
                        "LOCAL_FAILURE",
                        refused + ": ZooKeeper error " + error,
                        "Search the member's log for `ZooKeeper client`.",
                        ExitCode.FAILED);
        };
    }

    private static LocalFailure denied(String message) {
        return new LocalFailure(
                "PERMISSION_DENIED",
                message,
                "Run the command again with a --token that has read, write and manage on these paths. Znodes with ACLs need it even if access control is off.",
                ExitCode.DENIED);
    }

    @Override
    public void close() {
        connection.close();
    }
}
