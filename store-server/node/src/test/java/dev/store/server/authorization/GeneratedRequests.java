package dev.store.server.authorization;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Generates gRPC requests of any type from its protobuf descriptor, for tenant isolation tests. No request contains the
 * marker string of {@link OtherTenantData}, so a response that contains the marker has leaked data.
 */
final class GeneratedRequests {
    /** Deep enough for the key of a put in a transaction. */
    private static final int DEPTH = 5;

    /** Fields that select no data, and would only make a request invalid. */
    private static final Set<String> IGNORED = Set.of("read", "operation", "from_region");

    /** The fields that a minimal valid request has. */
    private static final Set<String> ESSENTIAL = Set.of(
            "key",
            "keys",
            "name",
            "group",
            "service",
            "node",
            "id",
            "owner",
            "pattern",
            "prefix",
            "check",
            "range",
            "put",
            "delete",
            "txn",
            "then",
            "success",
            "request_range",
            "create",
            "create_request",
            "start",
            "entries",
            "drafts",
            "draft",
            "deletions",
            "ref",
            "refs",
            "instance",
            "leader");

    private static final List<String> XDS_TYPES = List.of(
            "listener.v3.Listener",
            "route.v3.RouteConfiguration",
            "cluster.v3.Cluster",
            "endpoint.v3.ClusterLoadAssignment");

    private final List<Long> leaseIds;
    private final List<Long> lockTokens;

    /**
     * How the fields of a request are filled before one of them is varied.
     *
     * @param word the value of strings; empty to set no field
     * @param complete whether optional fields are set too, and counts are 1
     */
    private record Fill(String word, boolean complete) {}

    GeneratedRequests(OtherTenantData otherTenant) {
        this(otherTenant.leaseIds(), otherTenant.lockTokens());
    }

    GeneratedRequests(List<Long> leaseIds, List<Long> lockTokens) {
        this.leaseIds = leaseIds;
        this.lockTokens = lockTokens;
    }

    /** The empty request, and requests that name each tenant's data in each namespace. */
    Set<Message> whole(Descriptor type) {
        Set<Message> requests = new LinkedHashSet<>(xds(type));
        for (String word : List.of("", OtherTenantData.OWN, OtherTenantData.THEIRS)) {
            for (boolean complete : List.of(false, true)) {
                Fill fill = new Fill(word, complete);
                requests.add(filled(type, fill, DEPTH));
                requests.addAll(varied(type, fill, 2, Set.of("namespace")));
            }
        }
        return requests;
    }

    /** The requests of {@link #whole}, plus each field alone with each of its values. */
    Set<Message> eachFieldAlone(Descriptor type) {
        Set<Message> requests = whole(type);
        requests.addAll(varied(type, new Fill("", false), depth(type), Set.of()));
        return requests;
    }

    /**
     * The requests of {@link #eachFieldAlone}, plus each value in an otherwise permitted request, which passes the
     * first check.
     */
    Set<Message> all(Descriptor type) {
        Set<Message> requests = eachFieldAlone(type);
        requests.addAll(varied(type, new Fill(OtherTenantData.OWN, false), depth(type), Set.of()));
        requests.addAll(varied(type, new Fill(OtherTenantData.OWN, true), Math.min(2, depth(type)), Set.of()));
        return requests;
    }

    /** Envoy's messages have thousands of nested fields, so {@link #xds} varies those that the server reads. */
    private static int depth(Descriptor type) {
        return type.getFullName().startsWith("envoy.") ? 1 : DEPTH;
    }

