package dev.store.server.nacos;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigSubscription;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.delivery.EntryListener;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.ConfigRequests;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries that one connection, or one long poll, listens to. Comparisons and queries use the same view, so a client that is told of
 * a change always gets content with the MD5 that it was compared with. Only the event loop uses it.
 */
final class Listeners {
    /** Clients put at most 3,000 entries on a connection. */
    static final int MAX_ENTRIES = Limits.SUBSCRIPTIONS_PER_STREAM;

    private static final int MD5_CHARACTERS = 32;
    private static final int LISTENER_BYTES = 2_000;

    private final Shared shared;
    private final Executor loop;
    private final long streamId;
    private final Consumer<EntryId> onChange;
    private final Map<EntryId, Listener> listeners = new HashMap<>(2);
    private boolean closed;

    private enum Outcome {
        SAME,
        CHANGED,
        /** The client has content that this member has not seen it with. That may be newer, and must not be replaced by an older one. */
        UNSURE
    }

    private record Comparison(EntryId id, Outcome outcome) {}

    /**
     * @param streamId names the client's process in the rollout status
     * @param onChange runs on the event loop when an entry has changed for the client
     */
    Listeners(Shared shared, Executor loop, long streamId, Consumer<EntryId> onChange) {
        this.shared = shared;
        this.loop = loop;
        this.streamId = streamId;
        this.onChange = onChange;
    }

    /**
     * Listens to entries, and completes with those whose content differs from the client's. A client sends all its entries together,
     * so one that it may not read is left out, unless that leaves none.
     *
     * @param md5s the MD5 of the client's content of each entry; empty if it has none
     */
    CompletableFuture<List<EntryId>> listen(Sender sender, ClientInstance client, Map<EntryId, String> md5s) {
        Map<EntryId, CompletableFuture<Permit>> permits = new LinkedHashMap<>();
        md5s.keySet().forEach(id -> permits.put(id, sender.require(id.toRead())));
        return Backend.all(List.copyOf(permits.values()))
                .handle((_, _) -> granted(permits))
                .thenCompose(granted -> {
                    Function<Boolean, CompletableFuture<List<Comparison>>> compareAll =
                            current -> Backend.all(granted.entrySet().stream()
                                    .map(each -> add(each.getKey(), each.getValue(), client)
                                            .compare(sender, md5s.getOrDefault(each.getKey(), ""), current))
                                    .toList());
                    return shared.backend()
                            .caughtUp()
                            .thenComposeAsync(_ -> compareAll.apply(false), loop)
                            .thenCompose(results -> results.stream()
                                            .noneMatch(result -> result.outcome() == Outcome.UNSURE)
                                    ? CompletableFuture.completedFuture(results)
                                    : shared.backend().fresh().thenComposeAsync(_ -> compareAll.apply(true), loop));
                })
                .thenApply(results -> results.stream()
                        .filter(result -> result.outcome() == Outcome.CHANGED)
                        .map(Comparison::id)
                        .toList());
    }

    /** Validates the MD5 that a client has sent.  */
    static String md5(String sent) {
        if (sent.length() > MD5_CHARACTERS) {
            throw Fields.invalid("md5", sent, MD5_CHARACTERS + " hexadecimal digits, or nothing");
        }
        return sent;
    }

    private static Map<EntryId, Permit> granted(Map<EntryId, CompletableFuture<Permit>> permits) {
        Map<EntryId, Permit> granted = new LinkedHashMap<>();
        StoreException denial = null;
        for (Map.Entry<EntryId, CompletableFuture<Permit>> permit : permits.entrySet()) {
            if (permit.getValue().isCompletedExceptionally()) {
                denial = Errors.of(permit.getValue().exceptionNow());
                if (denial.code() != ErrorCode.PERMISSION_DENIED) {
                    throw denial;
                }
            } else {
                granted.put(permit.getKey(), permit.getValue().join());
            }
        }
        if (denial != null && granted.isEmpty()) {
            throw denial;
        }
        return granted;
    }

    private Listener add(EntryId id, Permit permit, ClientInstance client) {
        if (closed) {
            throw new StoreException(ErrorCode.NOT_READY, "the connection is closed");
        }
        Listener listener = listeners.get(id);
        ConfigInstance instance = client.describe(permit.caller());
        if (listener == null
                || !listener.permit.caller().equals(permit.caller())
                || !listener.instance.equals(instance)) {
            if (listener == null && listeners.size() >= MAX_ENTRIES) {
                throw ConfigRequests.tooLarge("listeners of this connection", "more than " + MAX_ENTRIES, MAX_ENTRIES);
            }
            listener = new Listener(id, permit, instance);
            remove(id);
            listeners.put(id, listener);
        }
        return listener;
    }

