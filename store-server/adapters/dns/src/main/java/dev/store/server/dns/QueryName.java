package dev.store.server.dns;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * A parsed query name below one of Store's domains. The syntax is that of Consul's DNS, where a namespace and a
 * datacenter may follow the label that gives the kind of lookup, such as {@code service}:
 * {@code web.service.NAMESPACE.ns.dc1.store}. A datacenter is a region.
 *
 * @param domain the domain as spelled in the query, which is also used for names in the response
 * @param namespace the namespace to search
 * @param datacenter in lower case; empty if the name has none
 * @param leadingLabels the labels before the kind label
 * @param port the name or protocol of the requested port; empty means the first port
 */
record QueryName(Kind kind, Name domain, String namespace, String datacenter, List<String> leadingLabels, String port) {

    private QueryName(Kind kind, Name domain, String namespace, List<String> leadingLabels, String port) {
        this(kind, domain, namespace, "", leadingLabels, port);
    }

    enum Kind {
        /** The domain itself. */
        DOMAIN,
        /** The name in the domain's NS and SOA records. */
        NAME_SERVER,
        /** An empty non-terminal: it has no records, but valid names end in it. */
        EMPTY_NON_TERMINAL,
        SERVICE,
        /** The instances of a service that have a tag. The tag is the first label. */
        TAGGED,
        NODE,
        /** An address in hexadecimal digits. */
        ADDRESS,
        NONEXISTENT
    }

    static final String DEFAULT = "default";
    static final String NAME_SERVER = "ns";

    private static final Name CONSUL = Name.fromConstantString("consul.");

    private static final Set<String> DOMAINS = Set.of("store", "consul");
    private static final String TCP = "_tcp";

    /** Parses a name; null if it is outside Store's domains. */
    static @Nullable QueryName of(Name name) {
        int last = name.labels() - 2;
        if (last < 0 || !DOMAINS.contains(label(name, last).toLowerCase(Locale.ROOT))) {
            return null;
        }
        Name domain = new Name(name, last);
        List<String> labels = new ArrayList<>(last);
        for (int i = 0; i < last; i++) {
            labels.add(label(name, i));
        }
        if (labels.isEmpty()) {
            return new QueryName(Kind.DOMAIN, domain, DEFAULT, labels, "");
        }
        for (int i = last - 1; i >= 0; i--) {
            Kind kind = kind(labels.get(i));
            String namespace = kind == Kind.NONEXISTENT ? null : namespace(labels.subList(i + 1, last));
            if (namespace != null) {
                return of(kind, domain, namespace, labels.subList(0, i)).in(labels.subList(i + 1, last));
            }
        }
        // Consul allows the kind label to be omitted in this form.
        boolean pair = labels.size() >= 2 && hasUnderscore(labels.get(0)) && hasUnderscore(labels.get(1));
        String namespace = pair ? namespace(labels.subList(2, last)) : null;
        return namespace == null
                ? new QueryName(withoutKindLabel(labels), domain, DEFAULT, labels, "")
                : of(Kind.SERVICE, domain, namespace, labels.subList(0, 2)).in(labels.subList(2, last));
    }

    /** Adds the datacenter in the labels after the kind label. */
    private QueryName in(List<String> after) {
        int first = after.size() >= 2 && after.get(1).equalsIgnoreCase("ns") ? 2 : 0;
        return after.size() == first
                ? this
                : new QueryName(
                        kind, domain, namespace, after.get(first).toLowerCase(Locale.ROOT), leadingLabels, port);
    }

    /** Resolvers that minimize queries (RFC 9156) ask for each suffix of a name, and may give up at the first NXDOMAIN. */
    private static Kind withoutKindLabel(List<String> labels) {
        List<String> rest = labels.subList(1, labels.size());
        boolean ns = labels.get(0).equalsIgnoreCase(NAME_SERVER);
        if (ns && rest.isEmpty()) {
            return Kind.NAME_SERVER;
        }
        boolean suffix = namespace(labels) != null
                || (ns && isDatacenter(rest))
                || (hasUnderscore(labels.get(0)) && namespace(rest) != null);
        return suffix ? Kind.EMPTY_NON_TERMINAL : Kind.NONEXISTENT;
    }

    boolean isConsul() {
        return CONSUL.equals(domain);
    }

    /** The parent name of the targets of SRV records. */
    Name origin(String region) {
        return isConsul() ? consulOrigin(region) : domain;
    }

    /** Consul includes the datacenter in the names that it generates. */
    static Name consulOrigin(String region) {
        return Objects.requireNonNull(DnsHost.name(region, CONSUL));
    }

    private static QueryName of(Kind kind, Name domain, String namespace, List<String> leadingLabels) {
        // Resolvers may query the parent of a name first, and give up if they get NXDOMAIN.
        boolean branch = leadingLabels.isEmpty()
                || (leadingLabels.size() == 1 && leadingLabels.get(0).equalsIgnoreCase(TCP));
        if (branch) {
            return new QueryName(Kind.EMPTY_NON_TERMINAL, domain, namespace, leadingLabels, "");
        }
        if (kind != Kind.SERVICE
                || leadingLabels.size() < 2
                || !hasUnderscore(leadingLabels.get(0))
                || !hasUnderscore(leadingLabels.get(1))) {
            return new QueryName(kind, domain, namespace, leadingLabels, "");
        }
        String first = leadingLabels.get(0).substring(1);
        if (leadingLabels.size() > 2) {
            return new QueryName(kind, domain, namespace, leadingLabels.subList(2, leadingLabels.size()), first);
        }
        return leadingLabels.get(1).equalsIgnoreCase(TCP)
                ? new QueryName(kind, domain, namespace, List.of(first), "")
                : new QueryName(
                        Kind.TAGGED,
                        domain,
                        namespace,
                        List.of(leadingLabels.get(1).substring(1), first),
                        "");
    }

    private static Kind kind(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "service" -> Kind.SERVICE;
            case "node" -> Kind.NODE;
            case "addr" -> Kind.ADDRESS;
            default -> Kind.NONEXISTENT;
        };
    }

    /** The namespace in the labels after the kind label; null if they are not a valid suffix. */
    private static @Nullable String namespace(List<String> after) {
        boolean named = after.size() >= 2 && after.get(1).equalsIgnoreCase("ns");
        List<String> rest = named ? after.subList(2, after.size()) : after;
        if (!isDatacenter(rest)) {
            return null;
        }
        return named ? after.get(0).toLowerCase(Locale.ROOT) : DEFAULT;
    }

    private static boolean isDatacenter(List<String> labels) {
        return labels.size() <= 1 || (labels.size() == 2 && labels.get(1).equalsIgnoreCase("dc"));
    }

    /** Whether a label starts with an underscore, as those of RFC 2782 do. */
    static boolean hasUnderscore(String label) {
        return label.length() > 1 && label.charAt(0) == '_';
    }

    /** Decodes a label as ISO 8859-1. All valid names are ASCII. */
    private static String label(Name name, int index) {
        byte[] label = name.getLabel(index);
        return new String(label, 1, label.length - 1, StandardCharsets.ISO_8859_1);
    }
}
