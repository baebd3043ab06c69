package dev.store.raft.keyspace.znode;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;

/** The keys and values of the ZooKeeper adapter's records. The keys are relative to a namespace's record area. */
public final class ZnodeKeys {
    static final ByteString MULTI = RecordKey.of(RecordKind.ZNODE_MULTI);

    private ZnodeKeys() {}

    public static ByteString node(String path) {
        return RecordKey.of(RecordKind.ZNODE, path);
    }

    public static ByteString children(String path) {
        return RecordKey.of(RecordKind.ZNODE_CHILDREN, path);
    }

    /** The scoped keys from a node to its last descendant. Siblings such as {@code /app-2} sort between {@code /app} and its children. */
    public static KeyRange subtree(Scope scope, String root) {
        ByteString below = scope.key(node(ZnodePaths.below(root)));
        return new KeyRange(scope.key(node(root)), KeyRange.successor(below.substring(0, below.size() - 1)));
    }

    public static ByteString session(long id) {
        return RecordKey.numbered(RecordKey.of(RecordKind.ZNODE_SESSION), id);
    }

    /** The path in the key of a node or of its children record. */
    public static String path(ByteString key) {
        return key.substring(1, key.size() - 1).toStringUtf8();
    }

    /** Parses a record. Its bytes fields share the memory of the value. */
    public static <T> T parse(Parser<T> parser, KeyRecord stored) {
        CodedInputStream input = stored.value().newCodedInput();
        input.enableAliasing(true);
        try {
            return parser.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a record of the ZooKeeper adapter cannot be parsed", e);
        }
    }
}
