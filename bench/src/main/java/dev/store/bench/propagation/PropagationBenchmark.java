package dev.store.bench.propagation;

import dev.store.api.text.HostPort;
import dev.store.bench.load.Connections;
import dev.store.bench.load.DnsClient;
import dev.store.bench.load.HttpClients;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures propagation between discovery protocols: it registers instances at one node, and looks them up at another.
 */
public final class PropagationBenchmark implements AutoCloseable {
    private static final int DNS_PORT_OFFSET = 3;

    private final String readEndpoint;
    private final Connections grpcWriter;
    private final HttpClients httpWriter;
    private final Connections grpcReader;
    private final HttpClients httpReader;

    public PropagationBenchmark(String writeEndpoint, String readEndpoint) {
        this.readEndpoint = readEndpoint;
        grpcWriter = new Connections(List.of(writeEndpoint), 1, 1);
        httpWriter = new HttpClients(List.of(writeEndpoint), 1, 1);
        grpcReader = new Connections(List.of(readEndpoint), 1, 1);
        httpReader = new HttpClients(List.of(readEndpoint), 1, 1);
    }

    /** Returns the delays by the protocol of the registration, and then by the protocol of the lookup. */
    public Map<String, Map<String, PropagationDelay>> measure(int times) {
        Map<String, InstanceRegistrar> registrars = new LinkedHashMap<>();
        registrars.put("store.v1", InstanceRegistrar.ofStore(grpcWriter));
        registrars.put("Consul", InstanceRegistrar.ofConsul(httpWriter));
        registrars.put("Eureka", InstanceRegistrar.ofEureka(httpWriter));
        Map<String, Map<String, PropagationDelay>> delays = new LinkedHashMap<>();
        registrars.forEach((name, registrar) -> delays.put(name, measure("seen-" + delays.size(), registrar, times)));
        return delays;
    }

    private Map<String, PropagationDelay> measure(String service, InstanceRegistrar registrar, int times) {
        HostPort node = HostPort.parse(readEndpoint, null);
        InetSocketAddress dns = new InetSocketAddress(node.host(), node.port() + DNS_PORT_OFFSET);
        Map<String, PropagationDelay> delays = new LinkedHashMap<>();
        try (DnsClient dnsReader = new DnsClient(dns)) {
            Map<String, InstanceLookup> finders = new LinkedHashMap<>();
            finders.put("store.v1", InstanceLookup.ofStore(grpcReader));
            finders.put("Consul", InstanceLookup.ofHttp(httpReader, "/v1/health/service/", "?passing&stale"));
            finders.put("Eureka", InstanceLookup.ofHttp(httpReader, "/eureka/apps/", ""));
            finders.put("http_sd", InstanceLookup.ofHttp(httpReader, "/sd/prometheus?passing=true&service=", ""));
            finders.put("DNS", InstanceLookup.ofDns(dnsReader));
            finders.forEach(
                    (protocol, finder) -> delays.put(protocol, PropagationDelay.of(service, registrar, finder, times)));
        }
        return delays;
    }

    @Override
    public void close() {
        grpcWriter.close();
        httpWriter.close();
        grpcReader.close();
        httpReader.close();
    }
}
