package dev.store.server.kernel.subscription;

import dev.store.api.v1.TrafficSubscriber;
import dev.store.api.v1.TrafficSupport;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The clients that have a multiplexed subscription stream on this member. Thread-safe. */
public final class SubscribedClients {
    /** One client. Any thread may call it. */
    public interface Client {
        TrafficSubscriber identity();

        Stream<Interest> interests();
    }

    /**
     * A subscription to the instances or to the traffic policy of a service.
     *
     * @param service empty for all services
     * @param support {@code TRAFFIC_SUPPORT_NONE} for a subscription to instances
     */
    public record Interest(String namespace, String service, TrafficSupport support) {}

    private final Set<Client> clients = ConcurrentHashMap.newKeySet();

    public void add(Client client) {
        clients.add(client);
    }

    public void remove(Client client) {
        clients.remove(client);
    }

    public void forEach(Consumer<Client> action) {
        clients.forEach(action);
    }
}
