package dev.store.server.dns;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.raft.ReplicaInfo;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.auth.Authorizer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A test fixture that sends DNS queries to a responder whose services exist only in memory. */
final class InMemoryDns implements ServiceDirectory {
    private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();

    private final NavigableMap<String, ResolvedService> services = new TreeMap<>();
    private final DnsResponder responder;

    InMemoryDns() {
        List<ReplicaInfo.MemberAddress> members = List.of(
                new ReplicaInfo.MemberAddress(1, "m1", "10.9.0.1:7400", "10.9.0.1:7401", false),
                new ReplicaInfo.MemberAddress(2, "m2", "10.9.0.2:7400", "10.9.0.2:7401", true));
        DnsNameLookup names = new DnsNameLookup(
                this, new RegionView(""), "dc1", () -> DnsMembers.asService(members), Runnable::run, () -> 0);
        DnsZone zone = new DnsZone(
                names, new HostLookups(InMemoryDns::resolve), Authorizer.open(), () -> true, Duration.ofSeconds(7));
        responder = new DnsResponder(zone, new DnsMetrics());
    }

    /** Stands in for the system's resolver, and knows one name. */
    private static InetAddress[] resolve(String name) throws UnknownHostException {
        if (!name.equals("known.example.com")) {
            throw new UnknownHostException(name);
        }
        return new InetAddress[] {InetAddress.getByName("2001:db8::7"), InetAddress.getByName("192.0.2.7")};
    }

    DnsResponder responder() {
        return responder;
    }

    /** Adds a service with healthy instances. */
    InMemoryDns with(String service, Instance.Builder... instances) {
        return withStates(
                service,
                Stream.of(instances)
                        .map(instance -> InstanceState.newBuilder().setInstance(instance))
                        .toArray(InstanceState.Builder[]::new));
    }

    /** Adds a service whose instances all get traffic, as those of a protected service do. */
    InMemoryDns withStates(String service, InstanceState.Builder... states) {
        List<InstanceState> all = Stream.of(states)
                .map(state -> state.setInstance(state.getInstance().toBuilder().setService(service))
                        .build())
                .toList();
        services.put(service, new ResolvedService(service, 1, ServicePolicy.getDefaultInstance(), 0, false, all, all));
        return this;
    }

    /** An instance with one port, whose name may be empty. */
    static Instance.Builder at(String address, int port, String name, String... tags) {
        return Instance.newBuilder()
                .setNode("node-" + port)
                .setAddress(address)
                .addPorts(Port.newBuilder().setNumber(port).setName(name))
                .addAllTags(List.of(tags));
    }

    @Override
    public @Nullable ResolvedService service(String namespace, String name) {
        return namespace.equals("default") ? services.get(name) : null;
    }

    @Override
    public NavigableSet<String> names(String namespace) {
        return namespace.equals("default") ? services.navigableKeySet() : new TreeSet<>();
    }

    @Override
    public Set<String> namespaces() {
        return Set.of("default");
    }

    @Override
    public void addListener(ChangeListener changes) {
        // The services do not change during a test.
    }

    Message respond(String name, int type) throws IOException {
        return respond(query(name, type));
    }

    Message respond(Message query) throws IOException {
        return new Message(respond(query, LOCAL, true));
    }

    byte[] respond(Message query, InetAddress from, boolean udp) {
        byte[] response = responder.respond(query.toWire(), from, LOCAL, udp).join();
        if (response == null) {
            throw new AssertionError("no response to " + query);
        }
        return response;
    }

    static Message query(String name, int type) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
    }

    static Message query(String name, int type, int bytes) throws IOException {
        Message query = query(name, type);
        query.addRecord(new OPTRecord(bytes, 0, 0), Section.ADDITIONAL);
        return query;
    }

    /** The records of the answer section, as text. */
    List<String> answerRecords(String name, int type) throws IOException {
        return respond(name, type).getSection(Section.ANSWER).stream()
                .map(record -> Type.string(record.getType()) + " " + record.rdataToString())
                .sorted()
                .toList();
    }
}
