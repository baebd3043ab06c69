package dev.store.server.mesh.xds.stream;

import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.VersionedResource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's subscriptions to one resource type, and the versions that the client has. Not thread-safe: only the
 * stream's serial task (pump) uses it.
 *
 * <p>Nothing queues up for a client that reads slowly or acknowledges nothing: only the name of a changed resource is
 * recorded, and the resource is looked up when there is room to send it.
 */
final class XdsSubscription {
    /** The approximate size limit of a response that may be split. */
    private static final int PART_BYTES = 1 << 20;

    private final Map<String, SubscribedResource> items = new LinkedHashMap<>();
    private final Set<SubscribedResource> due = new LinkedHashSet<>();

    /**
     * The resources that the client still has from a subscription that has ended. A name that is subscribed again is not reported, because
     * Envoy rejects a response that has a name twice. It stays here until its resource is sent, in case it is removed once more before that.
     */
    private final Set<String> removed = new LinkedHashSet<>();

    /** The parts of rejected responses, each to be sent again in a response of its own. */
    private final Deque<List<SubscribedResource>> retries = new ArrayDeque<>();

    private boolean responseForced;

    /** The names that the client has asked for beside a wildcard. */
    private final Set<String> named = new HashSet<>();

    /**
     * The content of one response.
     *
     * @param versionedResources the new or changed resources, or all resources if the response must be complete
     * @param changed those that are new or changed
     * @param removed the names of the removed resources
     * @param items the subscriptions of the new or changed resources
     */
    record Update(
            List<VersionedResource> versionedResources,
            List<VersionedResource> changed,
            List<String> removed,
            List<SubscribedResource> items) {
        /**
         * The revision of the update. It can be above {@code reached}, because the views report a revision shortly
         * after they apply it.
         */
        long revision(long reached) {
            return versionedResources.stream()
                    .mapToLong(versioned -> versioned.inputs().revision())
                    .reduce(reached, Math::max);
        }
    }

    Set<String> namedBesideWildcard() {
        return named;
    }

    int size() {
        return items.size();
    }

    Collection<String> names() {
        return items.keySet();
    }

    Collection<SubscribedResource> items() {
        return items.values();
    }

    /** Whether the client is subscribed to exactly these names in this order, as it is for nearly every request. */
    boolean isListed(List<String> names) {
        if (names.size() != items.size()) {
            return false;
        }
        int at = 0;
        for (String name : items.keySet()) {
            if (!name.equals(names.get(at++))) {
                return false;
            }
        }
        return true;
    }

    /** The resources that the client has. */
    List<VersionedResource> sent() {
        List<VersionedResource> versionedResources = new ArrayList<>();
        for (SubscribedResource item : items.values()) {
            VersionedResource sent = item.sent();
            if (sent != null) {
                versionedResources.add(sent);
            }
        }
        return versionedResources;
    }

    /** The version of one resource that the client has; null if it has none. */
    @Nullable
    VersionedResource sent(String name) {
        SubscribedResource item = items.get(name);
        return item == null ? null : item.sent();
    }

    /** Visits the resources that the client has, in name order. */
    void forEachSent(BiConsumer<ResourceName, VersionedResource> to) {
        items.values().stream()
                .sorted(Comparator.comparing(item -> item.name().written()))
                .forEach(item -> {
                    VersionedResource sent = item.sent();
                    if (sent != null) {
                        to.accept(item.name(), sent);
                    }
                });
    }

    /** Forces a response, even if it is empty. */
    void forceResponse() {
        responseForced = true;
    }

    /** Adds a subscription. */
    void add(SubscribedResource item) {
        items.put(item.name().written(), item);
        due.add(item);
    }

    /** Removes a subscription; null if there was none. */
    @Nullable
    SubscribedResource drop(String name) {
        SubscribedResource item = items.remove(name);
        if (item != null) {
            due.remove(item);
        }
        return item;
    }

    /** Reports the removal of a resource in the next response, if the client has it. */
    void reportRemoval(SubscribedResource item) {
        if (item.sent() != null) {
            removed.add(item.name().written());
        }
    }

    /** Records that the client has a version of a resource from an earlier stream. */
    void restoreVersion(String name, String version) {
        SubscribedResource item = items.get(name);
        if (item != null && item.sent() == null) {
            item.sent(new VersionedResource(
                    name, com.google.protobuf.Any.getDefaultInstance(), VersionedResource.Inputs.NONE, version));
        }
    }

    /** Sends a subscribed resource again, even if it is unchanged. */
    void resend(String name) {
        SubscribedResource item = items.get(name);
        if (item != null) {
            item.sent(null);
            due.add(item);
        }
    }

    /** Whether the client is still subscribed to a resource. */
    boolean contains(SubscribedResource item) {
        return items.get(item.name().written()) == item;
    }

    /** Sends resources again, in a separate response. */
    void retry(List<SubscribedResource> lost) {
        retries.add(List.copyOf(lost));
    }

    /** Reports the removal of resources again. */
    void retryRemoval(List<String> names) {
        names.stream().filter(name -> sent(name) == null).forEach(removed::add);
    }

    boolean hasRetries() {
        return !retries.isEmpty();
    }

    /** The next part of a rejected response; null if there is none. */
    @Nullable
    Update nextRetry() {
        while (!retries.isEmpty()) {
            List<SubscribedResource> again = retries.remove().stream()
                    .filter(item -> contains(item) && item.sent() != null)
                    .toList();
            List<VersionedResource> versionedResources = again.stream()
                    .flatMap(item -> Stream.ofNullable(item.sent()))
                    .toList();
            if (!again.isEmpty()) {
                return new Update(versionedResources, versionedResources, List.of(), again);
            }
        }
        return null;
    }

    /** Whether there may be changes that the client has not been sent yet. */
    boolean isDue() {
        return !due.isEmpty();
    }

    /** Marks a resource as possibly changed. */
    void changed(SubscribedResource item) {
        if (contains(item)) {
            due.add(item);
        }
    }

    /** Marks all resources as possibly changed. */
    void allChanged() {
        due.addAll(items.values());
    }

    /**
     * The next update; null if there is none.
     *
     * @param whole whether the client treats resources that are missing from a response as deleted
     * @param resources finds the current version of a resource
     */
    @Nullable
    Update next(boolean whole, Function<SubscribedResource, @Nullable VersionedResource> resources) {
        List<VersionedResource> changed = new ArrayList<>();
        List<SubscribedResource> changedItems = new ArrayList<>();
        int bytes = 0;
        for (Iterator<SubscribedResource> items = due.iterator(); items.hasNext() && (whole || bytes <= PART_BYTES); ) {
            SubscribedResource item = items.next();
            items.remove();
            VersionedResource now = resources.apply(item);
            if (now == null) {
                // It is marked as changed again when it is ready.
                continue;
            }
            VersionedResource sent = item.sent();
            if (sent == null || !sent.version().equals(now.version())) {
                changed.add(now);
                changedItems.add(item);
                bytes += now.sizeBytes();
            }
            // Even if the bytes are unchanged, keep the newest object, which other clients share.
            item.sent(now);
            removed.remove(item.name().written());
        }
        List<String> gone =
                removed.stream().filter(name -> !items.containsKey(name)).toList();
        if (changed.isEmpty() && gone.isEmpty() && !responseForced) {
            return null;
        }
        responseForced = false;
        gone.forEach(removed::remove);
        return new Update(whole ? sent() : changed, changed, gone, List.copyOf(changedItems));
    }
}
