package dev.store.server.core.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.core.admission.LoadMonitor;
import dev.store.server.core.admission.Sockets;
import dev.store.server.core.admission.WorkClass;
import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Limits the HTTP requests in flight. Heartbeats and administration each have their own limit, so blocking queries cannot crowd them out. */
final class RequestAdmission {
    static final int MAX_IN_FLIGHT = 10_000;
    private static final int MAX_ADMINISTRATION = 1_000;

    private final Sockets sockets;
    private final LoadMonitor load;
    private final Map<WorkClass, AtomicInteger> inFlight = new ConcurrentHashMap<>();

    RequestAdmission(Sockets sockets, LoadMonitor load) {
        this.sockets = sockets;
        this.load = load;
    }

    /**
     * Counts a request until it is complete.
     *
     * @throws StoreException with {@code OVERLOADED} if there is no room
     */
    void admit(ServiceRequestContext context) {
        WorkClass work = WorkClass.ofRoute(context.method() + " " + context.path());
        Channel connection = context.log().partial().channel();
        AtomicInteger count = inFlight.computeIfAbsent(work, first -> new AtomicInteger());
        int max = work == WorkClass.ADMINISTRATION ? MAX_ADMINISTRATION : MAX_IN_FLIGHT;
        try {
            if (count.incrementAndGet() > max) {
                throw new StoreException(
                        ErrorCode.OVERLOADED, "calls in flight: more than " + max + " (expected: at most " + max + ")");
            }
            sockets.beginHttp(connection, work);
        } catch (StoreException e) {
            count.decrementAndGet();
            load.noteRefusal(e);
            if (work == WorkClass.HEARTBEAT) {
                load.noteBacklog();
            }
            throw e;
        }
        var unused = context.log().whenComplete().thenRun(() -> {
            count.decrementAndGet();
            sockets.end(connection);
        });
    }
}
