package dev.store.bench.interfaces;

import dev.store.api.text.HostPort;
import dev.store.bench.load.Connections;
import dev.store.bench.load.DnsWorkload;
import dev.store.bench.load.HttpClients;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures propagation between discovery protocols: it registers instances at one node, and looks them up at another.
 */
public final class Interfaces implements AutoCloseable {
    private static final int DNS_AFTER_CLIENTS = 3;
    private static final int TYPE_A = 1;

    private final String asked;
    private final Connections toldByGrpc;
    private final HttpClients toldByHttp;
    private final Connections askedByGrpc;
    private final HttpClients askedByHttp;

    public Interfaces(String told, String asked) {
        this.asked = asked;
        toldByGrpc = new Connections(List.of(told), 1, 1);
        toldByHttp = new HttpClients(List.of(told), 1, 1);
        askedByGrpc = new Connections(List.of(asked), 1, 1);
        askedByHttp = new HttpClients(List.of(asked), 1, 1);
    }

    /** Returns the delays by the protocol of the registration, and then by the protocol of the lookup. */
    public Map<String, Map<String, Delay>> measure(int times) {
        Map<String, Registrar> registrars = new LinkedHashMap<>();
        registrars.put("store.v1", Registrar.ofStore(toldByGrpc));
        registrars.put("Consul", Registrar.ofConsul(toldByHttp));
        registrars.put("Eureka", Registrar.ofEureka(toldByHttp));
        Map<String, Map<String, Delay>> delays = new LinkedHashMap<>();
        registrars.forEach((name, registrar) -> delays.put(name, measure("seen-" + delays.size(), registrar, times)));
        return delays;
    }

    private Map<String, Delay> measure(String service, Registrar registrar, int times) {
        HostPort node = HostPort.parse(asked, null);
        InetSocketAddress dns = new InetSocketAddress(node.host(), node.port() + DNS_AFTER_CLIENTS);
        Map<String, Delay> delays = new LinkedHashMap<>();
        try (DnsWorkload name = new DnsWorkload(dns, service + ".service.store", TYPE_A, "DNS")) {
            name.prepare();
            Map<String, Finder> finders = new LinkedHashMap<>();
            finders.put("store.v1", Finder.ofStore(askedByGrpc));
            finders.put("Consul", Finder.ofHttp(askedByHttp, "/v1/health/service/", "?passing&stale"));
            finders.put("Eureka", Finder.ofHttp(askedByHttp, "/eureka/apps/", ""));
            finders.put("http_sd", Finder.ofHttp(askedByHttp, "/sd/prometheus?passing=true&service=", ""));
            finders.put("DNS", Finder.ofDns(name));
            finders.forEach((who, finder) -> delays.put(who, Delay.of(service, registrar, finder, times)));
        }
        return delays;
    }

    @Override
    public void close() {
        toldByGrpc.close();
        toldByHttp.close();
        askedByGrpc.close();
        askedByHttp.close();
    }
}
