package dev.store.server.etcd.watch;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The progress requests of one watch stream. Not thread-safe.
 *
 * <p>A client resumes every watch of the stream after the revision of a progress notification. That revision must not be above
 * what any watch has been sent, or the client would skip events (etcd issue 15237). It must not be below an event that the client
 * already has, or the client would get that event twice. If no single revision meets both conditions, each watch gets a notification
 * of its own.
 */
final class StreamProgress {
    /** The watch id of a response that is about all watches of the stream, or about none. */
    static final long NO_WATCH = -1;

    /**
     * The maximum number of pending progress requests. The response to a later request also satisfies an earlier one,
     * so the oldest can be dropped.
     */
    private static final int MAX_PENDING = 64;

    /** For each watch, the revision up to which it has been sent all its events. */
    private final Map<Long, Long> positions = new LinkedHashMap<>();

    private final ArrayDeque<Request> pending = new ArrayDeque<>();

    /** The highest revision that the client has been sent in an event or a notification. */
    private long highestSent;

    /** Receives the progress notifications. */
    @FunctionalInterface
    interface Notifications {
        void send(long watchId, long revision);
    }

    private static final class Request {
        /** The revision that was current when the request arrived. */
        final long revision;

        /** How many watches have not reached that revision. */
        long behind;

        Request(long revision, long behind) {
            this.revision = revision;
            this.behind = behind;
        }
    }

    /** Adds a watch, and returns whether a pending request now waits for it. */
    boolean opened(long watchId) {
        positions.put(watchId, 0L);
        pending.forEach(request -> request.behind++);
        return !pending.isEmpty();
    }

    void closed(long watchId) {
        reached(watchId, Long.MAX_VALUE);
        positions.remove(watchId);
        if (positions.isEmpty()) {
            pending.clear();
        }
    }

    /** Adds a request, and returns the watches that must report through {@link #reached} before it is complete. */
    List<Long> request(long currentRevision) {
        List<Long> behind = positions.entrySet().stream()
                .filter(position -> position.getValue() < currentRevision)
                .map(Map.Entry::getKey)
                .toList();
        if (pending.size() == MAX_PENDING) {
            pending.removeFirst();
        }
        if (!positions.isEmpty()) {
            pending.add(new Request(currentRevision, behind.size()));
        }
        return behind;
    }

    void dropRequests() {
        pending.clear();
    }

    /** The client has been sent a response that moves a watch to a revision. */
    void sent(long watchId, long revision) {
        reached(watchId, revision);
        highestSent = Math.max(highestSent, revision);
    }

    /** A watch has no more events up to a revision. Returns whether a request waited for that. */
    boolean reached(long watchId, long revision) {
        Long before = positions.get(watchId);
        if (before == null || before >= revision) {
            return false;
        }
        positions.put(watchId, revision);
        boolean awaited = false;
        for (Request request : pending) {
            if (before < request.revision && request.revision <= revision) {
                request.behind--;
                awaited = true;
            }
        }
        return awaited;
    }

    /** Sends the notifications for the requests that are complete. */
    void sendReady(Notifications out) {
        while (!pending.isEmpty() && pending.getFirst().behind == 0) {
            pending.removeFirst();
            long lowest = positions.values().stream().min(Long::compare).orElseThrow();
            if (lowest >= highestSent) {
                highestSent = lowest;
                out.send(NO_WATCH, lowest);
            } else {
                positions.forEach((watchId, revision) -> {
                    highestSent = Math.max(highestSent, revision);
                    out.send(watchId, revision);
                });
            }
        }
    }
}
