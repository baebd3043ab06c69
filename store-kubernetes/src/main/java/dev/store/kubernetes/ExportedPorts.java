package dev.store.kubernetes;

import dev.store.api.v1.Port;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ports of an exported service, and the port of each instance that serves them. A Store client calls either the first
 * port of every instance, or a named port of the instances that have it. Kubernetes and Istio join ports only by name. So
 * one port, the default port, stands for each instance's first port, and every other port for those of its name.
 */
final class ExportedPorts {
    /** The name of an unnamed port. */
    static final String DEFAULT = "default";

    private static final int MAX_PORTS = 100;
    private static final int MAX_NUMBER = 65_535;

    private final List<ExportedInstance> instances;
    private final Map<String, Integer> published;
    private final String defaultName;

    /** The names of the ports that are not the first of their instance. */
    private final Set<String> laterNames;

    /**
     * Chooses the default port.
     *
     * @param instances at least one
     * @param published the numbers of the existing object's ports, in its order; they stay when instances change
     */
    ExportedPorts(List<ExportedInstance> instances, Map<String, Integer> published) {
        this.instances = instances;
        this.published = new LinkedHashMap<>(published);
        this.laterNames = instances.stream()
                .flatMap(instance -> instance.ports().stream().skip(1))
                .map(Port::getName)
                .collect(Collectors.toSet());
        this.defaultName = chooseDefault();
        // Callers keep their number when the default port is renamed.
        published.entrySet().stream()
                .findFirst()
                .filter(former -> named(former.getKey()).findAny().isEmpty())
                .ifPresent(former -> this.published.putIfAbsent(defaultName, former.getValue()));
    }

    /** The ports of an instance under the names that they serve, sorted by name. */
    static List<Port> served(ExportedInstance instance, String defaultName) {
        Map<String, Port> byName = new TreeMap<>();
        instance.ports().forEach(port -> byName.put(port.getName(), port));
        byName.put(
                defaultName,
                instance.firstPort().toBuilder().setName(defaultName).build());
        return List.copyOf(byName.values());
    }

    String defaultName() {
        return defaultName;
    }

    /** Whether the default port is new, and has the name and number of no instance's port. */
    boolean defaultIsAdded() {
        return !published.containsKey(defaultName)
                && named(defaultName).findAny().isEmpty();
    }

    /**
     * The ports that callers connect to, with the default port first.
     *
     * @param uniqueKey what no two ports may have in common
     */
    List<Port> list(Function<Port, String> uniqueKey, Problems problems) {
        Map<String, Port> unique = new HashMap<>();
        candidates().forEach((name, targets) -> {
            Port port = combine(targets, problems);
            while (name.equals(defaultName) && unique.containsKey(uniqueKey.apply(port))) {
                port = port.toBuilder()
                        .setNumber(port.getNumber() % MAX_NUMBER + 1)
                        .build();
            }
            Port other = unique.putIfAbsent(uniqueKey.apply(port), port);
            if (other != null && !(other.getName().equals(defaultName) && isAlwaysFirst(name))) {
                problems.add(
                        "PortSkipped",
                        "the port " + name
                                + " has the same number as another port, so it is not reachable by its name; add it with a free number");
            }
        });
        if (unique.size() > MAX_PORTS) {
            problems.add("TooManyPorts", "only " + MAX_PORTS + " ports are synced");
        }
        return unique.values().stream()
                .sorted(Comparator.comparing((Port port) -> !port.getName().equals(defaultName))
                        .thenComparing(port -> !published.containsKey(port.getName()))
                        .thenComparing(Port::getName))
                .limit(MAX_PORTS)
                .sorted(Comparator.comparing((Port port) -> !port.getName().equals(defaultName))
                        .thenComparing(Port::getName))
                .toList();
    }

