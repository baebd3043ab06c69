package dev.store.api.configuration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.api.client.Calls;
import dev.store.api.configuration.Placeholders.Reference;
import dev.store.api.configuration.StagedConfig.Snapshot;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigChangeKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigUnresolved;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The stream of a resolved subscription. It only passes messages on, unless the member is too old to resolve placeholders.
 * Then it takes the member's place: it subscribes to the entries that placeholders refer to, reads an entry with {@code
 * resolve} after each change, and passes acknowledgements on to those subscriptions. Thread-safe.
 */
final class ResolvingStream implements Calls.Stream<ConfigSubscribeRequest> {
    /** An entry with placeholders. The enclosing instance guards its fields. */
    private static final class Outer {
        /** Null until it has been read, for an entry that the subscriber has from an earlier stream. */
        @Nullable
        ConfigVersion stored;

        boolean outdated = true;
        ConfigChangeKind kind = ConfigChangeKind.CONFIG_CHANGE_KIND_NEXT;

        /** The states of the referenced entries at the last read. */
        Map<String, Snapshot> references = Map.of();

        /** The last delivery that the subscriber has accepted. */
        @Nullable
        ConfigAck running;
    }

    private final Calls calls;
    private final ConfigSubscription start;
    private final Calls.StreamListener<ConfigSubscribeResponse> listener;
    /** Never runs a task inside the caller's lock, even if the application's executor is a direct one. */
    private final Executor later;

    private volatile Calls.@Nullable Stream<ConfigSubscribeRequest> member;

    @GuardedBy("this")
    private final Map<ConfigKey, Outer> outers = new HashMap<>(0);

    @GuardedBy("this")
    private final Map<String, StagedConfig> references = new HashMap<>(0);

    /** The changes that need no resolution. They wait for those that do, so that a revision stays together. */
    @GuardedBy("this")
    private final Map<ConfigKey, ConfigChange> literal = new LinkedHashMap<>(0);

    /** The header and the end-of-snapshot marker of the next message. */
    @GuardedBy("this")
    private ConfigSubscribeResponse next = ConfigSubscribeResponse.getDefaultInstance();

    /** Whether a message is being prepared. There is at most one. */
    @GuardedBy("this")
    private boolean busy;

    @GuardedBy("this")
    private boolean closed;

    private ResolvingStream(
            Calls calls, ConfigSubscription start, Calls.StreamListener<ConfigSubscribeResponse> listener) {
        this.calls = calls;
        this.start = start;
        this.listener = listener;
        this.later = task -> calls.after(Duration.ZERO, () -> runOnWorker(task));
    }

