package dev.store.cli.call;

import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.tls.TlsFiles;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls to whichever of the given members answers.
 *
 * <p>The members are tried in the order given. A member that cannot be reached, or says that it cannot serve now, is
 * passed over for the next; so is one that does not answer in its share of the time, if the call may be sent again.
 */
public final class Calls implements AutoCloseable {
    private static final long PAUSE_FIRST_MILLIS = 50;
    private static final long PAUSE_MAX_MILLIS = 500;

    private final List<Endpoint> endpoints;
    private final Approach approach;
    private final long timeoutMillis;
    private int current;
    private @Nullable TlsDial tls;
    private @Nullable Connection connection;

    /**
     * @param endpoints at least one
     * @param timeoutMillis for each call, over all members tried; greater than 0
     */
    public Calls(List<Endpoint> endpoints, Approach approach, long timeoutMillis) {
        this.endpoints = endpoints;
        this.approach = approach;
        this.timeoutMillis = timeoutMillis;
    }

    /** The member that answered last. */
    public Endpoint endpoint() {
        return endpoints.get(current);
    }

    /** Makes a call with one answer. */
    public <Q extends MessageLite, R extends MessageLite> R unary(Method<Q, R> method, Q request) {
        return attempt(method, new Attempts<>(method, request));
    }

    /**
     * Makes a call with many answers and gives each to the reader.
     *
     * @param silenceMillis longest time between two answers
     */
    public <Q extends MessageLite, R extends MessageLite> void stream(
            Method<Q, R> method, Q request, long silenceMillis, AnswerReader<R> reader) throws IOException {
        // Only the first answer can come from the next member instead; after that the stream belongs to one.
        R answer = attempt(method, new Attempts<>(method, request) {
            @Override
            void send(Connection to, long millis) {
                // The time is that until the first answer, so the member must not be told to end the stream then.
                to.send(method.path(), request, millis, false);
            }

            @Override
            R finish(Connection to, R first, long millis) {
                return first;
            }
        });
        Connection from = Objects.requireNonNull(connection);
        while (answer != null) {
            reader.read(answer);
            answer = from.next(method.answers(), silenceMillis);
        }
    }

    /** Takes the answers of a stream, one by one. */
    public interface AnswerReader<R> {
        /** Takes one answer. */
        void read(R answer) throws IOException;
    }

    private <Q extends MessageLite, R extends MessageLite> R attempt(Method<Q, R> method, Attempts<Q, R> attempts) {
        TlsFiles files = approach.tls();
        if (files != null && tls == null) {
            // Before the time runs: on a busy machine a new JVM needs seconds for this, and no member is to blame for
            // them.
            tls = new TlsDial(files);
        }
        Deadline deadline = new Deadline(timeoutMillis);
        Troubles troubles = new Troubles(method.effect(), endpoints.size(), timeoutMillis);
        long pause = PAUSE_FIRST_MILLIS;
        long slowestRefusal = 0;
        for (int tried = 0; ; tried++) {
            int inRound = tried % endpoints.size();
            long left = deadline.leftMillis();
            if (!troubles.hasTimeFor(left, slowestRefusal)) {
                throw troubles.summary();
            }
            try {
                long share = left / (endpoints.size() - inRound) + 1;
                // What must not be sent again is not asked of another member either: nothing is gained by leaving this
                // one.
                return attempts.once(share, method.effect() == Method.Effect.WRITE ? left : share);
            } catch (StoreException e) {
                disconnect();
                if (e.code() != ErrorCode.UNREACHABLE) {
                    slowestRefusal = Math.max(slowestRefusal, left - deadline.leftMillis());
                }
                if (!troubles.mayGoOn(e)) {
                    throw troubles.finalWord(e);
                }
                current = (current + 1) % endpoints.size();
            }
            if (inRound == endpoints.size() - 1) {
                if (troubles.nobodyThere(tried + 1)) {
                    throw troubles.summary();
                }
                pause(Math.min(pause, deadline.leftMillis()));
                pause = Math.min(2 * pause, PAUSE_MAX_MILLIS);
            }
        }
    }

    /** One call, to be tried with one member after the other. */
    private class Attempts<Q extends MessageLite, R extends MessageLite> {
        private final Method<Q, R> method;
        private final Q request;

        Attempts(Method<Q, R> method, Q request) {
            this.method = method;
            this.request = request;
        }

        R once(long connectMillis, long millis) {
            Deadline deadline = new Deadline(millis);
            Connection to = connected(connectMillis);
            send(to, Math.max(1, deadline.leftMillis()));
            R answer = to.next(method.answers(), Math.max(1, deadline.leftMillis()));
            if (answer == null) {
                throw new StoreException(ErrorCode.INTERNAL, endpoint() + ": " + method.path() + " gave no answer");
            }
            return finish(to, answer, Math.max(1, deadline.leftMillis()));
        }

        void send(Connection to, long millis) {
            to.send(method.path(), request, millis, true);
        }

        R finish(Connection to, R answer, long millis) {
            // The answer counts only with the status that follows it.
            to.next(method.answers(), millis);
            return answer;
        }
    }

    private Connection connected(long millis) {
        Connection open = connection;
        if (open != null && open.reusable()) {
            return open;
        }
        disconnect();
        open = Connection.open(endpoint(), approach, tls, millis);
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
}
