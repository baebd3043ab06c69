package dev.store.server.kernel.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the caller may read every key, znode, configuration entry, service, lock and traffic policy in a response,
 * whatever the request asked for. This is a second line of defense: it blocks the data if a {@link MethodPermission}
 * and its service disagree about what a request means.
 *
 * <p>The fields that hold such records are found once, from the descriptor of the response type, so a new method is
 * covered without any code. A response is not inspected if its type holds no records, or if the caller may read the
 * whole namespace. Thread-safe.
 */
public final class ResponseCheck {
    private static final ByteString SLASH = ByteString.copyFromUtf8("/");

    /** A node of ZooKeeper's tree, whose path has its own rules. */
    private static final RecordType ZNODE = new RecordType(AccessKind.ACCESS_KIND_KEYS, "", "path");

    /** The message types that stand for a stored record, and the fields that name it. */
    private static final Map<String, RecordType> RECORDS = Map.of(
            "store.v1.KeyValue", new RecordType(AccessKind.ACCESS_KIND_KEYS, "", "key"),
            "mvccpb.KeyValue", new RecordType(AccessKind.ACCESS_KIND_KEYS, "", "key"),
            "store.v1.ZnodeInfo", ZNODE,
            "store.v1.Instance", new RecordType(AccessKind.ACCESS_KIND_SERVICES, "", "service"),
            "store.v1.InstanceRef", new RecordType(AccessKind.ACCESS_KIND_SERVICES, "", "service"),
            "store.v1.ServiceSummary", new RecordType(AccessKind.ACCESS_KIND_SERVICES, "", "service"),
            "store.v1.LockSummary", new RecordType(AccessKind.ACCESS_KIND_LOCKS, "", "name"),
            "store.v1.ConfigKey", new RecordType(AccessKind.ACCESS_KIND_CONFIGURATION, "", "group", "name"),
            "store.v1.ConfigSchema", new RecordType(AccessKind.ACCESS_KIND_CONFIGURATION, "", "group", "name"),
            "store.v1.TrafficPolicy",
                    new RecordType(AccessKind.ACCESS_KIND_CONFIGURATION, "store.traffic/", "service"));

    /** Results of writes, which name the entries that the caller has written or manages. They need no read permission. */
    private static final Set<String> WRITE_RESULTS = Set.of("store.v1.ConfigOutcome", "store.v1.ConfigViolation");

    private final Set<AccessKind> kinds = EnumSet.noneOf(AccessKind.class);
    private final Node root;

    /** The name of a record is the prefix followed by the values of the fields, joined by slashes. */
    private record RecordType(AccessKind kind, ByteString prefix, List<String> fields) {
        RecordType(AccessKind kind, String prefix, String... fields) {
            this(kind, ByteString.copyFromUtf8(prefix), List.of(fields));
        }
    }

    /**
     * A message type that is a record or holds records.
     *
     * @param type null if it only holds records
     * @param fields the fields that name the record, or else those that lead to records
     * @param children the types of the latter, in the same order
     */
    private record Node(@Nullable RecordType type, List<FieldDescriptor> fields, List<Node> children) {
        int indexOf(int tag) {
            for (int i = 0; i < fields.size(); i++) {
                if (fields.get(i).getNumber() == WireFormat.getTagFieldNumber(tag)) {
                    return i;
                }
            }
            return -1;
        }
    }

    ResponseCheck(Descriptor checkResponse) {
        root = node(checkResponse, new HashMap<>());
    }

    /** Creates the check for a generated method descriptor. */
    public static ResponseCheck of(MethodDescriptor<?, ?> method) {
        return new ResponseCheck(MessageTypes.responseType(method));
    }

    private Node node(Descriptor message, Map<Descriptor, Node> built) {
        Node known = built.get(message);
        if (known != null) {
            return known;
        }
        RecordType type = RECORDS.get(message.getFullName());
        Node node = new Node(type, new ArrayList<>(), new ArrayList<>());
        built.put(message, node);
        if (type != null) {
            kinds.add(type.kind());
            type.fields().forEach(name -> node.fields().add(Objects.requireNonNull(message.findFieldByName(name))));
            return node;
        }
        for (FieldDescriptor field : message.getFields()) {
            if (leadsToRecords(field, new HashSet<>())) {
                node.fields().add(field);
                node.children().add(node(field.getMessageType(), built));
            }
        }
        return node;
    }

