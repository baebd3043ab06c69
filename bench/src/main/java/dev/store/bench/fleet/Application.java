package dev.store.bench.fleet;

import org.jspecify.annotations.Nullable;

/**
 * A simulated application: one instance and its subscriptions, on a client of its own.
 *
 * @param subscriber null if the application only sends heartbeats
 */
record Application(
        Profile profile,
        Client client,
        Registrar registrar,
        @Nullable Subscriber subscriber) {
    void start() {
        registrar.register();
        if (subscriber != null) {
            subscriber.start();
        }
    }

    boolean isUp() {
        return registrar.isRegistered() && (subscriber == null || subscriber.isSubscribed());
    }

    boolean hasEntry(long revision) {
        return subscriber == null || subscriber.entryRevision() >= revision;
    }

    /** Whether the application has this revision of the large service, or does not watch it. */
    boolean hasLargeService(long revision) {
        return subscriber == null
                || !profile.watched().get(0).equals(Profile.LARGE_SERVICE)
                || subscriber.serviceRevision() >= revision;
    }

    /** Deregisters and disconnects. It disconnects even if the cluster does not take the deregistration. */
    void stop() {
        client.after(Client.CALL_TIMEOUT, client::close);
        registrar.stop(client::close);
    }
}
