package dev.store.server.core.tls;

import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The certificates that members have answered with: connections to one whose certificate is believed no more are made anew, and then
 * refused. gRPC does not tell which connection a channel has.
 */
final class DialedMembers {
    private static final int MAX_KEPT = 100;

    private final Set<List<X509Certificate>> chains = new LinkedHashSet<>();
    private final List<Runnable> redials = new CopyOnWriteArrayList<>();

    synchronized void answered(List<X509Certificate> chain) {
        chains.add(chain);
        if (chains.size() > MAX_KEPT) {
            chains.remove(chains.iterator().next());
        }
    }

    void whenRevoked(Runnable redial) {
        redials.add(redial);
    }

    /** Looks who is believed no more. */
    void check(Credentials now) {
        boolean gone;
        synchronized (this) {
            gone = chains.removeIf(chain -> !now.trustsMember(chain));
        }
        if (gone) {
            redials.forEach(Runnable::run);
        }
    }
}
