package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes exported objects of one kind, and only those that this sync owns. Server-side apply would adopt another owner's
 * object, so each update and deletion requires the resource version at which ownership was checked.
 *
 * @param managedFields extracts the fields that the sync sets, for comparison
 * @param copyFields copies those fields from its first argument to its second
 */
record OwnedObjects<T extends HasMetadata>(
        SyncContext context,
        NonNamespaceOperation<T, ?, ? extends Resource<T>> api,
        ObjectCache<T> cache,
        Function<T, ?> managedFields,
        BiConsumer<T, T> copyFields) {
    /** The cached object that is named after a Store service, if this sync exported it from that service. */
    @Nullable
    T find(String service) {
        T object = cache.get(context.ownership().targetNamespace() + "/" + Names.dnsLabel(service));
        return object != null && context.ownership().source(object).equals(service) ? object : null;
    }

    /**
     * Creates or updates an object, and returns it; null if its name is taken.
     *
     * @param build derives the desired object from the existing one, so that a user's latest edit is kept
     */
    @Nullable
    T put(String name, Function<Optional<T>, T> build, Problems problems) {
        T cached = cache.get(context.ownership().targetNamespace() + "/" + name);
        if (cached != null && Ownership.isExported(cached) && matches(cached, build.apply(Optional.of(cached)))) {
            return cached;
        }
        T current = api.withName(name).get();
        T desired = build.apply(Optional.ofNullable(current).filter(Ownership::isExported));
        if (current == null) {
            return context.writes()
                    .toKubernetes(
                            "create", desired, object -> api.resource(object).create());
        }
        if (!hasSameSource(current, desired)) {
            problems.about(current);
            problems.add(
                    "NameConflict",
                    "the Store service " + context.ownership().source(desired) + " is not exported, because "
                            + current.getKind() + " " + Cache.metaNamespaceKeyFunc(current)
                            + " has another owner; rename one of them, or stop exporting it");
            return null;
        }
        if (matches(current, desired)) {
            return current;
        }
        copyFields.accept(desired, current);
        current.getMetadata().getLabels().putAll(desired.getMetadata().getLabels());
        return context.writes()
                .toKubernetes("update", current, object -> api.resource(object).update());
    }

    /** Writes an object again, so that its watchers receive it again. */
    void refresh(T desired) {
        T current = api.withName(desired.getMetadata().getName()).get();
        if (current != null && hasSameSource(current, desired)) {
            current.getMetadata()
                    .getAnnotations()
                    .put(Labels.REFRESHED, current.getMetadata().getResourceVersion());
            context.writes()
                    .toKubernetes(
                            "update", current, object -> api.resource(object).update());
        }
    }

    void delete(T owned) {
        context.writes().toKubernetes("delete", owned, object -> {
            api.resource(object)
                    .lockResourceVersion(object.getMetadata().getResourceVersion())
                    .delete();
            return object;
        });
    }

    private boolean hasSameSource(T current, T desired) {
        return context.ownership().source(current).equals(context.ownership().source(desired));
    }

    private boolean matches(T current, T desired) {
        return hasSameSource(current, desired)
                && current.getMetadata()
                        .getLabels()
                        .entrySet()
                        .containsAll(desired.getMetadata().getLabels().entrySet())
                && Objects.equals(managedFields.apply(current), managedFields.apply(desired));
    }
}
