package dev.store.server.kernel.tls;

import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The certificates that other members presented on outgoing connections. When one of them is no longer trusted, all
 * outgoing connections are reopened, and the handshake with that member then fails. All are reopened because gRPC does
 * not expose a channel's connection.
 */
final class DialedMembers {
    private static final int MAX_KEPT = 100;

    private final SequencedSet<List<X509Certificate>> chains = new LinkedHashSet<>();
    private final List<Runnable> redials = new CopyOnWriteArrayList<>();

    synchronized void add(List<X509Certificate> chain) {
        chains.add(chain);
        if (chains.size() > MAX_KEPT) {
            chains.removeFirst();
        }
    }

    void whenRevoked(Runnable redial) {
        redials.add(redial);
    }

    /** Reconnects if any recorded certificate is no longer trusted. */
    void check(TlsCredentials now) {
        boolean gone;
        synchronized (this) {
            gone = chains.removeIf(chain -> !now.trustsMember(chain));
        }
        if (gone) {
            redials.forEach(Runnable::run);
        }
    }
}
