package dev.store.bench.fleet;

import com.google.protobuf.MessageLite;
import dev.store.api.client.Backoff;
import dev.store.api.client.Outage;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import io.grpc.MethodDescriptor;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one application. For every system, it selects members and retries calls as Store's Java client does: it
 * stays with a member until a call fails there, avoids that member for a growing time, and takes the next one in its own random order.
 * After an {@link Outage}, it waits for the first member that it reaches.
 */
final class Client implements Call.Factory {
    private static final Backoff PENALTY = Backoff.of(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final Backoff RETRY = Backoff.of(Duration.ofMillis(25), Duration.ofMillis(500));
    private static final Comparator<Member> BY_END_OF_PENALTY =
            Comparator.comparingLong(member -> member.avoidUntilNanos);
    static final Backoff RESUBSCRIBE = Backoff.of(Duration.ofMillis(50), Duration.ofSeconds(2));
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final Generator generator;
    private final String address;
    private final @Nullable String token;
    private final List<Member> members;
    private final List<Member> ranking;
    private final Effort effort;
    private final Outage<Member> outage = new Outage<>();
    private final double jitter = ThreadLocalRandom.current().nextDouble(0.5, 1);
    private final List<Connection> grpcConnections = new ArrayList<>();
    private final List<Connection> httpConnections = new ArrayList<>();
    private final Map<Connection, Integer> nacosConnections = new HashMap<>();
    private Member current;
    private long revision;
    private @Nullable StoreException lastError;
    private boolean closed;

    private static final class Member {
        private final int number;
        private @Nullable GrpcConnection grpc;
        private @Nullable HttpConnection http;
        private int failures;
        private long avoidUntilNanos = System.nanoTime();

        Member(int number) {
            this.number = number;
        }

        boolean isServed() {
            return grpc != null && grpc.isServed();
        }

        boolean isAvoided() {
            return failures > 0 && avoidUntilNanos - System.nanoTime() > 0;
        }
    }

    /**
     * @param address the loopback address that its connections come from
     * @param first the number of the member to start with, modulo the number of members
     */
    Client(Generator generator, String address, int first, @Nullable String token) {
        this(generator, address, first, token, new Effort());
    }

    Client(Generator generator, String address, int first, @Nullable String token, Effort effort) {
        this.effort = effort;
        this.generator = generator;
        this.address = address;
        this.token = token;
        members = IntStream.range(0, generator.members.size())
                .mapToObj(Member::new)
                .toList();
        ranking = new ArrayList<>(members);
        Collections.shuffle(ranking, ThreadLocalRandom.current());
        current = members.get(first % members.size());
    }

    private Member pick() {
        if (current.isAvoided() && outageWaitNanos(Outage.LONGEST_WAIT_NANOS) == 0) {
            List<Member> usable = Stream.iterate(next(current), this::next)
                    .limit(members.size())
                    .filter(member -> !member.isAvoided())
                    .toList();
            current = usable.isEmpty() ? Collections.min(members, BY_END_OF_PENALTY) : usable.getFirst();
        }
        return current;
    }

    /** How much longer a caller with this limit waits for the current member after an outage; 0 if it does not. */
    long outageWaitNanos(long maxWaitNanos) {
        return outage.remainingNanos(current, maxWaitNanos, System.nanoTime());
    }

    private Member next(Member member) {
        return ranking.get((ranking.indexOf(member) + 1) % ranking.size());
    }

    /**
     * Without a spare file, stays on an open connection. Closing it would end subscriptions or a TLS handshake that a real
     * client keeps, and repeating them would delay the next heartbeats in turn. The open connections take turns as their
     * calls fail, because a member may leave a new one waiting for a minute.
     */
    private Member pickWithinFiles(Member wanted) {
        if (generator.extraConnections < generator.maxExtraConnections
                || (wanted.grpc != null && wanted.grpc.acceptsCalls())) {
            return wanted;
        }
        return members.stream()
                .filter(member -> member.grpc != null
                        && member.grpc.acceptsCalls()
                        && (member.grpc.isEstablished() || !member.grpc.isIdle()))
                .min(BY_END_OF_PENALTY)
                .orElse(wanted);
    }

    /** The number of the member that the next call goes to. */
    int member() {
        return pick().number;
    }

    /** The delay before a subscription resumes. Subscriptions that have failed together wait equally long. */
    Duration resubscribeDelay(int earlierFailures) {
        long bound = Math.min(RESUBSCRIBE.longestNanos(), RESUBSCRIBE.firstNanos() << Math.min(earlierFailures, 10));
        return Duration.ofNanos((long) (bound * jitter));
    }

    void failed(int member, StoreException error, Consumer<StoreException> onFailure) {
        failed(members.get(member), error, onFailure);
    }

    private void failed(Member member, StoreException error, Consumer<StoreException> onFailure) {
        if (closed) {
            return;
        }
        if (error.code().retryable()) {
            outage.failed(member, error.code());
        }
        if (error.code().retryable() && !member.isAvoided()) {
            member.avoidUntilNanos = System.nanoTime() + PENALTY.pauseNanos(member.failures++);
            // Move now. By the next attempt, the penalty may be over, and the client would try a dead member again.
            pick();
        }
        report(error);
        onFailure.accept(error);
    }

    private void succeeded(Member member) {
        member.failures = 0;
        outage.succeeded();
    }

    void report(StoreException error) {
        lastError = error;
        generator.count(error);
    }

    /**
     * Opens a connection. Like the Java client, this one keeps its connections to other members. When the generator runs short of
     * files, it closes the HTTP connections without a request, and finally all.
     */
    private void connect(Connection connection, List<Connection> open, Member member, @Nullable SslContext tls) {
        for (Connection other : List.copyOf(open)) {
            boolean spare = other instanceof HttpConnection && other.isIdle();
            if (generator.extraConnections >= generator.maxExtraConnections / (spare ? 2 : 1)) {
                other.close("the generator is short of files; raise ulimit -n");
            }
        }
        generator.extraConnections += open.isEmpty() ? 0 : 1;
        open.add(connection);
        connection.connect(address, generator.members.get(member.number), tls, effort, () -> {
            open.remove(connection);
            generator.extraConnections -= open.isEmpty() ? 0 : 1;
        });
    }

    /** Opens a connection to the Nacos port of a member, modulo their number. The caller selects members, and handles failures. */
    GrpcConnection connectToNacos(int member) {
        GrpcConnection connection = new GrpcConnection(generator, null);
        int number = member % members.size();
        nacosConnections.put(connection, number);
        connection.connect(
                address,
                generator.nacosMembers.get(number),
                generator.grpcTls,
                effort,
                () -> nacosConnections.remove(connection));
        return connection;
    }

    int memberCount() {
        return members.size();
    }

    @Nullable
    String token() {
        return token;
    }

    @Override
    public MemberCall open(MethodDescriptor<?, ?> method, Call.Receiver receiver, Consumer<StoreException> onFailure) {
        return openAt(pickWithinFiles(pick()), method, receiver, onFailure);
    }

    /**
     * Opens a call at a member that has not had its turn, as the Java client does for heartbeats.
     *
     * @param tried the members of earlier attempts, which this method updates; clear it after a response
     */
    MemberCall openInTurn(
            Set<Integer> tried,
            MethodDescriptor<?, ?> method,
            Call.Receiver receiver,
            Consumer<StoreException> onFailure) {
        if (tried.size() >= members.size()) {
            tried.clear();
        }
        pick();
        while (!tried.add(current.number)) {
            current = next(current);
        }
        return openAt(pickWithinFiles(current), method, receiver, onFailure);
    }

    /** Opens a call on a connection that its member serves, as the Java client's fallback for heartbeats does; null if there is none. */
    @Nullable
    MemberCall openIfServed(MethodDescriptor<?, ?> method, Call.Receiver receiver, Consumer<StoreException> onFailure) {
        return members.stream()
                .filter(Member::isServed)
                .min(BY_END_OF_PENALTY)
                .map(member -> openAt(member, method, receiver, onFailure))
                .orElse(null);
    }

    private MemberCall openAt(
            Member member, MethodDescriptor<?, ?> method, Call.Receiver receiver, Consumer<StoreException> onFailure) {
        GrpcConnection connection = member.grpc;
        if (connection == null || !connection.acceptsCalls()) {
            connection = new GrpcConnection(generator, token);
            connect(connection, grpcConnections, member, generator.grpcTls);
            member.grpc = connection;
            if (outage.startsWait(member, members, System.nanoTime())) {
                current = member;
            }
        }
        Consumer<StoreException> failure = error -> failed(member, error, onFailure);
        return new MemberCall(
                connection.open(
                        method,
                        response -> {
                            succeeded(member);
                            if (!closed) {
                                receiver.accept(response);
                            }
                        },
                        failure),
                failure,
                !connection.isServed());
    }

    /**
     * A call whose failure counts against its member.
     *
     * @param hadToConnect whether the member did not serve the connection yet when the call began
     */
    record MemberCall(Call call, Consumer<StoreException> onFailure, boolean hadToConnect) implements Call {
        @Override
        public void send(MessageLite request) {
            call.send(request);
        }

        @Override
        public void cancel() {
            call.cancel();
        }

        void timeOut() {
            fail(new StoreException(ErrorCode.DEADLINE_EXCEEDED, "the member did not respond in time"));
        }

        void fail(StoreException error) {
            call.cancel();
            onFailure.accept(error);
        }
    }

    /** Makes one attempt at a unary call. */
    void attempt(
            MethodDescriptor<?, ?> method,
            MessageLite request,
            Call.Receiver receiver,
            Consumer<StoreException> onFailure) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        MemberCall call = open(
                method,
                response -> {
                    ended.complete(true);
                    receiver.accept(response);
                },
                error -> {
                    ended.complete(false);
                    endOutageWait();
                    onFailure.accept(error);
                });
        var _ = ended.thenRun(timeout(CALL_TIMEOUT, call::timeOut));
        call.send(request);
    }

