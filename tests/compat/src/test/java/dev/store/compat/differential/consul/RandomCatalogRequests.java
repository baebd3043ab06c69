package dev.store.compat.differential.consul;

import static dev.store.compat.differential.consul.CatalogMirror.encode;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A seeded sequence of registrations, deregistrations, check reports, maintenance and queries. */
final class RandomCatalogRequests {
    private static final List<String> NAMES = List.of("web", "db", "Api");
    private static final List<String> IDS = List.of("a", "b/1", "c #2", "d+[3]");
    private static final List<String> NODES = List.of("ext", "Rack-2");
    private static final List<String> STATES = List.of("passing", "passing", "warning", "critical");
    private static final List<String> EXTRA_CHECKS = List.of("disk", "load avg", "heartbeat");
    private static final List<String> HEALTH_FILTERS = List.of(
            "Checks.Status == critical",
            "Checks.Status != passing",
            "not Checks.Status == warning",
            "v1 in Service.Tags",
            "Service.Tags is empty",
            "Service.Meta.k == x",
            "Service.Meta.k != x",
            "k in Service.Meta",
            "Node.Meta.rack == r1",
            "Service.Port == 81",
            "Service.Weights.Passing != 1",
            "Service.ID matches `^[ab]`",
            "Checks.CheckID contains disk",
            "Checks is empty",
            "Service.TaggedAddresses.lan_ipv4.Port == 80");

    private final Random random;
    private final CatalogMirror mirror;

    /** The service name of each id on the agent. */
    private final Map<String, String> registered = new HashMap<>();

    private final Set<String> inMaintenance = new HashSet<>();
    private final Map<String, String> catalogNames = new HashMap<>();

    RandomCatalogRequests(long seed, CatalogMirror mirror) {
        this.random = new Random(seed);
        this.mirror = mirror;
    }

    /** Stops at the first step after which the servers differ, because later ones would only repeat that. */
    void run(int steps) {
        for (int step = 0; step < steps; step++) {
            write();
            if (!mirror.get(query())
                    || !mirror.get("health/service/" + pick(NAMES))
                    || (step % 10 == 9 && !mirror.getAll(NAMES.toArray(String[]::new)))) {
                return;
            }
        }
    }

