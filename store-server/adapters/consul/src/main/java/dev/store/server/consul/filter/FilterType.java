package dev.store.server.consul.filter;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The type of a value that {@code ?filter=} can select. Consul checks a filter against the type of the response before it looks at any
 * data, so a misspelt selector is an error even if nothing is registered.
 *
 * @param fields the fields of a struct
 * @param element the values of a map, or the elements of a list
 */
public record FilterType(
        Kind kind, Map<String, FilterType> fields, @Nullable FilterType element) {
    enum Kind {
        STRING,
        INT,
        BOOL,
        STRUCT,
        MAP,
        LIST
    }

    public static final FilterType STRING = new FilterType(Kind.STRING, Map.of(), null);
    private static final FilterType INT = new FilterType(Kind.INT, Map.of(), null);
    private static final FilterType BOOL = new FilterType(Kind.BOOL, Map.of(), null);
    private static final FilterType STRINGS = list(STRING);
    private static final FilterType STRING_MAP = map(STRING);
    private static final FilterType ADDRESSES =
            map(struct().with(STRING, "Address").with(INT, "Port"));
    private static final FilterType WEIGHTS = struct().with(INT, "Passing Warning");
    private static final FilterType CONNECT = struct().with(BOOL, "Native");
    private static final FilterType GATEWAY = struct().with(STRING, "Mode");
    private static final FilterType UPSTREAM = struct().with(
                    STRING, "DestinationType DestinationNamespace DestinationName Datacenter LocalBindAddress")
            .with(INT, "LocalBindPort")
            .with(GATEWAY, "MeshGateway");
    private static final FilterType PROXY = struct().with(
                    STRING, "DestinationServiceName DestinationServiceID LocalServiceAddress")
            .with(INT, "LocalServicePort")
            .with(list(UPSTREAM), "Upstreams")
            .with(GATEWAY, "MeshGateway")
            .with(struct().with(BOOL, "Checks"), "Expose");

    public static final FilterType NODE =
            struct().with(STRING, "ID Node Address Datacenter").with(STRING_MAP, "TaggedAddresses Meta");
    public static final FilterType CHECK = struct().with(
                    STRING, "Node CheckID Name Status Notes Output ServiceID ServiceName Type")
            .with(STRINGS, "ServiceTags");
    public static final FilterType SERVICE = struct().with(STRING, "Kind ID Service Address Datacenter")
            .with(STRINGS, "Tags")
            .with(ADDRESSES, "TaggedAddresses")
            .with(STRING_MAP, "Meta")
            .with(INT, "Port")
            .with(WEIGHTS, "Weights")
            .with(BOOL, "EnableTagOverride")
            .with(PROXY, "Proxy")
            .with(CONNECT, "Connect");

    /** An element of {@code catalog/service}. */
    public static final FilterType ROW = struct().with(
                    STRING, "ID Node Address Datacenter ServiceKind ServiceID ServiceName ServiceAddress")
            .with(STRING_MAP, "TaggedAddresses NodeMeta ServiceMeta")
            .with(STRINGS, "ServiceTags")
            .with(ADDRESSES, "ServiceTaggedAddresses")
            .with(WEIGHTS, "ServiceWeights")
            .with(INT, "ServicePort")
            .with(BOOL, "ServiceEnableTagOverride")
            .with(PROXY, "ServiceProxy")
            .with(CONNECT, "ServiceConnect");

    /** An element of {@code health/service}. */
    public static final FilterType HEALTH =
            struct().with(NODE, "Node").with(SERVICE, "Service").with(list(CHECK), "Checks");

    private static FilterType struct() {
        return new FilterType(Kind.STRUCT, Map.of(), null);
    }

    private static FilterType list(FilterType element) {
        return new FilterType(Kind.LIST, Map.of(), element);
    }

    private static FilterType map(FilterType value) {
        return new FilterType(Kind.MAP, Map.of(), value);
    }

    /** This struct with more fields of one type, whose names are separated by spaces. */
    public FilterType with(FilterType type, String names) {
        Map<String, FilterType> more = new HashMap<>(fields);
        for (String name : names.split(" ", -1)) {
            more.put(name, type);
        }
        return new FilterType(kind, Map.copyOf(more), null);
    }

    /** The type of a field; a selector goes through a list into its elements. Null if there is no such field. */
    @Nullable
    FilterType select(String name) {
        return switch (kind) {
            case STRUCT -> fields.get(name);
            case MAP -> element;
            case LIST -> element == null ? null : element.select(name);
            case STRING, INT, BOOL -> null;
        };
    }
}
