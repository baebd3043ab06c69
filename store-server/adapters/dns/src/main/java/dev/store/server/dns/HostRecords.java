package dev.store.server.dns;

import com.google.common.primitives.Ints;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.server.discovery.directory.Instances;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/** Adds the records of a service's instances to a reply: in random order, and as many as fit. */
final class HostRecords {
    private static final int PRIORITY = 1;
    private static final int MAX_SRV_WEIGHT = 65_535;

    private final DnsQuery query;
    private final QueryName queryName;
    private final Name origin;
    private final long ttl;
    private final boolean nodeNames;
    private final Set<Record> added = new HashSet<>();
    private final Set<List<Object>> endpoints = new HashSet<>();
    private final Map<Name, DnsHost> targets = new LinkedHashMap<>();
    private @Nullable DnsHost alias;
    private int weightDivisor = 1;

    /**
     * Creates the records for one query.
     *
     * @param nodeNames whether an SRV record may point to the name of a node
     */
    HostRecords(DnsQuery query, QueryName queryName, Name origin, long ttl, boolean nodeNames) {
        this.origin = origin;
        this.query = query;
        this.queryName = queryName;
        this.ttl = ttl;
        this.nodeNames = nodeNames;
    }

    /** Adds the records, and returns the host names that they point to. */
    List<Name> add(List<InstanceState> instances) {
        if (query.type() == Type.SRV) {
            weightDivisor = weightDivisor(instances);
        }
        List<Integer> rest = Ints.asList(IntStream.range(0, instances.size()).toArray());
        boolean room = true;
        for (int i = 0; i < rest.size() && room; i++) {
            // Shuffles only as many instances as fit.
            Collections.swap(rest, i, ThreadLocalRandom.current().nextInt(i, rest.size()));
            room = add(instances.get(rest.get(i)));
        }
        return query.type() == Type.SRV ? addTargetAddresses() : addAlias();
    }

    /** The port with a name or protocol; null if the instance has none. A port without either matches any name. */
    static @Nullable Port port(Instance instance, String wanted) {
        if (wanted.isEmpty()) {
            return instance.getPortsCount() == 0 ? null : instance.getPorts(0);
        }
        for (Port port : instance.getPortsList()) {
            boolean nameless = port.getName().isEmpty() && port.getProtocol().isEmpty();
            if (nameless
                    || port.getName().equalsIgnoreCase(wanted)
                    || port.getProtocol().equalsIgnoreCase(wanted)) {
                return port;
            }
        }
        return null;
    }

    private boolean add(InstanceState state) {
        String address = ConsulFields.serviceAddress(state.getInstance(), query.type());
        DnsHost host = DnsHost.at(address);
        boolean ofNode = false;
        // As in Consul, an address that is the queried name itself stands for the node's address.
        if (address.isEmpty()
                || (host != null && !host.isAddress() && host.name(Name.root).equals(query.name()))) {
            String chosen = ConsulFields.nodeAddress(state, query.type());
            host = DnsHost.at(chosen);
            ofNode = chosen.equals(Instances.nodeAddress(state));
        }
        if (host == null) {
            return true;
        }
        if (query.type() == Type.SRV) {
            return addService(state, host, ofNode);
        }
        if (!host.isAddress()) {
            alias = host;
        }
        Record record = host.record(query.name(), query.type(), ttl);
        return record == null || !added.add(record) || query.add(record);
    }

    private boolean addService(InstanceState state, DnsHost host, boolean ofNode) {
        Port port = port(state.getInstance(), queryName.port());
        if (port == null && !ConsulFields.isFromConsul(state)) {
            return true;
        }
        Name node = nodeNames && ofNode && host.isAddress() && !Instances.isCopy(state)
                ? DnsHost.name(Instances.host(state.getInstance()) + ".node", origin)
                : null;
        Name target = node == null ? host.name(origin) : node;
        int number = port == null ? 0 : port.getNumber();
        // As in Consul, ids that share a node, an address and a port count once.
        if (!endpoints.add(List.of(Instances.host(state.getInstance()), target, number))) {
            return true;
        }
        int weight = weight(state);
        int scaled = weight == 0 ? 0 : Math.max(1, weight / weightDivisor);
        Record record = new SRVRecord(query.name(), DClass.IN, ttl, PRIORITY, scaled, number, target);
        if (!added.add(record)) {
            return true;
        }
        boolean fits = query.add(record);
        if (fits) {
            targets.put(target, host);
        }
        return fits;
    }

    /** The weight on Store's scale, where Consul's weight 1 is 100. */
    private static int weight(InstanceState state) {
        Instance instance = state.getInstance();
        if (ConsulFields.isFromConsul(state) && state.getStatus() == HealthStatus.HEALTH_STATUS_WARNING) {
            return Instances.consulWeight(instance, true) * Instances.DEFAULT_WEIGHT;
        }
        return instance.getWeight() == 0 ? Instances.DEFAULT_WEIGHT : instance.getWeight();
    }

    /**
     * The divisor that puts all SRV weights of a reply on one scale. Consul's scale is used if all instances were
     * registered through Consul's API and it can express their weights, or if a weight on Store's scale needs more than 16 bits.
     */
    private static int weightDivisor(List<InstanceState> instances) {
        boolean consulScale = instances.stream()
                        .allMatch(state ->
                                ConsulFields.isFromConsul(state) && weight(state) % Instances.DEFAULT_WEIGHT == 0)
                || instances.stream().anyMatch(state -> weight(state) > MAX_SRV_WEIGHT);
        return consulScale ? Instances.DEFAULT_WEIGHT : 1;
    }

    private List<Name> addTargetAddresses() {
        List<Name> hostNames = new ArrayList<>();
        for (Map.Entry<Name, DnsHost> target : targets.entrySet()) {
            Record address = target.getValue().record(target.getKey(), Type.ANY, ttl);
            if (address == null) {
                hostNames.add(target.getKey());
            } else if (!query.reply().addAdditional(address)) {
                return List.of();
            }
        }
        return Collections.unmodifiableList(hostNames);
    }

    /** A name with a CNAME can have no other records, so addresses take precedence. */
    private List<Name> addAlias() {
        DnsHost target = alias;
        return target != null && added.isEmpty() && query.add(target.alias(query.name(), ttl))
                ? List.of(target.name(Name.root))
                : List.of();
    }
}
