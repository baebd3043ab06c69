package dev.store.server.kernel.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.admission.LoadMonitor;
import dev.store.server.kernel.admission.WorkClass;
import io.netty.channel.Channel;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Limits the HTTP requests in flight. Any class of work may fill the limit. Each class above subscriptions also has a reserve, so
 * blocking queries cannot crowd it out.
 */
final class RequestAdmission {
    static final int MAX_IN_FLIGHT = 10_000;

    private final ConnectionTable table;
    private final LoadMonitor load;
    private final Semaphore shared = new Semaphore(MAX_IN_FLIGHT);
    private final Map<WorkClass, Semaphore> reserves = new EnumMap<>(WorkClass.class);

    RequestAdmission(ConnectionTable table, LoadMonitor load) {
        this.table = table;
        this.load = load;
        for (WorkClass work : WorkClass.values()) {
            reserves.put(work, new Semaphore(reserve(work)));
        }
    }

    private static int reserve(WorkClass work) {
        return switch (work) {
            case HEARTBEAT -> MAX_IN_FLIGHT;
            case ADMINISTRATION, REGISTRATION, CHANGE -> MAX_IN_FLIGHT / 10;
            case MEMBER, SUBSCRIPTION -> 0;
        };
    }

    /**
     * Counts a request until it is complete.
     *
     * @throws StoreException with {@code OVERLOADED} if there is no room
     */
    void admit(ServiceRequestContext context, WorkClass work) {
        Runnable release;
        try {
            release = acquire(context.log().partial().channel(), work);
        } catch (StoreException e) {
            load.noteRefusal(e);
            if (work == WorkClass.HEARTBEAT) {
                load.noteDelay();
            }
            throw e;
        }
        var _ = context.log().whenComplete().thenRun(release);
    }

    /** Takes the room for a request, and returns the action that releases it. */
    private Runnable acquire(@Nullable Channel connection, WorkClass work) {
        Semaphore reserve = Objects.requireNonNull(reserves.get(work));
        Semaphore room = reserve.tryAcquire() ? reserve : shared.tryAcquire() ? shared : null;
        if (room == null) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "calls in flight: more than " + MAX_IN_FLIGHT + " (expected: at most " + MAX_IN_FLIGHT + ")");
        }
        try {
            table.begin(connection, work, ConnectionTable.Protocol.HTTP);
        } catch (StoreException e) {
            room.release();
            throw e;
        }
        return () -> {
            room.release();
            table.end(connection);
        };
    }
}
