package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchResponse;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;

/** Assigns the watches of a client to as few streams as possible. Thread-safe. */
final class WatchStreams {
    private final ClientContext client;

    /** The streams that may take further watches. */
    @GuardedBy("this")
    private final List<WatchStream> shared = new ArrayList<>();

    WatchStreams(ClientContext client) {
        this.client = client;
    }

    /** Starts a watch at the preferred member. A watch that has blocked others needs a dedicated stream. */
    WatchStream.Slot watch(WatchCreate create, boolean dedicated, Calls.StreamListener<WatchResponse> listener) {
        Endpoint endpoint = client.endpoints().pick(null);
        ManagedChannel channel = endpoint.channel();
        String token = endpoint.token();
        WatchStream.Slot slot = null;
        synchronized (this) {
            shared.removeIf(stream -> !stream.uses(channel, token));
            for (int i = 0; !dedicated && slot == null && i < shared.size(); i++) {
                slot = shared.get(i).reserve(listener);
            }
            while (slot == null) {
                WatchStream stream = new WatchStream(client, endpoint, channel, token);
                slot = stream.reserve(listener);
                if (!dedicated) {
                    shared.add(stream);
                }
            }
        }
        slot.start(create);
        return slot;
    }
}