    /** A unary call does not wait for a member that is still starting, and takes the client along to the next one. */
    private void endOutageWait() {
        if (current.isAvoided() && current.isServed()) {
            outage.failed(current, ErrorCode.DEADLINE_EXCEEDED);
        }
    }

    /** Makes one attempt at an HTTP request. The receiver learns whether the resource was found. */
    void attempt(HttpConnection.Request request, Consumer<Boolean> receiver, Consumer<StoreException> onFailure) {
        Member member = pick();
        if (member.http == null || !member.http.acceptsCalls()) {
            member.http = new HttpConnection(generator, token);
            connect(member.http, httpConnections, member, generator.httpTls);
        }
        HttpConnection connection = member.http;
        Runnable cancelTimeout = timeout(CALL_TIMEOUT, () -> connection.close("the member did not respond in time"));
        var _ = connection.send(request).whenComplete((found, failure) -> {
            cancelTimeout.run();
            if (failure != null || member.http != connection) {
                connection.close("no longer used");
            }
            if (failure != null) {
                failed(member, GrpcErrors.fromGrpc(failure), onFailure);
            } else if (!closed) {
                succeeded(member);
                receiver.accept(found);
            }
        });
    }

    /** Repeats a unary call until it succeeds or the client is closed. */
    <Q extends MessageLite, R> void call(MethodDescriptor<Q, R> method, Q request, Consumer<R> receiver) {
        retry(onFailure -> attempt(
                method, request, response -> receiver.accept(method.parseResponse(response.newInput())), onFailure));
    }

