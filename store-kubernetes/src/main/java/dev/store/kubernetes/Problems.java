package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the reasons why parts of one service or ConfigMap cannot be synced. */
final class Problems {
    private static final int MAX_PROBLEMS = 10;

    /**
     * One problem.
     *
     * @param object the namespace and name of the object that gets the Event; empty if there is none
     * @param detail text for the Event only, because it may quote configuration content
     */
    record Problem(String object, String reason, String message, String detail) {}

    private final Map<Problem, Optional<HasMetadata>> found = new LinkedHashMap<>();
    private Optional<HasMetadata> subject = Optional.empty();
    private boolean incomplete;

    /** Sets the object that gets the Events for the following problems. */
    void about(@Nullable HasMetadata object) {
        subject = Optional.ofNullable(object);
    }

    void add(String reason, String message) {
        add(reason, message, "");
    }

    void add(String reason, String message, String detail) {
        retry();
        warn(reason, message, detail);
    }

    /** Asks for another attempt, without an Event. */
    void retry() {
        incomplete = true;
    }

    boolean needsRetry() {
        return incomplete;
    }

    /** Reports a risk in an object that is synced completely. */
    void warn(String reason, String message, String detail) {
        if (found.size() < MAX_PROBLEMS) {
            found.put(
                    new Problem(subject.map(Cache::metaNamespaceKeyFunc).orElse(""), reason, message, detail), subject);
        }
    }

    Map<Problem, Optional<HasMetadata>> all() {
        return found;
    }
}
