package dev.store.kubernetes;

import com.google.common.collect.Maps;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Mirrors labeled ConfigMaps and configuration groups. The key is the ConfigMap's namespace and name. Its label holds one
 * direction, so a mirror cannot loop. Content is never cached or logged.
 */
final class ConfigMirror implements Reconciler {
    /** A ConfigMap can hold 1 MiB. */
    private static final int PAGE_OBJECTS = 5;

    private record GroupWatch(String group, StoreStream<?, ?> stream) {}

    private final SyncContext context;
    private final ObjectCache<ConfigMap> maps;
    private final Function<String, List<ConfigMap>> publishers;
    private final Map<String, GroupWatch> watches = new HashMap<>();
    private Consumer<String> changed = key -> {};
    private boolean closed;

    ConfigMirror(SyncContext context) {
        this.context = context;
        String namespace = context.options().kubeNamespace;
        var api = context.kubernetes().configMaps();
        maps = new ObjectCache<>(
                "ConfigMaps",
                namespace == null
                        ? api.inAnyNamespace().withLabel(Labels.SYNC)
                        : api.inNamespace(namespace).withLabel(Labels.SYNC),
                ConfigMirror::trim,
                PAGE_OBJECTS);
        publishers = maps.index("destination", ConfigMirror::destination);
    }

    private static String group(ConfigMap map) {
        return map.getMetadata()
                .getAnnotations()
                .getOrDefault(Labels.GROUP, map.getMetadata().getName());
    }

    /** The namespace and group of a ConfigMap that publishes, or whose label is mistyped. */
    private static String destination(ConfigMap map) {
        return Labels.label(map, Labels.SYNC).equals(Labels.FROM_STORE)
                ? ""
                : map.getMetadata().getNamespace() + "/" + group(map);
    }

    private static void trim(ConfigMap map) {
        map.setData(Maps.toMap(map.getData().keySet(), key -> ""));
        map.setBinaryData(Map.of());
    }

    @Override
    public void watch(Consumer<String> listener) {
        changed = listener;
        maps.onChange(Cache::metaNamespaceKeyFunc, listener);
        // A change to one ConfigMap can release entries to another.
        maps.onChange(
                ConfigMirror::destination,
                destination -> publishers.apply(destination).stream()
                        .map(Cache::metaNamespaceKeyFunc)
                        .forEach(listener));
        maps.start();
    }

    @Override
    public boolean listed() {
        return maps.listed();
    }

    @Override
    public Set<String> keys() {
        return maps.keys(Cache::metaNamespaceKeyFunc);
    }

    @Override
    public void reconcile(String key, Problems problems) {
        ConfigMap cached = maps.get(key);
        ConfigMap map = cached == null
                ? null
                : context.kubernetes()
                        .configMaps()
                        .inNamespace(cached.getMetadata().getNamespace())
                        .withName(cached.getMetadata().getName())
                        .get();
        if (map == null || Labels.label(map, Labels.SYNC).isEmpty()) {
            unwatch(key);
            return;
        }
        problems.about(map);
        Labels.warnOfIgnored(map, problems);
        String group = group(map);
        if (!Names.isConfigName(group) || !NamePatterns.anyMatch(context.options().configGroups, group)) {
            unwatch(key);
            problems.add(
                    "InvalidSetting",
                    "set " + Labels.GROUP + " to a valid group name that matches --config-groups "
                            + String.join(",", context.options().configGroups));
            return;
        }
        watchGroup(key, group);
        try {
            switch (Labels.label(map, Labels.SYNC)) {
                case Labels.TO_STORE ->
                    new ConfigImporter(context, publishers.apply(destination(map))).mirror(map, group, problems);
                case Labels.FROM_STORE -> new ConfigExporter(context).mirror(group, map, problems);
                default ->
                    problems.add("InvalidSetting", "the label " + Labels.SYNC + " must be to-store or from-store");
            }
        } catch (StoreException e) {
            if (e.code().retryable() || e.code() == ErrorCode.VERSION_CONFLICT) {
                throw e;
            }
            if (e.code() == ErrorCode.APPROVAL_REQUIRED) {
                problems.add(
                        "ApprovalRequired",
                        "the group " + group + " requires approval in Store, so the changes of this ConfigMap are not"
                                + " published; submit them with `store config publish --request`");
                return;
            }
            problems.add(
                    e.code() == ErrorCode.SCHEMA_VIOLATED ? "SchemaViolation" : "Rejected",
                    "Store rejected the group " + group + " with " + e.code(),
                    String.valueOf(e.getMessage()));
        }
    }

    /** Each group has its own subscription, so the sync needs no permission for other groups. */
    private synchronized void watchGroup(String key, String group) {
        GroupWatch current = watches.get(key);
        if (!closed && (current == null || !current.group().equals(group))) {
            unwatch(key);
            StoreStream<?, ?> stream = context.store().watchGroup(group, () -> changed.accept(key));
            watches.put(key, new GroupWatch(group, stream));
            stream.open();
        }
    }

    private synchronized void unwatch(String key) {
        GroupWatch watch = watches.remove(key);
        if (watch != null) {
            watch.stream().close();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        maps.close();
        watches.values().forEach(watch -> watch.stream().close());
    }
}