    private void write() {
        String id = pick(IDS);
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> register(id);
            case 4 -> {
                send("agent/service/deregister/" + encode(id), "");
                registered.remove(id);
                inMaintenance.remove(id);
            }
            case 5, 6, 7 ->
                send("agent/check/update/" + encode(checkId(id)), status() + ",'Output':'" + random.nextInt(3) + "'}");
            case 8 -> maintenance(id);
            case 9 ->
                send("agent/maintenance?reason=r" + random.nextInt(2) + "&enable=" + (random.nextInt(4) == 0), "");
            case 10 -> registerCheck(id);
            case 11 -> send("agent/check/deregister/" + encode(checkId(id)), "");
            case 12, 13, 14 -> catalogRegister(id);
            default -> catalogDeregister(id);
        }
    }

    private String status() {
        return "{'Status':'" + pick(STATES) + "'";
    }

    private void register(String id) {
        boolean replace = !inMaintenance.contains(id) && random.nextInt(3) == 0;
        // Consul leaves the old service name on the checks that a renamed service keeps.
        String name = replace || !registered.containsKey(id) ? pick(NAMES) : registered.get(id);
        boolean renamed = !name.equals(registered.getOrDefault(id, name));
        String checks = IntStream.range(0, renamed ? 0 : random.nextInt(3))
                .mapToObj(i -> status() + ",'TTL':'" + pick(List.of("1h", "48h")) + "'" + maybe(",'Notes':'n'") + "}")
                .collect(Collectors.joining(","));
        String body = "{'Name':'" + name + "','ID':'" + id + "'" + serviceFields() + ",'Checks':[" + checks + "]}";
        String path = "agent/service/register" + (replace ? "?replace-existing-checks" : "");
        send(path, body);
        registered.put(id, name);
        if (random.nextInt(4) == 0) {
            mirror.indexMoves("catalog/service/" + name, () -> send(path, body));
        }
    }

    private String serviceFields() {
        return maybe(",'Address':'" + pick(List.of("127.0.0.2", "127.0.0.3", "::1", "localhost")) + "'")
                + maybe(",'Port':" + (80 + random.nextInt(2)))
                + maybe(",'Tags':" + pick(List.of("[]", "['v1']", "['V1','b']", "['b','b','']")))
                + maybe(",'Meta':" + pick(List.of("{'k':'x'}", "{'k':'y','version':'1'}")))
                + maybe(",'Weights':{'Passing':" + pick(List.of(1, 500)) + ",'Warning':" + random.nextInt(3) + "}");
    }

    private void maintenance(String id) {
        boolean enable = random.nextBoolean();
        send(
                "agent/service/maintenance/" + encode(id) + "?enable=" + enable
                        + maybe("&reason=r" + random.nextInt(2)),
                "");
        if (enable && registered.containsKey(id)) {
            inMaintenance.add(id);
        } else {
            inMaintenance.remove(id);
        }
    }

    /** Each owner has ids of its own, because Consul keeps the status of a check that moves to another owner. */
    private void registerCheck(String id) {
        String check = pick(EXTRA_CHECKS);
        boolean ofNode = random.nextInt(3) == 0;
        if (ofNode || registered.containsKey(id)) {
            send(
                    "agent/check/register",
                    status() + ",'TTL':'1h','Name':'" + check + (ofNode ? "'" : id + "','ServiceID':'" + id + "'")
                            + "}");
        }
    }

    private String checkId(String id) {
        return pick(List.of(
                "service:" + id,
                "service:" + id,
                "service:" + id + ":1",
                "service:" + id + ":2",
                pick(EXTRA_CHECKS),
                pick(EXTRA_CHECKS) + id));
    }

    private void catalogRegister(String id) {
        String node = pick(NODES);
        String name = catalogNames.computeIfAbsent(node + id, key -> pick(NAMES));
        boolean withService = random.nextInt(3) > 0;
        // Consul copies the tags of a service into a check only when that check is written.
        String fields = serviceFields().replaceAll(",'Tags':\\[[^]]*]", "") + ",'Tags':['" + name + "']";
        String check = status() + ",'CheckID':'" + pick(EXTRA_CHECKS) + "'" + maybe(",'Output':'o'")
                + (withService ? maybe(",'ServiceID':'" + id + "'") : "") + "}";
        send(
                "catalog/register",
                "{'Node':'" + node + "','Address':'127.0.0." + (5 + random.nextInt(2)) + "'"
                        + maybe(",'NodeMeta':{'rack':'r" + random.nextInt(2) + "'}")
                        + (random.nextInt(4) == 0 ? ",'SkipNodeUpdate':true" : "")
                        + (withService ? ",'Service':{'Service':'" + name + "','ID':'" + id + "'" + fields + "}" : "")
                        + maybe(",'Check':" + check) + "}");
    }

    private void catalogDeregister(String id) {
        String what = pick(List.of(
                "", ",'ServiceID':'" + id + "'", ",'CheckID':'" + pick(EXTRA_CHECKS) + "'", ",'CheckID':'disk'"));
        send("catalog/deregister", "{'Node':'" + pick(NODES) + "'" + what + "}");
    }

    private String query() {
        String name = pick(List.of("web", "WEB", "db", "Api", "api"));
        String node = pick(List.of("ext", "EXT", "rack-2", CatalogMirror.AGENT, "none"));
        String meta = maybe("&node-meta=rack:r" + random.nextInt(2));
        String filter = pick(HEALTH_FILTERS) + maybe(pick(List.of(" and ", " or ")) + pick(HEALTH_FILTERS));
        return pick(List.of(
                "health/service/" + name + "?passing" + meta,
                "health/service/" + name + "?tag=v1" + maybe("&tag=B"),
                "health/service/" + name + "?filter=" + encode(filter),
                "health/service/" + name + "?filter=" + encode(filter),
                "catalog/service/" + name + "?stale" + meta,
                "health/checks/" + name + "?stale" + meta,
                "health/state/" + pick(STATES) + "?stale" + meta,
                "health/node/" + node,
                "catalog/node/" + node,
                "catalog/services?stale" + meta,
                "catalog/nodes?stale" + meta,
                "agent/service/" + encode(pick(IDS)),
                "agent/health/service/id/" + encode(pick(IDS)),
                "agent/health/service/name/" + name));
    }

    private void send(String path, String body) {
        ConsulPair.Responses responses = mirror.send(path, body);
        if (responses.store().status() == 404 && responses.real().status() != 404) {
            responses.differs(mirror.comparison(), "unknown-id-status");
        } else {
            responses.same(mirror.comparison());
        }
    }

    private String maybe(String text) {
        return random.nextBoolean() ? text : "";
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
