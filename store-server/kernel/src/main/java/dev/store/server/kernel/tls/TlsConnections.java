package dev.store.server.kernel.tls;

import dev.store.raft.MemberTls;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks incoming TLS connections, limits concurrent handshakes, and closes connections whose certificate is no longer
 * valid.
 *
 * <p>A handshake takes about 100 KB and a millisecond or two, and a client need not finish it. At the limit, the oldest
 * slow handshake is closed to admit a new one. But while slow handshakes do complete, the clients are merely busy, and closing
 * theirs would waste the work again and again. New connections then wait.
 */
final class TlsConnections {
    static final int MAX_HANDSHAKES = 500;
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Fewer slow handshakes are no progress, so that one slow client does not protect hundreds of stalled ones. */
    static final int PROGRESS_BATCH = 50;

    private static final long SLOW_NANOS = TIMEOUT_NANOS / 4;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger(TlsConnections.class);

    private final Supplier<TlsCredentials> credentials;
    private final Predicate<List<X509Certificate>> isMember;
    private final LongSupplier nanoTime;
    private final Clock clock;
    private final Set<Open> established = ConcurrentHashMap.newKeySet();

    /** When the last batch of slow handshakes was complete. */
    private volatile long progressAt;

    private final AtomicLong slowCompleted = new AtomicLong();
    // Guarded by this.
    private final Set<Open> handshakes = new LinkedHashSet<>();
    private long loggedAt;
    private int suppressed;

    TlsConnections(
            Supplier<TlsCredentials> credentials,
            Predicate<List<X509Certificate>> isMember,
            LongSupplier nanoTime,
            Clock clock) {
        this.isMember = isMember;
        this.clock = clock;
        this.credentials = credentials;
        this.nanoTime = nanoTime;
        this.loggedAt = nanoTime.getAsLong() - QUIET_NANOS;
        this.progressAt = nanoTime.getAsLong() - PROGRESS_NANOS;
    }

    private final class Open implements MemberTls.Connection {
        private final String from;
        private final Runnable end;
        private final long begunAt = nanoTime.getAsLong();
        private volatile List<X509Certificate> chain = List.of();
        private volatile boolean member;

        Open(String from, Runnable end) {
            this.from = from;
            this.end = end;
        }

        @Override
        public void established(SSLSession session) {
            ends(this);
            long now = nanoTime.getAsLong();
            if (now - begunAt >= SLOW_NANOS && slowCompleted.incrementAndGet() % PROGRESS_BATCH == 0) {
                progressAt = now;
            }
            chain = chain(session);
            if (!chain.isEmpty()) {
                member = isMember.test(chain);
                established.add(this);
                // A resumed session skips the checks of the handshake, and the certificate may have expired or been
                // revoked since.
                if (isExpired(this)) {
                    close(this, "has expired");
                } else {
                    check(this);
                }
            }
        }

        @Override
        public void refused(Throwable cause) {
            ends(this);
            // A client that merely disconnects is not logged.
            if (!(cause instanceof ClosedChannelException)) {
                log(from, cause);
            }
        }

        @Override
        public void closed() {
            ends(this);
            established.remove(this);
        }
    }

    MemberTls.Connection begins(String from, Runnable end) {
        Open next = new Open(from, end);
        Open gone = admit(next);
        if (gone != null) {
            gone.end.run();
        }
        return next;
    }

    /** Admits a handshake, and returns the connection to close: none, the oldest slow one, or the new one. */
    private synchronized @Nullable Open admit(Open next) {
        Open gone = null;
        if (handshakes.size() >= MAX_HANDSHAKES) {
            Iterator<Open> oldest = handshakes.iterator();
            gone = oldest.next();
            if (next.begunAt - gone.begunAt < TIMEOUT_NANOS) {
                return next;
            }
            oldest.remove();
        }
        handshakes.add(next);
        return gone;
    }

    /** Whether a client's handshake should wait instead of being refused. The last tenth is left to members and to the HTTP port. */
    synchronized boolean isNearlyFull() {
        long now = nanoTime.getAsLong();
        return handshakes.size() >= MAX_HANDSHAKES / 10 * 9
                && (now - progressAt < PROGRESS_NANOS
                        || now - handshakes.iterator().next().begunAt < TIMEOUT_NANOS);
    }

    private synchronized void ends(Open handshake) {
        handshakes.remove(handshake);
    }

    /** Closes the connections whose certificate is no longer trusted. */
    void check() {
        established.forEach(this::check);
    }

    /** Closes the connections of clients whose certificate has expired. Those of members stay: a clock must not stop a working cluster. */
    void closeExpired() {
        for (Open connection : established) {
            if (!connection.member && isExpired(connection)) {
                close(connection, "has expired");
            }
        }
    }

    private boolean isExpired(Open connection) {
        return connection.chain.get(0).getNotAfter().toInstant().isBefore(clock.instant());
    }

    private void check(Open connection) {
        String reason = credentials.get().distrustReason(connection.chain);
        if (reason != null) {
            close(connection, reason);
        } else if (connection.member && !isMember.test(connection.chain)) {
            close(connection, "is no longer a member certificate");
        }
    }

    private void close(Open connection, String reason) {
        if (established.remove(connection)) {
            LOG.warn(
                    "closed a connection because its certificate {}: from={} certificate={}",
                    reason,
                    connection.from,
                    TlsCredentials.subject(connection.chain.get(0)));
            connection.end.run();
        }
    }

    /** The certificates that the other end presented; empty if none. */
    static List<X509Certificate> chain(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    /** Logs a failed handshake. The log is rate-limited, because rejected clients keep retrying. */
    private void log(String from, Throwable cause) {
        int more;
        synchronized (this) {
            long now = nanoTime.getAsLong();
            if (now - loggedAt < QUIET_NANOS) {
                suppressed++;
                return;
            }
            loggedAt = now;
            more = suppressed;
            suppressed = 0;
        }
        LOG.warn(
                "TLS handshake failed: from={} cause={}{}",
                from,
                describe(cause),
                more == 0 ? "" : " (and " + more + " more since the last such line)");
    }

    /** The innermost message of a failure; some exceptions have none. */
    static String describe(Throwable failure) {
        String text = failure.getClass().getSimpleName();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ClosedChannelException) {
                return "the client closed the connection during the handshake; it may not trust this node's certificate";
            }
            if (cause.getMessage() != null) {
                text = cause.getMessage();
            }
        }
        // OpenSSL clients send their TLS 1.3 alert unencrypted, and its two bytes then cannot be decrypted.
        if (text.startsWith("Insufficient buffer remaining for AEAD cipher fragment (2)")
                || text.endsWith(":BAD_PACKET_LENGTH")) {
            return "the client aborted the handshake; it may not trust this node's certificate";
        }
        if (text.endsWith(":PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
            return "no client certificate (expected: one with an RSA, P-256 or P-384 key, because tls.provider is boringssl)";
        }
        return text.replaceFirst("^error:.*:OPENSSL_internal:", "").replaceAll("\\p{C}", "?");
    }
}