    private void runOnWorker(Runnable task) {
        try {
            calls.workers().execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Opens a stream, which resolves placeholders if the subscription asks for it. */
    static Calls.Stream<ConfigSubscribeRequest> open(
            Calls calls, ConfigSubscription start, Calls.StreamListener<ConfigSubscribeResponse> listener) {
        ConfigSubscribeRequest request =
                ConfigSubscribeRequest.newBuilder().setStart(start).build();
        if (!start.getResolve()) {
            return calls.subscribe(ConfigGrpc.getSubscribeMethod(), request, listener);
        }
        ResolvingStream stream = new ResolvingStream(calls, start, listener);
        stream.member = calls.subscribe(ConfigGrpc.getSubscribeMethod(), request, stream.new Incoming());
        return stream;
    }

    private final class Incoming implements Calls.StreamListener<ConfigSubscribeResponse> {
        private boolean first = true;

        @Override
        public void onMessage(ConfigSubscribeResponse message) {
            if (message.getResolved()) {
                listener.onMessage(message);
            } else {
                take(message, first);
                first = false;
                later.execute(ResolvingStream.this::refresh);
            }
        }

        @Override
        public void onEnd(@Nullable StoreException error) {
            end(error);
        }
    }

    private synchronized void take(ConfigSubscribeResponse message, boolean first) {
        if (first) {
            // The member does not send these again, although the entries that they use may have changed.
            for (ConfigKnown known : start.getKnownList()) {
                if (!known.getResolution().isEmpty()) {
                    outers.put(known.getKey(), new Outer());
                }
            }
        }
        for (ConfigChange change : message.getChangesList()) {
            ConfigVersion version = new ConfigVersion(CompressedEntries.entry(change), false);
            ConfigKey key = change.getEntry().getKey();
            if (version.text().contains("${")) {
                Outer outer = outers.computeIfAbsent(key, unknown -> new Outer());
                outer.stored = version;
                outer.kind = change.getKind();
                outer.outdated = true;
                literal.remove(key);
            } else {
                outers.remove(key);
                literal.put(key, change);
            }
        }
        next = next.toBuilder()
                .setHeader(message.getHeader())
                .setInStep(next.getInStep() || message.getInStep())
                .build();
    }

    /** Prepares the next message. It is called again whenever something that it waits for has arrived. */
    private synchronized void refresh() {
        if (closed || busy) {
            return;
        }
        Map<ConfigKey, Map<String, Snapshot>> outdated = new LinkedHashMap<>();
        boolean complete = true;
        for (Map.Entry<ConfigKey, Outer> entry : outers.entrySet()) {
            ConfigVersion stored = entry.getValue().stored;
            if (stored == null) {
                run(readStored(entry.getKey(), entry.getValue()));
                return;
            }
            if (entry.getValue().outdated) {
                Map<String, Snapshot> found = new TreeMap<>();
                complete &= follow(stored, found);
                outdated.put(entry.getKey(), found);
            }
        }
        if (complete && (!outdated.isEmpty() || !literal.isEmpty() || next.getInStep())) {
            run(deliver(outdated));
        }
    }

    @GuardedBy("this")
    private void run(CompletableFuture<?> step) {
        busy = true;
        var _ = step.whenCompleteAsync(
                (done, failure) -> {
                    if (failure != null) {
                        end(GrpcErrors.fromGrpc(failure));
                        cancel();
                    }
                    synchronized (this) {
                        busy = false;
                    }
                    refresh();
                },
                later);
    }

    private CompletableFuture<?> readStored(ConfigKey key, Outer outer) {
        return read(key, false).thenAccept(change -> {
            synchronized (this) {
                if (outer.stored == null) {
                    outer.stored = new ConfigVersion(change.getEntry(), false);
                }
            }
        });
    }

    /** Collects the entries that a version refers to, and returns false if one of them has not answered yet. */
    @GuardedBy("this")
    private boolean follow(ConfigVersion stored, Map<String, Snapshot> found) {
        boolean complete = true;
        Set<Reference> seen = new HashSet<>();
        Deque<Reference> waiting = new ArrayDeque<>(Placeholders.in(stored.text()));
        while (!waiting.isEmpty() && seen.size() <= Limits.CONFIG_PLACEHOLDERS) {
            Reference reference = waiting.remove();
            StagedConfig target = references.computeIfAbsent(reference.entry(), this::subscribe);
            if (!target.ready().isDone() && target.lastError().isEmpty()) {
                complete = false;
            } else if (seen.add(reference)) {
                found.computeIfAbsent(reference.entry(), entry -> target.snapshot())
                        .version(reference.entry())
                        .ifPresent(version ->
                                waiting.addAll(Placeholders.in(Placeholders.inserted(version, reference.key()))));
            }
        }
        return complete;
    }

    private StagedConfig subscribe(String entry) {
        StagedConfig target = new ConfigPlan(calls)
                .entry(entry)
                .as(new Identity(start.getInstance()))
                .stage(() -> changed(entry));
        target.onInterrupted(cause -> later.execute(this::refresh));
        var _ = target.ready().whenCompleteAsync((ready, failure) -> refresh(), later);
        return target;
    }

    private synchronized void changed(String entry) {
        outers.values().forEach(outer -> outer.outdated |= outer.references.containsKey(entry));
        later.execute(this::refresh);
    }

    @GuardedBy("this")
    private CompletableFuture<?> deliver(Map<ConfigKey, Map<String, Snapshot>> outdated) {
        CompletableFuture<ConfigSubscribeResponse.Builder> message = CompletableFuture.completedFuture(
                next.toBuilder().setResolved(true).addAllChanges(literal.values()));
        literal.clear();
        next = next.toBuilder().clearInStep().build();
        for (Map.Entry<ConfigKey, Map<String, Snapshot>> entry : outdated.entrySet()) {
            Outer outer = Objects.requireNonNull(outers.get(entry.getKey()));
            outer.outdated = false;
            outer.references = entry.getValue();
            long version = Objects.requireNonNull(outer.stored).number();
            ConfigChangeKind kind = outer.kind;
            outer.kind = ConfigChangeKind.CONFIG_CHANGE_KIND_NEXT;
            message = message.thenCompose(built -> read(entry.getKey(), true)
                    .thenApply(change -> built.addChanges(
                            identified(change, version, entry.getValue()).setKind(kind))));
        }
        Set<String> needed = new HashSet<>();
        outers.values().forEach(outer -> needed.addAll(outer.references.keySet()));
        references.forEach((entry, target) -> {
            if (!needed.contains(entry)) {
                target.close();
            }
        });
        references.keySet().retainAll(needed);
        return message.thenAccept(built -> emit(built.build()));
    }

    private CompletableFuture<ConfigChange> read(ConfigKey key, boolean resolve) {
        ConfigGetRequest request = ConfigGetRequest.newBuilder()
                .setNamespace(start.getNamespace())
                .setRead(calls.freshness())
                .setKey(key)
                .setSeenBy(start.getInstance())
                .setResolve(resolve)
                .setWithJson(start.getWithJson())
                .build();
        return calls.repeatable(ConfigGrpc.getGetMethod(), request, ConfigGetResponse::getHeader)
                .handle((response, failure) -> {
                    ConfigChange.Builder change = ConfigChange.newBuilder();
                    if (failure == null) {
                        return change.setEntry(response.getEntry()).build();
                    }
                    StoreException error = GrpcErrors.fromGrpc(failure);
                    ErrorCode code = error.code();
                    if (code == ErrorCode.CONFIG_NOT_FOUND) {
                        change.getEntryBuilder().setDeleted(true);
                    } else if (resolve
                            && (code == ErrorCode.PLACEHOLDER_UNRESOLVED || code == ErrorCode.PERMISSION_DENIED)) {
                        change.setUnresolved(ConfigUnresolved.newBuilder()
                                .setCode(code.name())
                                .setMessage(String.valueOf(error.getMessage())));
                    } else {
                        throw error;
                    }
                    change.getEntryBuilder().setKey(key);
                    return change.build();
                });
    }

    private static ConfigChange.Builder identified(
            ConfigChange change, long version, Map<String, Snapshot> references) {
        ConfigEntry.Builder entry = change.getEntry().toBuilder().setResolution(resolution(references));
        if (change.hasUnresolved()) {
            entry.setVersion(version);
        }
        references.forEach((name, snapshot) ->
                snapshot.version(name).filter(ConfigVersion::gray).ifPresent(canary -> entry.setUsesGray(true)));
        return change.toBuilder().setEntry(entry);
    }

    /** Never equals the id of a member, which therefore sends the entry again. */
    private static String resolution(Map<String, Snapshot> references) {
        List<String> versions = new ArrayList<>();
        references.forEach((name, snapshot) -> versions.add(
                "v" + snapshot.version(name).map(ConfigVersion::number).orElse(0L)));
        return String.join("", versions);
    }

    private synchronized void emit(ConfigSubscribeResponse message) {
        if (closed) {
            return;
        }
        for (ConfigChange change : message.getChangesList()) {
            if (change.hasUnresolved() && change.getEntry().getVersion() > 0) {
                // A newer member records this rejection itself.
                send(ConfigSubscribeRequest.newBuilder()
                        .setAck(Acknowledgements.of(change.getEntry(), "cannot resolve a placeholder"))
                        .build());
            }
        }
        listener.onMessage(message);
    }

    @Override
    public synchronized void send(ConfigSubscribeRequest message) {
        Calls.Stream<ConfigSubscribeRequest> open = member;
        if (open != null) {
            open.send(message);
        }
        ConfigAck ack = message.getAck();
        Outer outer = outers.get(ack.getKey());
        if (outer == null || !ack.getResolution().equals(resolution(outer.references))) {
            return;
        }
        ConfigAck delivery = ack.toBuilder().clearFailure().build();
        if (ack.getFailure().isEmpty()) {
            outer.running = delivery;
        }
        for (Map.Entry<String, Snapshot> used : outer.references.entrySet()) {
            StagedConfig target = Objects.requireNonNull(references.get(used.getKey()));
            if (ack.getFailure().isEmpty()) {
                var _ = target.accept(used.getValue());
            } else if (delivery.equals(outer.running)) {
                target.rejectAll(used.getValue(), ack.getFailure());
            } else {
                target.reject(used.getValue(), ack.getFailure());
            }
        }
    }

    @Override
    public void halfClose() {
        Objects.requireNonNull(member).halfClose();
    }

    @Override
    public void cancel() {
        boolean _ = close();
        Calls.Stream<ConfigSubscribeRequest> open = member;
        if (open != null) {
            open.cancel();
        }
    }

    private void end(@Nullable StoreException error) {
        if (close()) {
            listener.onEnd(error);
        }
    }

    /** Returns false if the stream was closed already. */
    private synchronized boolean close() {
        boolean wasOpen = !closed;
        closed = true;
        references.values().forEach(StagedConfig::close);
        references.clear();
        outers.clear();
        return wasOpen;
    }
}