    /** Runs an attempt, and runs it again each time that it reports a failure. */
    void retry(Consumer<Consumer<StoreException>> attempt) {
        retry(attempt, 1);
    }

    private void retry(Consumer<Consumer<StoreException>> attempt, int attempts) {
        attempt.accept(error -> after(
                atLeastRetryAfter(RETRY.pause(attempts - members.size()), error), () -> retry(attempt, attempts + 1)));
    }

    private static Duration atLeastRetryAfter(Duration pause, StoreException error) {
        return Duration.ofMillis(
                Math.max(pause.toMillis(), Long.parseLong(error.details().getOrDefault("retry_after_ms", "0"))));
    }

    /** Schedules a task that runs unless the client has been closed, and returns the action that cancels it. */
    Runnable after(Duration delay, Runnable task) {
        return generator.after(delay, unlessClosed(task));
    }

    /** Like {@link #after}, for the backoff after a failure. */
    Runnable retryAfter(Duration backoff, Runnable task) {
        return generator.retryAfter(backoff, unlessClosed(task));
    }

    private Runnable unlessClosed(Runnable task) {
        return () -> {
            if (!closed) {
                task.run();
            }
        };
    }

    Runnable timeout(Duration delay, Runnable task) {
        return generator.timeout(delay, () -> {
            effort.timeouts++;
            task.run();
        });
    }

    void saw(long seen) {
        revision = Math.max(revision, seen);
        generator.revision = Math.max(generator.revision, seen);
    }

    /** The highest revision that this client has seen. */
    long revision() {
        return revision;
    }

    @Nullable
    StoreException lastError() {
        return lastError;
    }

    boolean isConnectedTo(int member) {
        GrpcConnection connection = members.get(member).grpc;
        return (connection != null && connection.isEstablished())
                || nacosConnections.entrySet().stream()
                        .anyMatch(each ->
                                each.getValue() == member && each.getKey().isEstablished());
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        Stream.of(grpcConnections, httpConnections, nacosConnections.keySet())
                .flatMap(Collection::stream)
                .toList()
                .forEach(connection -> connection.close("the application has stopped"));
    }
}
