package dev.store.kubernetes;

import com.google.common.base.Splitter;
import com.google.common.base.Utf8;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import dev.store.api.Limits;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.networking.v1.IngressServiceBackend;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceBackendPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The annotations with which a Service chooses how it is imported. The values are valid only without a {@link #mistake}. */
record ImportSettings(Service service) {
    static final String LOAD_BALANCER = "load-balancer";
    static final String NODE_PORT = "node-port";
    static final String NODE_PORT_INTERNAL = "node-port-internal";
    static final String INGRESS = "ingress";

    private static final String BOTH_FAMILIES = "both";
    private static final List<String> ESSENTIAL = List.of(Labels.SERVICE, Labels.ADDRESS, Labels.PORT);

    String address() {
        return Labels.annotation(service, Labels.ADDRESS);
    }

    /** The pod label that holds the version; empty to use the Service's version. */
    String versionLabel() {
        return Labels.annotation(service, Labels.VERSION_LABEL);
    }

    /** 0 if the Service sets none. */
    int weight() {
        return Objects.requireNonNullElse(Ints.tryParse(Labels.annotation(service, Labels.WEIGHT)), 0);
    }

    List<String> tags() {
        return Splitter.on(',')
                .trimResults()
                .omitEmptyStrings()
                .splitToList(Labels.annotation(service, Labels.TAGS))
                .stream()
                .distinct()
                .toList();
    }

    Map<String, String> metadata() {
        Map<String, String> metadata = new TreeMap<>();
        service.getMetadata().getAnnotations().forEach((name, value) -> {
            if (name.startsWith(Labels.META_PREFIX)) {
                metadata.put(name.substring(Labels.META_PREFIX.length()), value);
            }
        });
        return metadata;
    }

    /** The Service's ports, with the chosen default port first. */
    List<ServicePort> ports() {
        return service.getSpec().getPorts().stream()
                .sorted(Comparator.comparing(port -> !isChosen(port)))
                .toList();
    }

    /** Whether an Ingress backend is this Service, and its chosen port if it has one. */
    boolean isBackend(IngressServiceBackend backend) {
        ServiceBackendPort target = backend.getPort();
        return service.getMetadata().getName().equals(backend.getName())
                && ports().stream()
                        .filter(this::isChosen)
                        .allMatch(port -> port.getPort().equals(target.getNumber())
                                || (target.getName() != null && target.getName().equals(port.getName())));
    }

    /** Leaves out the items of the other IP family, unless the chosen family has none. Host names stay. */
    <T> List<T> ofOneFamily(List<T> items, Function<T, String> familyOf) {
        String annotated = Labels.annotation(service, Labels.IP_FAMILY);
        List<String> families = service.getSpec().getIpFamilies();
        String chosen = annotated.isEmpty() && !families.isEmpty() ? families.get(0) : annotated;
        if (items.stream().map(familyOf).noneMatch(chosen::equals)) {
            return items;
        }
        String other = chosen.equals("IPv4") ? "IPv6" : "IPv4";
        return items.stream()
                .filter(item -> !other.equals(familyOf.apply(item)))
                .toList();
    }

    /** Describes a mistake in the Service's label or annotations. */
    Optional<String> mistake() {
        if (!Labels.label(service, Labels.SYNC).equals(Labels.TO_STORE)) {
            return Optional.of("the label " + Labels.SYNC + " of a Service must be " + Labels.TO_STORE);
        }
        return check(Labels.SERVICE, Names::isStoreName, "1 to 128 characters of A-Z a-z 0-9 . _ - : @")
                .or(this::addressMistake)
                .or(() -> check(
                        Labels.IP_FAMILY,
                        family -> family.equals(BOTH_FAMILIES)
                                || service.getSpec().getIpFamilies().contains(family),
                        "one of the Service's ipFamilies, or both"))
                .or(() -> check(
                        Labels.PORT,
                        port -> !port.contains("/") && ports().stream().anyMatch(this::isChosen),
                        "the name or number of a port of the Service"))
                .or(() -> check(
                        Labels.WEIGHT,
                        text -> weight() >= 1 && weight() <= Limits.INSTANCE_WEIGHT,
                        "a whole number from 1 to " + Limits.INSTANCE_WEIGHT))
                .or(() -> check(Labels.VERSION_LABEL, Names::isLabelName, "the name of a pod label"))
                .or(() -> metadata().keySet().stream()
                        .filter(Ownership.METADATA::contains)
                        .findFirst()
                        .map(name -> "the sync sets the metadata " + name + "; remove " + Labels.META_PREFIX + name))
                .or(this::textMistake);
    }

    /**
     * The Service without its invalid annotations. Empty if the mistake is in its label, name, address or port, whose defaults would send
     * calls to the wrong place.
     */
    Optional<Service> withoutInvalid() {
        Map<String, String> all = new TreeMap<>(service.getMetadata().getAnnotations());
        Map<String, String> kept = new TreeMap<>(Maps.filterKeys(all, ESSENTIAL::contains));
        if (new ImportSettings(with(kept)).mistake().isPresent()) {
            return Optional.empty();
        }
        all.forEach((name, value) -> {
            kept.put(name, value);
            if (new ImportSettings(with(kept)).mistake().isPresent()) {
                kept.remove(name);
            }
        });
        return Optional.of(with(kept));
    }

    /** The Service with other annotations. */
    Service with(Map<String, String> annotations) {
        return new ServiceBuilder(service)
                .editMetadata()
                .withAnnotations(annotations)
                .endMetadata()
                .build();
    }

    /** Store would reject these tags and metadata, and with them every change of an instance's health. */
    private Optional<String> textMistake() {
        List<String> tags = tags();
        Map<String, String> metadata = metadata();
        int maxMetadata = Limits.INSTANCE_METADATA - Ownership.METADATA.size();
        int bytes = Stream.of(tags, metadata.keySet(), metadata.values())
                .flatMap(Collection::stream)
                .mapToInt(Utf8::encodedLength)
                .sum();
        if (tags.size() > Limits.INSTANCE_TAGS || metadata.size() > maxMetadata || bytes > Limits.INSTANCE_BYTES) {
            return Optional.of("an instance can have %d tags and %d metadata items, in %d bytes"
                    .formatted(Limits.INSTANCE_TAGS, maxMetadata, Limits.INSTANCE_BYTES));
        }
        if (!tags.stream().allMatch(tag -> isLine(tag, Limits.TAG_CHARACTERS))) {
            return Optional.of("each tag in " + Labels.TAGS + " must be " + lineOf(Limits.TAG_CHARACTERS));
        }
        return metadata.entrySet().stream()
                .filter(item -> !isLine(item.getValue(), Limits.METADATA_VALUE_CHARACTERS))
                .findFirst()
                .map(item ->
                        Labels.META_PREFIX + item.getKey() + " must be " + lineOf(Limits.METADATA_VALUE_CHARACTERS));
    }

    private static boolean isLine(String text, int maxCharacters) {
        return text.length() <= maxCharacters && text.chars().noneMatch(Character::isISOControl);
    }

    private static String lineOf(int maxCharacters) {
        return "at most " + maxCharacters + " characters, without line breaks or other control characters";
    }

    private Optional<String> addressMistake() {
        List<String> possible = new ArrayList<>(List.of("pod", INGRESS));
        if (ports().stream().anyMatch(port -> port.getNodePort() != null)) {
            possible.addAll(List.of(NODE_PORT, NODE_PORT_INTERNAL));
        }
        if ("LoadBalancer".equals(service.getSpec().getType())) {
            possible.add(LOAD_BALANCER);
        }
        return check(
                Labels.ADDRESS,
                possible::contains,
                String.join(" or ", possible) + " for this " + service.getSpec().getType() + " Service");
    }

    private Optional<String> check(String annotation, Predicate<String> valid, String expected) {
        String value = Labels.annotation(service, annotation);
        return value.isEmpty() || valid.test(value)
                ? Optional.empty()
                : Optional.of(annotation + " must be " + expected);
    }

    private boolean isChosen(ServicePort port) {
        List<String> chosen = Splitter.on('/').splitToList(Labels.annotation(service, Labels.PORT));
        return chosen.contains(port.getName()) || chosen.contains(String.valueOf(port.getPort()));
    }

    /** The chosen port as {@code NAME/NUMBER}, which still selects it after one of the two has changed. */
    Optional<String> chosenPort() {
        return ports().stream()
                .filter(port -> !Labels.annotation(service, Labels.PORT).isEmpty() && isChosen(port))
                .findFirst()
                .map(port -> (port.getName() == null ? "" : port.getName() + "/") + port.getPort());
    }
}
