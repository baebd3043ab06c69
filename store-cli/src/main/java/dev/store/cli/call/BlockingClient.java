package dev.store.cli.call;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.tls.Plaintext;
import dev.store.api.tls.TlsFiles;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A minimal blocking gRPC client that fails over between members.
 *
 * <p>The members are tried in the given order. The client skips a member that is unreachable or reports that it is
 * unavailable. If the call is safe to retry, the client also skips a member that does not respond within its share of
 * the timeout.
 */
public final class BlockingClient implements AutoCloseable {
    private static final long INITIAL_BACKOFF_MILLIS = 50;
    private static final long MAX_BACKOFF_MILLIS = 500;

    private final List<Endpoint> endpoints;
    private final Credentials credentials;
    private final long timeoutMillis;
    private int current;
    private int skipped;

    /** The failed attempts so far. They rotate the addresses of a host, because the first may belong to a member that hangs. */
    private int failedAttempts;

    /** The credentials of the connection. All attempts of a call that may have been applied use the same ones. */
    private Credentials presented = Credentials.PLAIN;

    private @Nullable TlsDialer tls;
    private @Nullable Http2Connection connection;

    /**
     * Creates a client. It connects on the first call.
     *
     * @param endpoints at least one member
     * @param timeoutMillis the timeout of each call, over all members tried; greater than 0
     */
    public BlockingClient(List<Endpoint> endpoints, Credentials credentials, long timeoutMillis) {
        this.endpoints = endpoints;
        this.credentials = credentials;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns the member that responded last. */
    public Endpoint endpoint() {
        return endpoints.get(current);
    }

    /** Moves on to the next member of the list, and returns false once all have been skipped. */
    public boolean skipMember() {
        disconnect();
        current = (current + 1) % endpoints.size();
        return ++skipped < endpoints.size();
    }

    /** Refuses if others could read a password or token on the way to any member. */
    public void requireConfidential() {
        for (Endpoint member : endpoints) {
            credentials.requireConfidential(member);
        }
    }

    /** Makes a unary call. */
    public <Q extends MessageLite, R extends MessageLite> R unary(MethodDescriptor<Q, R> method, Q request) {
        return attempt(method, new Attempts<>(method, SecretEncoding.encodeDrafts(request)));
    }

    /**
     * Makes a server-streaming call and passes each response to the reader.
     *
     * @param idleTimeoutMillis the longest time to wait between two responses
     */
    public <Q extends MessageLite, R extends MessageLite> void stream(
            MethodDescriptor<Q, R> method, Q request, long idleTimeoutMillis, ResponseHandler<R> reader)
            throws IOException {
        // Failover is possible only until the first response. After that, the stream is bound to one member.
        R response = attempt(method, new Attempts<>(method, request) {
            @Override
            void send(Http2Connection to, long millis) {
                // The timeout covers only the first response, so it must not be sent as the deadline of the stream.
                to.send(path(method), request, millis, false);
            }

            @Override
            R finish(Http2Connection to, R first, long millis) {
                return first;
            }
        });
        Http2Connection from = Objects.requireNonNull(connection);
        while (response != null) {
            reader.read(response);
            response = from.next(parser(method), idleTimeoutMillis);
        }
    }

    /** Receives the responses of a stream in order. */
    public interface ResponseHandler<R> {
        /** Handles one response. */
        void read(R response) throws IOException;
    }

    private <Q extends MessageLite, R extends MessageLite> R attempt(
            MethodDescriptor<Q, R> method, Attempts<Q, R> attempts) {
        // Only the methods of Access have credentials in their messages. The others need not load those classes.
        if (credentials.hasToken()
                || ("store.v1.Access".equals(method.getServiceName()) && Plaintext.hasCredential(attempts.request))) {
            requireConfidential();
        }
        // Before the deadline starts: on a busy machine, a new JVM needs seconds to initialize TLS or to renew a login.
        var _ = renewCredentials(method);
        Deadline deadline = new Deadline(timeoutMillis);
        FailedAttempts failures = new FailedAttempts(Effect.of(method), endpoints.size(), timeoutMillis);
        long pause = INITIAL_BACKOFF_MILLIS;
        long slowestRefusal = 0;
        for (int tried = 0; ; tried++) {
            int inRound = tried % endpoints.size();
            long leftOfCall = deadline.leftMillis();
            long left = failures.beginAttempt(leftOfCall);
            if (!failures.hasTimeFor(left, slowestRefusal)) {
                throw failures.summary();
            }
            try {
                long share = left / (endpoints.size() - inRound) + 1;
                // A non-idempotent write is never retried on another member, so it gets all the remaining time.
                return attempts.once(share, Effect.of(method) == Effect.WRITE ? left : share);
            } catch (StoreException e) {
                disconnect();
                failedAttempts++;
                if (e.code() == ErrorCode.UNAUTHENTICATED && !failures.mayHaveApplied() && renewCredentials(method)) {
                    continue;
                }
                if (e.code() != ErrorCode.UNREACHABLE) {
                    slowestRefusal = Math.max(slowestRefusal, leftOfCall - deadline.leftMillis());
                }
                if (!failures.recordAndMayRetry(e)) {
                    throw failures.terminalError(e);
                }
                current = (current + 1) % endpoints.size();
            }
            if (inRound == endpoints.size() - 1) {
                if (failures.allUnreachable(tried + 1)) {
                    throw failures.summary();
                }
                pause(Math.min(pause, deadline.leftMillis()));
                pause = Math.min(2 * pause, MAX_BACKOFF_MILLIS);
            }
        }
    }

    /** Takes over a replaced token or replaced TLS files, and returns whether there were any. */
    private boolean renewCredentials(MethodDescriptor<?, ?> method) {
        Credentials now = credentials.current(path(method));
        boolean replaced = !now.sameAs(presented);
        TlsFiles files = now.tls();
        if (files != null && files != presented.tls()) {
            tls = new TlsDialer(files);
        }
        presented = now;
        if (replaced) {
            disconnect();
        }
        return replaced;
    }

    /** One call, which can be attempted on one member after another. */
    private class Attempts<Q extends MessageLite, R extends MessageLite> {
        private final MethodDescriptor<Q, R> method;
        private final MessageLite request;

        Attempts(MethodDescriptor<Q, R> method, MessageLite request) {
            this.method = method;
            this.request = request;
        }

        R once(long connectMillis, long millis) {
            Deadline deadline = new Deadline(millis);
            Http2Connection to = connected(connectMillis);
            send(to, Math.max(1, deadline.leftMillis()));
            R response = to.next(parser(method), Math.max(1, deadline.leftMillis()));
            if (response == null) {
                throw new StoreException(
                        ErrorCode.INTERNAL, endpoint() + ": " + path(method) + " returned no response");
            }
            return finish(to, response, Math.max(1, deadline.leftMillis()));
        }

        void send(Http2Connection to, long millis) {
            to.send(path(method), request, millis, true);
        }

        R finish(Http2Connection to, R response, long millis) {
            // The response is valid only if the status that follows it is OK.
            to.next(parser(method), millis);
            return response;
        }
    }

    private Http2Connection connected(long millis) {
        Http2Connection open = connection;
        if (open != null && open.reusable()) {
            return open;
        }
        disconnect();
        open = Http2Connection.open(endpoint(), presented, tls, millis, failedAttempts / endpoints.size());
        connection = open;
        return open;
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(Math.max(0, millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(ErrorCode.CANCELED, "interrupted");
        }
    }

    @Override
    public void close() {
        disconnect();
    }

    private static String path(MethodDescriptor<?, ?> method) {
        return "/" + method.getFullMethodName();
    }

    @SuppressWarnings("unchecked") // A message's parser returns messages of its own type.
    private static <R extends MessageLite> Parser<R> parser(MethodDescriptor<?, R> method) {
        R prototype = ((MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype();
        return (Parser<R>) Objects.requireNonNull(prototype).getParserForType();
    }
}