    /** The instances' ports by the name that they serve, in the order in which the names may claim a number. */
    private Map<String, List<Port>> candidates() {
        boolean added = defaultIsAdded();
        Map<String, List<Port>> byName =
                new TreeMap<>(Comparator.comparing((String name) -> !published.containsKey(name))
                        .thenComparing(name -> name.equals(defaultName) == added)
                        .thenComparing(Comparator.naturalOrder()));
        for (ExportedInstance instance : instances) {
            for (Port port : served(instance, defaultName)) {
                if (!port.getName().equals(DEFAULT)
                        || defaultName.equals(DEFAULT)
                        || !port.equals(instance.firstPort())) {
                    byName.computeIfAbsent(port.getName(), name -> new ArrayList<>())
                            .add(port);
                }
            }
        }
        return byName;
    }

    /** A port has an application protocol only if the instances that declare one agree. */
    private Port combine(List<Port> targets, Problems problems) {
        String name = targets.get(0).getName();
        Port first = named(name).findFirst().orElse(targets.get(0));
        String transport = Protocols.transport(first);
        if (!targets.stream().map(Protocols::transport).allMatch(transport::equals)) {
            problems.add(
                    "PortSkipped", "the port " + name + " reaches only the instances that serve it with " + transport);
        }
        List<String> protocols = targets.stream()
                .filter(port -> Protocols.transport(port).equals(transport))
                .map(Port::getProtocol)
                .filter(protocol -> !protocol.isEmpty())
                .distinct()
                .toList();
        boolean mixed = protocols.size() > 1
                || (name.equals(defaultName)
                        && transport.equals("TCP")
                        && protocols.stream().anyMatch(this::firstPortImpliesAnother));
        return first.toBuilder()
                .setNumber(published.getOrDefault(name, first.getNumber()))
                .setProtocol(mixed ? "tcp" : String.join("", protocols))
                .build();
    }

    /** Whether a first port declares no protocol, and has the name of another one. */
    private boolean firstPortImpliesAnother(String protocol) {
        return instances.stream()
                .map(ExportedInstance::firstPort)
                .filter(port -> port.getProtocol().isEmpty())
                .map(port -> Protocols.ofName(port.getName()))
                .anyMatch(implied -> !implied.isEmpty() && !implied.equals(protocol));
    }

    /** Prefers a port that callers already use. */
    private String chooseDefault() {
        String current = published.keySet().stream().findFirst().orElse("");
        if (current.matches(DEFAULT + "-[0-9]+") && named(current).findAny().isEmpty()) {
            return current;
        }
        String neutral = isAlwaysFirst(DEFAULT) ? DEFAULT : unusedName();
        if (published.containsKey(neutral)) {
            return neutral;
        }
        List<String> firstNames = instances.stream()
                .map(instance -> instance.firstPort().getName())
                .distinct()
                .toList();
        boolean unnamed = firstNames.contains(DEFAULT);
        Stream<String> inUse = published.keySet().stream().filter(firstNames::contains);
        Stream<String> former = published.keySet().stream().limit(unnamed ? 1 : 0);
        Stream<String> fresh = firstNames.contains(neutral) ? Stream.empty() : firstNames.stream();
        return Stream.concat(inUse, Stream.concat(former, fresh))
                .filter(this::canBeDefault)
                .findFirst()
                .orElse(neutral);
    }

    private String unusedName() {
        int suffix = 2;
        while (named(DEFAULT + "-" + suffix).findAny().isPresent()) {
            suffix++;
        }
        return DEFAULT + "-" + suffix;
    }

    /** A named port can stand for other first ports if they are unnamed or have its number, and so mean the same. */
    private boolean canBeDefault(String name) {
        Set<Integer> numbers = named(name).map(Port::getNumber).collect(Collectors.toCollection(HashSet::new));
        numbers.add(published.getOrDefault(name, 0));
        return isAlwaysFirst(name)
                && instances.stream()
                        .map(ExportedInstance::firstPort)
                        .allMatch(port -> port.getName().equals(DEFAULT) || numbers.contains(port.getNumber()));
    }

    boolean isAlwaysFirst(String name) {
        return !laterNames.contains(name);
    }

    private Stream<Port> named(String name) {
        return instances.stream()
                .flatMap(instance -> instance.ports().stream())
                .filter(port -> port.getName().equals(name));
    }
}