    void remove(EntryId id) {
        Listener listener = listeners.remove(id);
        if (listener != null) {
            listener.close();
        }
    }

    /** Whether the last comparison has told the client to fetch an entry. */
    boolean awaitsFetch(EntryId id) {
        Listener listener = listeners.get(id);
        return listener != null && !Objects.equals(listener.clientMd5, listener.targetMd5);
    }

    /** Notes that the client has fetched what it was told to. The Python client does not confirm that until its next full comparison. */
    void fetched(EntryId id, ConfigReads.@Nullable Found found) {
        Listener listener = listeners.get(id);
        long number = found == null ? 0 : found.loaded().entry().getVersion();
        if (listener != null && listener.announced == number) {
            listener.entry.received(number);
            listener.clientMd5 = listener.targetMd5;
        }
    }

    Stream<Permit> permits() {
        return listeners.values().stream().map(listener -> listener.permit);
    }

    void close() {
        closed = true;
        listeners.values().forEach(Listener::close);
        listeners.clear();
    }

    /** The listener of one entry. */
    private final class Listener {
        private final EntryId id;
        private final Permit permit;
        private final ConfigInstance instance;
        private final EntryListener entry;
        private final Runnable releaseMemory;
        /** The number of the version that the client was last compared with or told of; 0 for none. */
        private long announced;
        // The two sides of the last comparison.
        private @Nullable String clientMd5;
        private @Nullable String targetMd5;
        private boolean ended;

        Listener(EntryId id, Permit permit, ConfigInstance instance) {
            this.id = id;
            this.permit = permit;
            this.instance = instance;
            ConfigSubscription subscription = ConfigSubscription.newBuilder()
                    .setInstance(instance)
                    .addEntries(id.name().toKey())
                    .setStreamId(streamId)
                    .build();
            releaseMemory = shared.backend().reserve(LISTENER_BYTES + 3 * subscription.getSerializedSize());
            try {
                entry = new EntryListener(
                        shared.reads().configuration(),
                        permit.caller(),
                        subscription,
                        shared.backend().settings().serveSecrets(),
                        () -> loop.execute(this::changed));
            } catch (StoreException e) {
                releaseMemory.run();
                throw e;
            }
        }

        /** A client would ask again and again for a version that it cannot get, so that counts as no change. */
        private boolean isOutOfReach(@Nullable EntryVersion target) {
            return target != null
                    && target.entry().getSecret()
                    && (shared.reads().withholds(target.entry())
                            || !shared.backend()
                                    .authorizer()
                                    .permissions(permit.caller())
                                    .allows(Secrets.permission(id.name())));
        }

        /** @param current whether the member has just confirmed its state with a majority */
        CompletableFuture<Comparison> compare(Sender sender, String md5, boolean current) {
            EntryVersion target = entry.target();
            if (isOutOfReach(target)) {
                return CompletableFuture.completedFuture(new Comparison(id, Outcome.SAME));
            }
            long number = announce(target);
            if (target == null) {
                return CompletableFuture.completedFuture(compared(number, "", md5, current));
            }
            // The Go client has no MD5 for empty content.
            Function<ConfigReads.Loaded, Comparison> then = loaded -> compared(
                    number, md5.isEmpty() && loaded.entry().getContent().isEmpty() ? "" : loaded.md5(), md5, current);
            CompletableFuture<ConfigReads.Loaded> loaded =
                    shared.reads().load(sender, id.name(), target.entry(), target.cached());
            return loaded.state() == Future.State.SUCCESS
                    ? CompletableFuture.completedFuture(then.apply(loaded.resultNow()))
                    : loaded.thenApplyAsync(then, loop);
        }

        private Comparison compared(long number, String target, String client, boolean current) {
            if (target.equals(client)) {
                entry.received(number);
            } else if (!current && !client.equals(clientMd5) && !client.equals(targetMd5)) {
                return new Comparison(id, Outcome.UNSURE);
            }
            targetMd5 = target;
            clientMd5 = client;
            return new Comparison(id, target.equals(client) ? Outcome.SAME : Outcome.CHANGED);
        }

        private long announce(@Nullable EntryVersion target) {
            announced = target == null ? 0 : target.number();
            entry.announced(announced);
            return announced;
        }

        private void changed() {
            EntryVersion target = entry.target();
            long before = announced;
            if (!ended
                    && !isOutOfReach(target)
                    && permit.holds(shared.backend().authorizer())
                    && announce(target) != before) {
                onChange.accept(id);
            }
        }

        void close() {
            ended = true;
            entry.close();
            releaseMemory.run();
        }
    }
}
