package dev.store.api.client;

import dev.store.api.Internal;

/** Internal: the renewal of a lease whose holder must act before it expires, as {@code store lock} does. */
@Internal
public final class Renewals {
    private Renewals() {}

    /** Renews a lease after each ninth of its TTL, so that more of the TTL is left when an outage begins. */
    public static void makeEager(Lease lease) {
        ((RenewedLease) lease).renewEagerly();
    }
}