    /** @param only the names of the fields to vary; empty for all */
    private List<Message> varied(Descriptor type, Fill fill, int depth, Set<String> only) {
        List<Message> variants = new ArrayList<>();
        Message base = filled(type, fill, DEPTH);
        for (FieldDescriptor field : type.getFields()) {
            if (IGNORED.contains(field.getName()) || field.isMapField()) {
                continue;
            }
            List<Object> values =
                    new ArrayList<>(only.isEmpty() || only.contains(field.getName()) ? values(field) : List.of());
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth > 1) {
                values.addAll(varied(field.getMessageType(), fill, depth - 1, only));
            }
            values.forEach(
                    value -> variants.add(with(base.toBuilder(), field, value).build()));
        }
        return variants;
    }

    /** The other tenant's name or number, the default, and wildcards. */
    private List<?> values(FieldDescriptor field) {
        String name = field.getName();
        List<String> words = switch (name) {
            case "namespace" -> List.of(OtherTenantData.TENANT, "*");
            case "group", "groups" -> List.of(OtherTenantData.THEIRS, "", "*", "store.traffic");
            case "path" -> List.of(OtherTenantData.THEIRS, "", "*", OtherTenantData.THEIR_ZNODE, "/own");
            default -> List.of(OtherTenantData.THEIRS, "", "*");
        };
        return switch (field.getJavaType()) {
            case STRING -> words;
            case BYTE_STRING ->
                Stream.of(OtherTenantData.THEIRS, "", "\0")
                        .map(ByteString::copyFromUtf8)
                        .toList();
            case LONG ->
                name.contains("lease") || name.equals("ID")
                        ? leaseIds
                        : name.equals("token") ? lockTokens.subList(0, 1) : List.of(1L);
            case INT -> List.of(1);
            case BOOLEAN -> List.of(true);
            case ENUM -> field.getEnumType().getValues();
            case MESSAGE ->
                List.of(
                        DynamicMessage.getDefaultInstance(field.getMessageType()),
                        filled(field.getMessageType(), new Fill(OtherTenantData.THEIRS, false), DEPTH));
            case FLOAT, DOUBLE -> List.of();
        };
    }

    private static Message filled(Descriptor type, Fill fill, int depth) {
        Message.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            String name = field.getName();
            boolean wanted = fill.complete
                    ? !IGNORED.contains(name) && !name.equals("namespace") && !field.isMapField()
                    : ESSENTIAL.contains(name);
            boolean taken = field.getRealContainingOneof() != null && message.hasOneof(field.getRealContainingOneof());
            if (fill.word.isEmpty() || !wanted || taken) {
                continue;
            }
            Object value = switch (field.getJavaType()) {
                case STRING -> fill.word;
                case BYTE_STRING -> ByteString.copyFromUtf8(fill.word);
                case INT -> 1;
                case MESSAGE ->
                    Math.min(depth, depth(type)) > 1 ? filled(field.getMessageType(), fill, depth - 1) : null;
                default -> null;
            };
            if (value != null) {
                with(message, field, value);
            }
        }
        return message.build();
    }

    private static Message.Builder with(Message.Builder message, FieldDescriptor field, Object value) {
        return message.setField(field, field.isRepeated() ? List.of(value) : value);
    }

    /** Each resource type, by name and by wildcard, from a proxy and from a gRPC application in each namespace. */
    private static List<Message> xds(Descriptor type) {
        List<Message> requests = new ArrayList<>();
        if (type.findFieldByName("type_url") == null) {
            return requests;
        }
        List<String> named = List.of(
                "own",
                "theirs",
                "tenant/theirs",
                "theirs/tenant",
                "tenant/own",
                "outbound",
                "*",
                "theirs#tls",
                "server:theirs");
        for (String resource : XDS_TYPES) {
            String url = "type.googleapis.com/envoy.config." + resource;
            for (Node node : List.of(
                    node("envoy", ""),
                    node("envoy", OtherTenantData.TENANT),
                    node("gRPC Go", ""),
                    node("gRPC Go", OtherTenantData.TENANT))) {
                for (List<String> names : List.of(List.<String>of(), named)) {
                    requests.add(
                            type.getName().startsWith("Delta")
                                    ? DeltaDiscoveryRequest.newBuilder()
                                            .setNode(node)
                                            .setTypeUrl(url)
                                            .addAllResourceNamesSubscribe(names)
                                            .build()
                                    : DiscoveryRequest.newBuilder()
                                            .setNode(node)
                                            .setTypeUrl(url)
                                            .addAllResourceNames(names)
                                            .build());
                }
            }
        }
        return requests;
    }

    private static Node node(String software, String namespace) {
        return Node.newBuilder()
                .setId(OtherTenantData.OWN)
                .setUserAgentName(software)
                .setMetadata(Struct.newBuilder()
                        .putFields(
                                "namespace",
                                Value.newBuilder().setStringValue(namespace).build()))
                .build();
    }
}
