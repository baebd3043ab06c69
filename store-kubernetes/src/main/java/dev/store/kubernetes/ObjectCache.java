package dev.store.kubernetes;

import com.google.common.base.Throwables;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.BasicItemStore;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An informer that keeps only the fields that the sync reads. A cached object must therefore never be written back. */
final class ObjectCache<T extends HasMetadata> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectCache.class);
    /** A limit bounds the memory for a list, and makes the informer ask for a consistent list instead of a cached one. */
    private static final long PAGE_OBJECTS = 50;

    private final SharedIndexInformer<T> informer;
    private volatile long progressAtNanos = System.nanoTime();
    private volatile boolean failed;

    ObjectCache(String kind, Informable<T> source, Consumer<T> trim) {
        this(kind, source, trim, PAGE_OBJECTS);
    }

    ObjectCache(String kind, Informable<T> source, Consumer<T> trim, long pageObjects) {
        informer = source.withLimit(pageObjects).runnableInformer(0);
        informer.removeNamespaceIndex();
        informer.itemStore(new BasicItemStore<T>(Cache::metaNamespaceKeyFunc) {
            @Override
            public T put(String key, T object) {
                object.getMetadata().setManagedFields(List.of());
                object.getMetadata().getAnnotations().keySet().removeIf(name -> !name.startsWith(Labels.PREFIX));
                trim.accept(object);
                progressAtNanos = System.nanoTime();
                return super.put(key, object);
            }
        });
        informer.addEventHandler(new ListLogger<>(kind));
        informer.exceptionHandler((started, failure) -> {
            LOG.warn("cannot watch {}; listing again: {}", kind, String.valueOf(Throwables.getRootCause(failure)));
            failed = true;
            return true;
        });
    }

    /** Logs each complete list, because the informer recovers from a 410 Gone without reporting it. */
    private record ListLogger<T>(String kind) implements ResourceEventHandler<T> {
        @Override
        public void onList(String resourceVersion, boolean remainedEmpty) {
            LOG.info("listed {} at resource version {}", kind, resourceVersion);
        }

        @Override
        public void onAdd(T object) {}

        @Override
        public void onUpdate(T before, T after) {}

        @Override
        public void onDelete(T object, boolean finalStateUnknown) {}
    }

    /** Adds an index, and returns its lookup function. Objects with an empty key are left out. */
    Function<String, List<T>> index(String name, Function<T, String> keyOf) {
        informer.addIndexers(Map.of(name, object -> {
            String key = keyOf.apply(object);
            return key.isEmpty() ? List.of() : List.of(key);
        }));
        return key -> informer.getIndexer().byIndex(name, key);
    }

    /** Reports the non-empty keys of the old and the new version of each changed object. */
    void onChange(Function<T, String> keyOf, Consumer<String> changed) {
        informer.addEventHandler(new ResourceEventHandler<T>() {
            @Override
            public void onAdd(T object) {
                report(Stream.of(object));
            }

            @Override
            public void onUpdate(T before, T after) {
                report(Stream.of(before, after));
            }

            @Override
            public void onDelete(T object, boolean finalStateUnknown) {
                report(Stream.of(object));
            }

            private void report(Stream<T> versions) {
                versions.map(keyOf).filter(key -> !key.isEmpty()).distinct().forEach(changed);
            }
        });
    }

    /** Reports each change to the given part of an object, such as a pod's labels. */
    void onChangeOf(Function<T, ?> part, Runnable changed) {
        informer.addEventHandler(new ResourceEventHandler<T>() {
            @Override
            public void onAdd(T object) {
                changed.run();
            }

            @Override
            public void onUpdate(T before, T after) {
                if (!Objects.equals(part.apply(before), part.apply(after))) {
                    changed.run();
                }
            }

            @Override
            public void onDelete(T object, boolean finalStateUnknown) {
                changed.run();
            }
        });
    }

    List<T> all() {
        return informer.getStore().list();
    }

    Set<String> keys(Function<T, String> keyOf) {
        return informer.getStore().list().stream()
                .map(keyOf)
                .filter(key -> !key.isEmpty())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Looks an object up by {@code NAMESPACE/NAME}. */
    @Nullable
    T get(String key) {
        return informer.getStore().getByKey(key);
    }

    /** False until the first list is complete, while the watch is disconnected, and during the list that follows a 410 Gone. */
    boolean listed() {
        return informer.hasSynced() && informer.isWatching();
    }

    /** Whether a list or a watch has ever failed. */
    boolean hasFailed() {
        return failed;
    }

    /** The time since the cache was last seen watching, or received an object of a list. Call it regularly. */
    long stalledNanos() {
        if (listed()) {
            progressAtNanos = System.nanoTime();
        }
        return System.nanoTime() - progressAtNanos;
    }

    void start() {
        start(() -> {});
    }

    void start(Runnable whenListed) {
        progressAtNanos = System.nanoTime();
        informer.start().thenRun(whenListed);
    }

    @Override
    public void close() {
        informer.close();
    }
}
