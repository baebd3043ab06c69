package dev.store.compat.differential.dns;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.xbill.DNS.Type;

/**
 * Generates random changes of a small catalog, and names that may or may not exist in it. It avoids the known
 * differences that {@code differences.txt} lists.
 */
final class RandomCatalog {
    private static final List<String> NODES = List.of("r1", "r2", "r3.example");
    static final List<String> SERVICES = List.of("alpha", "Alpha", "beta", "gam_ma");
    private static final List<String> IDS = List.of("id0", "id1", "id2");
    private static final List<String> TAGS = List.of("green", "Blue", "v1.2", "udp");
    private static final List<String> ADDRESSES =
            List.of("", "", "127.1.0.1", "127.1.0.2", "fd00::1", "r1.node.consul");
    private static final List<String> STATUSES = List.of("passing", "passing", "warning", "critical");
    private static final List<Integer> TYPES = List.of(Type.A, Type.A, Type.AAAA, Type.SRV, Type.SRV, Type.ANY);

    private final Random random;
    private final Map<String, String> serviceNames = new HashMap<>();

    /** A request to Consul's HTTP API, whose JSON has single quotes. */
    record Change(String path, String body) {}

    record Question(String name, int type, DnsClient.Transport transport) {}

    RandomCatalog(long seed) {
        random = new Random(seed);
    }

    Change nextChange() {
        String node = pick(NODES);
        String id = pick(IDS);
        String address = pick(List.of("127.2.0.", "127.2.0.", "fd00::2:")) + (1 + NODES.indexOf(node));
        String onNode = "{'Node':'" + node + "','Address':'" + address + "',";
        String check = "'Check':{'Status':'" + pick(STATUSES) + "','Name':'check','CheckID':";
        return switch (random.nextInt(12)) {
            case 0 -> new Change("catalog/deregister", "{'Node':'" + node + "'}");
            case 1 -> new Change("catalog/deregister", "{'Node':'" + node + "','ServiceID':'" + id + "'}");
            case 2 -> new Change("catalog/register", onNode + check + "'node'}}");
            case 3, 4, 5 -> new Change("catalog/register", onNode + "'Service':" + service(node, id) + "}");
            default ->
                new Change(
                        "catalog/register",
                        onNode + "'Service':" + service(node, id) + "," + check + "'" + id + "','ServiceID':'" + id
                                + "'}}");
        };
    }

    private String service(String node, String id) {
        // Consul loses track of a warning if an id changes its service.
        String name = serviceNames.computeIfAbsent(node + "/" + id, key -> pick(SERVICES));
        // Of several ids with the same address and port, both servers return one at random.
        int port = IDS.indexOf(id);
        String tags = TAGS.stream()
                .filter(tag -> random.nextBoolean())
                .map(tag -> "'" + tag + "'")
                .collect(Collectors.joining(","));
        String weights = random.nextBoolean()
                ? ""
                : ",'Weights':{'Passing':" + pick(List.of(1, 7, 65_535)) + ",'Warning':" + random.nextInt(3) + "}";
        return "{'ID':'%s','Service':'%s','Address':'%s','Port':%d,'Tags':[%s]%s}"
                .formatted(id, name, pick(ADDRESSES), port, tags, weights);
    }

    Question nextQuestion() {
        String service = pick(SERVICES);
        String name = pick(List.of(
                        service + ".service",
                        service + ".service",
                        pick(TAGS) + "." + service + ".service",
                        "_" + service + "._tcp.service",
                        "_" + service + "._" + pick(List.of("green", "blue", "udp")) + ".service",
                        pick(NODES) + ".node"))
                + pick(List.of(".consul", ".dc1.consul"));
        int type = pick(TYPES);
        return new Question(
                random.nextInt(4) == 0 ? name.toUpperCase(Locale.ROOT) : name,
                type == Type.SRV && name.contains(".node.") ? Type.TXT : type,
                random.nextBoolean() ? DnsClient.Transport.UDP : DnsClient.Transport.TCP);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
