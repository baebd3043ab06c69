package dev.store.api.client;

/** Lets the tests of other packages see a client's timer. */
public final class PendingTasks {
    private PendingTasks() {}

    public static int of(StoreClient client) {
        return client.calls().timer().size();
    }
}
