package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.cli.command.Input;
import dev.store.cli.migration.ZooKeeperConnection.Request;
import dev.store.cli.migration.ZooKeeperConnection.Response;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.jspecify.annotations.Nullable;

/** Walks a subtree of ZooKeeper, parents first. A znode that cannot be copied is skipped with its descendants. */
final class ZnodeScan {
    static final String UNREADABLE = "the credential may not read it";

    private static final int GET_DATA = 4;
    private static final int GET_ACL = 6;
    private static final int GET_CHILDREN = 8;
    private static final int SUFFIX_DIGITS = 10;
    private static final Pattern SUFFIX = Pattern.compile("[0-9]{" + SUFFIX_DIGITS + "}");
    private static final int RECENT_CHILDREN = 1_000;
    private static final int BATCH_NODES = 64;
    private static final int BATCH_PATH_CHARACTERS = 8_192;
    /** The bytes that a create request, and each grant in it, needs beyond those of the entry. */
    private static final int REQUEST_OVERHEAD_BYTES = 64;

    private static final int GRANT_OVERHEAD_BYTES = 12;

    private final ZooKeeperConnection connection;
    private final Consumer<Entry> entries;
    private final Consumer<ByteString> ephemeral;
    private final BiConsumer<ByteString, String> omitted;
    private final Deque<String> waiting = new ArrayDeque<>();

    ZnodeScan(
            ZooKeeperConnection connection,
            Consumer<Entry> entries,
            Consumer<ByteString> ephemeral,
            BiConsumer<ByteString, String> omitted) {
        this.connection = connection;
        this.entries = entries;
        this.ephemeral = ephemeral;
        this.omitted = omitted;
    }

    /** Converts {@code --prefix} to a path. */
    static String rootPath(String prefix) {
        String path = prefix.replaceFirst("/$", "");
        if (!path.matches("(?!/zookeeper(/|$))(/(?!\\.\\.?(/|$))[^/\\p{Cc}]+)*")) {
            throw new IllegalArgumentException(
                    "--prefix: invalid path (expected: a znode such as /app, outside /zookeeper)");
        }
        return path.isEmpty() ? "/" : path;
    }

    private static String child(String parent, String name) {
        return (parent.equals("/") ? "" : parent) + "/" + name;
    }

    /** The number of children ever created. The cversion counts creations and deletions, and may have overflowed. */
    private static int sequence(Stat stat) {
        return (stat.getCversion() + stat.getNumChildren()) >>> 1;
    }

    /**
     * Whether a counter is at the largest int, which ZooKeeper repeats and Store passes, or beyond it. A Stat lacks the counter's
     * sign, so only the name of a recent child shows a negative one: -2147483640 reads as 8.
     */
    static boolean hasOverflowed(Stat stat, List<String> children) {
        int shown = sequence(stat);
        long negated = (1L << 31) - shown;
        return shown == Integer.MAX_VALUE
                || children.stream()
                        .map(name -> name.substring(Math.max(0, name.length() - SUFFIX_DIGITS)))
                        .filter(SUFFIX.asMatchPredicate())
                        .mapToLong(Long::parseLong)
                        .anyMatch(number -> number > shown && Math.abs(number - negated) <= RECENT_CHILDREN);
    }

    private static EntryMetadata metadata(Stat stat) {
        return new EntryMetadata(
                stat.getCzxid(),
                stat.getMzxid(),
                stat.getVersion(),
                new EntryMetadata.Znode(
                        stat.getCtime(), stat.getMtime(), stat.getAversion(), sequence(stat), stat.getPzxid()));
    }

    /** Returns the zxid before the first read. */
    long run(String root) {
        long zxid = connection.sync(root);
        waiting.push(root);
        while (!waiting.isEmpty()) {
            List<String> paths = new ArrayList<>();
            List<Request> requests = new ArrayList<>();
            int characters = 0;
            while (!waiting.isEmpty() && paths.size() < BATCH_NODES && characters < BATCH_PATH_CHARACTERS) {
                String path = waiting.pop();
                paths.add(path);
                characters += path.length();
                requests.add(new Request(GET_DATA, new GetDataRequest(path, false)));
                requests.add(new Request(GET_ACL, new GetACLRequest(path)));
                requests.add(new Request(GET_CHILDREN, new GetChildrenRequest(path, false)));
            }
            List<Response> responses = connection.call(requests);
            for (int i = 0; i < paths.size(); i++) {
                visit(paths.get(i), responses.subList(3 * i, 3 * i + 3));
            }
        }
        return zxid;
    }

    private void visit(String path, List<Response> responses) {
        ByteString key = Input.bytes(path);
        for (Response response : responses) {
            if (response.error() == ZooKeeperConnection.NO_NODE) {
                return;
            }
            if (response.error() == ZooKeeperConnection.NO_AUTH) {
                omitted.accept(key, UNREADABLE);
                return;
            }
            connection.requireOk(response, path);
        }
        GetDataResponse data = connection.read(responses.get(0), new GetDataResponse());
        Stat stat = data.getStat();
        if (stat.getEphemeralOwner() != 0) {
            ephemeral.accept(key);
            return;
        }
        List<ACL> acl = connection.read(responses.get(1), new GetACLResponse()).getAcl();
        ByteString value = data.getData() == null ? null : ByteString.copyFrom(data.getData());
        Entry entry = new Entry(key, value, ZnodeAcls.encode(acl), metadata(stat), null);
        List<String> children =
                connection.read(responses.get(2), new GetChildrenResponse()).getChildren();
        String problem = hasOverflowed(stat, children)
                ? "its sequence counter has overflowed, so Store would number its children differently"
                : problem(entry, acl);
        if (problem != null) {
            omitted.accept(key, problem);
            return;
        }
        entries.accept(entry);
        children.stream()
                .map(name -> child(path, name))
                .filter(child -> !child.equals("/zookeeper"))
                .forEach(waiting::push);
    }

    private static @Nullable String problem(Entry entry, List<ACL> acl) {
        if (entry.key().size() > Limits.ZNODE_PATH_BYTES) {
            return "the path is longer than " + Limits.ZNODE_PATH_BYTES + " bytes";
        }
        if (entry.bytes() + REQUEST_OVERHEAD_BYTES + GRANT_OVERHEAD_BYTES * acl.size()
                > Limits.ZOOKEEPER_REQUEST_BYTES) {
            return entry.bytes() + " bytes do not fit a request of 1 MiB";
        }
        return entry.attributes().isEmpty() ? null : ZnodeAcls.problem(acl);
    }
}
