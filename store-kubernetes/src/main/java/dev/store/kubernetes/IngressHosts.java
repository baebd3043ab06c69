package dev.store.kubernetes;

import dev.store.api.v1.Port;
import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import io.fabric8.kubernetes.api.model.networking.v1.IngressRule;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the hosts at which Ingresses serve a Service. An instance has no path, so only routes for {@code /} count. */
final class IngressHosts {
    private static final Port HTTP =
            Port.newBuilder().setName("http").setProtocol("http").setNumber(80).build();
    private static final Port HTTPS = Port.newBuilder()
            .setName("https")
            .setProtocol("https")
            .setNumber(443)
            .build();

    private IngressHosts() {}

    /** Returns the port of each host. A route without a host has the addresses of its load balancer. */
    static Map<String, Port> of(ImportSettings settings, List<Ingress> ingresses) {
        Map<String, Port> hosts = new TreeMap<>();
        for (Ingress ingress : ingresses) {
            IngressBackend fallback = ingress.getSpec().getDefaultBackend();
            List<IngressRule> rules = ingress.getSpec().getRules();
            for (IngressRule rule : rules.isEmpty() ? List.of(new IngressRule()) : rules) {
                String host = Objects.requireNonNullElse(rule.getHost(), "");
                if (host.startsWith("*") || !leadsTo(settings, rule, fallback)) {
                    continue;
                }
                if (host.isEmpty()) {
                    addresses(ingress).forEach(address -> hosts.put(address, HTTP));
                } else {
                    hosts.put(host, hasCertificate(host, ingresses) ? HTTPS : HTTP);
                }
            }
        }
        return hosts;
    }

    private static boolean leadsTo(ImportSettings settings, IngressRule rule, @Nullable IngressBackend fallback) {
        return Stream.ofNullable(rule.getHttp())
                .flatMap(http -> http.getPaths().stream())
                .filter(path -> !"Exact".equals(path.getPathType())
                        && (path.getPath() == null || Set.of("", "/", "/*").contains(path.getPath())))
                .map(HTTPIngressPath::getBackend)
                .findFirst()
                .or(() -> Optional.ofNullable(fallback))
                .map(IngressBackend::getService)
                .filter(settings::isBackend)
                .isPresent();
    }

    private static boolean hasCertificate(String host, List<Ingress> ingresses) {
        String wildcard = host.replaceFirst("^[^.]+", "*");
        return ingresses.stream()
                .flatMap(ingress -> ingress.getSpec().getTls().stream())
                .anyMatch(tls -> tls.getHosts().contains(host) || tls.getHosts().contains(wildcard));
    }

    private static Stream<String> addresses(Ingress ingress) {
        return Stream.ofNullable(ingress.getStatus())
                .flatMap(status -> Stream.ofNullable(status.getLoadBalancer()))
                .flatMap(balancer -> balancer.getIngress().stream())
                .flatMap(point -> Stream.ofNullable(point.getIp() != null ? point.getIp() : point.getHostname()));
    }
}
