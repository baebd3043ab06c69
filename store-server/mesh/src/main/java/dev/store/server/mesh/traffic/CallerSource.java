package dev.store.server.mesh.traffic;

import dev.store.api.v1.ServiceCaller;
import java.util.function.Consumer;

/** The clients of one protocol that subscribe to services on this member. */
public interface CallerSource {
    /** Passes on each client that subscribes to the instances of a service. It may wait for the clients' streams. */
    void forEach(String namespace, String service, Consumer<ServiceCaller.Builder> found);
}
