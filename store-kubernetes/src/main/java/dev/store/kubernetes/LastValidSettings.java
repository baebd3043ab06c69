package dev.store.kubernetes;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import dev.store.api.v1.Instance;
import io.fabric8.kubernetes.api.model.Service;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The annotations with which each Service was last imported. They stay in use while the current ones cannot be applied, so that the
 * instances keep following their pods. Each instance records them, so they outlast a restart of the sync
 * unless the Service has no instance then.
 */
final class LastValidSettings {
    /** The annotations that an instance's own fields do not show. No valid value has a comma. */
    private static final List<String> RECORDED =
            List.of(Labels.SERVICE, Labels.ADDRESS, Labels.IP_FAMILY, Labels.PORT, Labels.WEIGHT, Labels.VERSION_LABEL);

    /** By the id prefix of the Service's instances. */
    private final Map<String, Map<String, String>> annotations = new ConcurrentHashMap<>();

    /** The value of {@link Ownership#SETTINGS_METADATA}, such as {@code port=http/80,weight=50}. */
    static String record(Service service) {
        Map<String, String> set = new TreeMap<>();
        Map<String, String> all = annotationsOf(service);
        RECORDED.forEach(name -> set.put(name.substring(Labels.PREFIX.length()), all.getOrDefault(name, "")));
        return Joiner.on(',').withKeyValueSeparator('=').join(Maps.filterValues(set, value -> !value.isEmpty()));
    }

    void remember(Service valid) {
        annotations.put(InstanceMapping.idPrefix(valid), annotationsOf(valid));
    }

    private static Map<String, String> annotationsOf(Service service) {
        Map<String, String> all = new HashMap<>(service.getMetadata().getAnnotations());
        new ImportSettings(service).chosenPort().ifPresent(port -> all.put(Labels.PORT, port));
        return all;
    }

    /** Takes a Service's annotations from one of its instances, unless they are known. */
    void recover(Instance imported) {
        List<String> id = Splitter.on('/').splitToList(imported.getId());
        if (id.size() >= 3 && imported.containsMetadata(Ownership.SETTINGS_METADATA)) {
            annotations.computeIfAbsent(id.get(0) + "/" + id.get(1) + "/", prefix -> annotationsOf(imported));
        }
    }

    private static Map<String, String> annotationsOf(Instance imported) {
        Map<String, String> found = new HashMap<>();
        for (String item : Splitter.on(',').split(imported.getMetadataOrThrow(Ownership.SETTINGS_METADATA))) {
            int sign = item.indexOf('=');
            if (sign > 0) {
                found.put(Labels.PREFIX + item.substring(0, sign), item.substring(sign + 1));
            }
        }
        found.put(Labels.TAGS, String.join(",", imported.getTagsList()));
        imported.getMetadataMap().forEach((name, value) -> {
            if (!Ownership.METADATA.contains(name) && !name.equals(InstanceMapping.DRAIN_REASON)) {
                found.put(Labels.META_PREFIX + name, value);
            }
        });
        return found;
    }

    /** The Service with its last valid annotations; empty if it was never imported. */
    Optional<Service> of(Service service) {
        return Optional.ofNullable(annotations.get(InstanceMapping.idPrefix(service)))
                .map(new ImportSettings(service)::with);
    }

    /** Keeps only the Services whose id prefix passes the test. */
    void retain(Predicate<String> idPrefix) {
        annotations.keySet().removeIf(idPrefix.negate());
    }
}
