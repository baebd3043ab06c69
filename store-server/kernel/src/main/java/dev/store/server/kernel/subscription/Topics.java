package dev.store.server.kernel.subscription;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.SubscriptionCommand;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The kinds of subscription that the multiplexed stream carries, and the clients that use it. Modules add their topics when they open. */
public final class Topics {
    private final Map<SubscriptionCommand.CommandCase, Topic<?>> topics = new ConcurrentHashMap<>();
    private final SubscribedClients clients = new SubscribedClients();

    public void add(SubscriptionCommand.CommandCase kind, Topic<?> topic) {
        topics.put(kind, topic);
    }

    /** The topic of a command that starts a subscription. */
    public Topic<?> of(SubscriptionCommand start) {
        Topic<?> topic = topics.get(start.getCommandCase());
        if (topic == null) {
            throw new StoreException(
                    ErrorCode.UNIMPLEMENTED, "this member has no subscriptions to " + start.getCommandCase());
        }
        return topic;
    }

    public SubscribedClients clients() {
        return clients;
    }
}
