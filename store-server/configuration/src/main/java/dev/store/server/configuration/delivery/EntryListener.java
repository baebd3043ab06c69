package dev.store.server.configuration.delivery;

import dev.store.api.v1.ConfigSubscription;
import dev.store.raft.Caller;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import org.jspecify.annotations.Nullable;

/**
 * A subscriber of one entry, for a protocol in which the server announces a change and the client fetches it. Such a client never says
 * whether it has applied a version, so the rollout status shows only what it has received. Thread-safe.
 */
public final class EntryListener implements AutoCloseable {
    private final SubscriberContext context;
    private final EntryName name;
    private final ConfigSubscriberState state;
    private final Runnable releaseQuota;

    /**
     * Adds a listener whose permission to read the entry has been checked.
     *
     * @param subscription names the entry and the instance
     * @param takesSecrets whether the client would be given a secret version
     * @param onChange runs on the thread of the views whenever the listener's version may have changed, and must not block
     */
    public EntryListener(
            SubscriberContext context,
            Caller caller,
            ConfigSubscription subscription,
            boolean takesSecrets,
            Runnable onChange) {
        ConfigRequests.subscription(subscription);
        this.context = context;
        name = EntryName.of(caller.namespace(), subscription.getEntries(0));
        state = new ConfigSubscriberState(
                caller,
                subscription,
                needed -> (takesSecrets || !needed.equals(Secrets.permission(name)))
                        && context.authorizer().permissions(caller).allows(needed),
                onChange,
                () -> {});
        state.setReceivedVersion(0);
        releaseQuota = context.quotas().watch(caller.namespace());
        context.subscriptions().add(state);
    }

    /** The version that the listener should have now, which may be masked or lack its content; null if the entry does not exist for it. */
    public @Nullable EntryVersion target() {
        EntryState entry = context.view().entry(name);
        EntryVersion version = entry == null ? null : entry.versionFor(state.instance());
        return version == null || version.deleted() ? null : version;
    }

    /** Records that the client was told of a version. */
    public void announced(long version) {
        state.sent(name, version);
    }

    /** Records that the client has the content of a version; 0 if it knows that the entry does not exist. */
    public void received(long version) {
        announced(version);
        state.setReceivedVersion(version);
    }

    @Override
    public void close() {
        context.subscriptions().remove(state);
        releaseQuota.run();
    }
}