    private static boolean leadsToRecords(FieldDescriptor field, Set<String> visited) {
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return false;
        }
        String name = field.getMessageType().getFullName();
        return RECORDS.containsKey(name)
                || (!WRITE_RESULTS.contains(name)
                        && visited.add(name)
                        && field.getMessageType().getFields().stream()
                                .anyMatch(inner -> leadsToRecords(inner, visited)));
    }

    /**
     * Fails with {@code PERMISSION_DENIED} if the response holds a record that the caller may not read.
     *
     * @param checkResponse a message, its serialized form, or an {@link EncodedResponse}
     */
    void check(Object checkResponse, PermissionSet permissions, String namespace) {
        if (checkResponse instanceof EncodedResponse encoded) {
            check(encoded.data(), permissions, Objects.requireNonNullElse(encoded.namespace(), namespace));
        } else if (!readsEverything(permissions, namespace)) {
            new Scan(permissions, namespace).checkResponse(checkResponse);
        }
    }

    private boolean readsEverything(PermissionSet permissions, String namespace) {
        for (AccessKind kind : kinds) {
            if (!permissions.allows(RequiredPermission.read(kind, namespace, NameRange.ALL))) {
                return false;
            }
        }
        return true;
    }

    /** One pass over one response. */
    private final class Scan {
        private final PermissionSet permissions;
        private final String namespace;

        Scan(PermissionSet permissions, String namespace) {
            this.permissions = permissions;
            this.namespace = namespace;
        }

        void checkResponse(Object checkResponse) {
            if (checkResponse instanceof Message message) {
                message(root, message);
                return;
            }
            try {
                serialized(root, ((ByteString) checkResponse).newCodedInput());
            } catch (IOException e) {
                throw new UncheckedIOException("a response is not a valid message", e);
            }
        }

        private void message(Node node, Message message) {
            RecordType type = node.type();
            if (type != null) {
                ByteString[] parts = new ByteString[node.fields().size()];
                for (int i = 0; i < parts.length; i++) {
                    Object value = message.getField(node.fields().get(i));
                    parts[i] = value instanceof String text ? ByteString.copyFromUtf8(text) : (ByteString) value;
                }
                requireRead(type, parts);
                return;
            }
            for (int i = 0; i < node.fields().size(); i++) {
                FieldDescriptor field = node.fields().get(i);
                if (field.isRepeated()) {
                    for (Object element : (List<?>) message.getField(field)) {
                        message(node.children().get(i), (Message) element);
                    }
                } else if (message.hasField(field)) {
                    message(node.children().get(i), (Message) message.getField(field));
                }
            }
        }

        /** Reads only the names, and skips the values without copying them. */
        private void serialized(Node node, CodedInputStream in) throws IOException {
            RecordType type = node.type();
            ByteString[] parts = new ByteString[type == null ? 0 : node.fields().size()];
            Arrays.fill(parts, ByteString.EMPTY);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int index = node.indexOf(tag);
                if (index < 0) {
                    in.skipField(tag);
                } else if (type != null) {
                    parts[index] = in.readBytes();
                } else {
                    int outer = in.pushLimit(in.readRawVarint32());
                    serialized(node.children().get(index), in);
                    in.popLimit(outer);
                }
            }
            if (type != null) {
                requireRead(type, parts);
            }
        }

        private void requireRead(RecordType type, ByteString[] parts) {
            ByteString name = type.prefix().concat(parts[0]);
            for (int i = 1; i < parts.length; i++) {
                name = name.concat(SLASH).concat(parts[i]);
            }
            if (!mayRead(type, name)) {
                // The caller may not learn the name either.
                throw new StoreException(
                        ErrorCode.PERMISSION_DENIED,
                        "the response contains data in namespace \"" + namespace
                                + "\" that the caller may not read (expected: a request for permitted names only)");
            }
        }

        private boolean mayRead(RecordType type, ByteString name) {
            if (!type.equals(ZNODE)) {
                return permissions.allows(RequiredPermission.read(type.kind(), namespace, NameRange.of(name)));
            }
            try {
                new ZnodePermissions(permissions, namespace).requireRead(name.toStringUtf8());
                return true;
            } catch (StoreException e) {
                return false;
            }
        }
    }
}
