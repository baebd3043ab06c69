package dev.store.server.nacos;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Spaces the pushes of each service. The protocol sends the whole list for every change, so the deployment of a large service with many
 * subscribers would fill the network with lists that are already outdated. A first change is pushed at once. Thread-safe.
 */
final class PushPacer {
    /** 256 Mbit/s. */
    private static final long BYTES_PER_MILLI = 32_000;

    /** Nacos delays every push by this long. */
    private static final long MAX_PAUSE_MILLIS = 500;

    private final LongFunction<Executor> afterMillis;
    private final Consumer<ServiceId.Key> resume;
    /** The paused services, and whether each has changed during its pause. */
    private final Map<ServiceId.Key, Boolean> paused = new ConcurrentHashMap<>();

    /** @param resume runs at the end of a pause in which the service has changed */
    PushPacer(LongFunction<Executor> afterMillis, Consumer<ServiceId.Key> resume) {
        this.afterMillis = afterMillis;
        this.resume = resume;
    }

    /** Returns true if a change must wait for the end of a pause. */
    boolean defers(ServiceId.Key service) {
        return paused.replace(service, true) != null;
    }

    /** Starts the pause that follows a push of this many bytes to all subscribers. */
    void pushed(ServiceId.Key service, long bytes) {
        long millis = Math.min(bytes / BYTES_PER_MILLI, MAX_PAUSE_MILLIS);
        if (millis > 0) {
            paused.put(service, false);
            afterMillis.apply(millis).execute(() -> {
                if (paused.remove(service)) {
                    resume.accept(service);
                }
            });
        }
    }
}
