package dev.store.server.events;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import org.jspecify.annotations.Nullable;

/** The server module for change events. It holds no state, and does no work while nobody reads events. */
public final class EventsModule implements ServerModule {
    private volatile @Nullable EventsService service;

    @Override
    public void open(ServerContext context, Ports ports) {
        EventsService events = new EventsService(context);
        service = events;
        ports.grpc().add(events);
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        EventsService open = service;
        if (open != null) {
            open.closeStreams(cause);
        }
    }

    @Override
    public void stop() {
        onLeaderLost(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
    }
}
