package dev.store.server.kernel.read;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.storage.MemoryOnly;
import dev.store.raft.storage.NotInMemoryException;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs reads on a keyspace view at the requested consistency, and closes the view afterwards. */
public final class Reads {

    /** A serializable read, which this member serves without asking the leader. */
    public static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
            .build();

    private final Replica replica;
    private final ReadPool pool;
    private final Duration timeout;

    /**
     * Creates the reader.
     *
     * @param timeout how long to wait for this member to catch up, if the call has no deadline
     */
    public Reads(Replica replica, ReadPool pool, Duration timeout) {
        this.replica = replica;
        this.pool = pool;
        this.timeout = timeout;
    }

    /** Waits until this member is as up to date as the options require, and returns its revision. */
    public CompletableFuture<Long> fresh(ReadOptions options) {
        Requests.read(options);
        return replica.fresh(options, timeout());
    }

    /** Reads the latest version of a scoped key. */
    public CompletableFuture<Keyspace.Newest> newest(ByteString scopedKey, ReadOptions options) {
        return fresh(options).thenCompose(revision -> here(() -> replica.newest(scopedKey)));
    }

    /** Reads the latest versions of a few scoped keys, all at one revision. */
    public CompletableFuture<List<Keyspace.Newest>> newest(List<ByteString> scopedKeys, ReadOptions options) {
        return fresh(options).thenCompose(_ -> here(() -> atOneRevision(scopedKeys)));
    }

    private List<Keyspace.Newest> atOneRevision(List<ByteString> scopedKeys) {
        List<Keyspace.Newest> found = new ArrayList<>(scopedKeys.size());
        for (ByteString key : scopedKeys) {
            found.add(replica.newest(key));
        }
        if (found.getFirst().revision() == found.getLast().revision()) {
            return Collections.unmodifiableList(found);
        }
        try (KeyspaceView view = replica.view()) {
            return scopedKeys.stream()
                    .map(key -> new Keyspace.Newest(
                            view.revision(), view.get(key, 0).orElse(null)))
                    .toList();
        }
    }

    /** Runs a short read of one or two keys. The function may be invoked twice. */
    public <T> CompletableFuture<T> brief(ReadOptions options, Function<KeyspaceView, T> read) {
        return fresh(options)
                .thenCompose(revision -> here(() -> {
                    try (KeyspaceView view = replica.view()) {
                        return read.apply(view);
                    }
                }));
    }

    /**
     * Reads on the current thread, which may be an event loop, if all the data is in memory. Otherwise retries on the
     * read pool.
     */
    private <T> CompletableFuture<T> here(Supplier<T> read) {
        try {
            return CompletableFuture.completedFuture(MemoryOnly.read(read));
        } catch (NotInMemoryException e) {
            return pool.submit(read);
        }
    }

    /** Runs a read of any size on the read pool. */
    public <T> CompletableFuture<T> large(ReadOptions options, Function<KeyspaceView, T> read) {
        Context call = Context.current();
        return open(options).thenCompose(view -> {
            CompletableFuture<T> response = pool.submit(() -> {
                if (call.isCancelled()) {
                    throw io.grpc.Status.CANCELLED
                            .withDescription("the client cancelled the call")
                            .asRuntimeException();
                }
                return read.apply(view);
            });
            // Close the view even if the read never ran because the pool was full.
            return response.whenComplete((done, failure) -> view.close());
        });
    }

    /** Runs a computation on a view, on the {@link WorkPool}. */
    public <T> CompletableFuture<T> compute(Caller caller, ReadOptions options, Function<KeyspaceView, T> work) {
        return open(options)
                .thenCompose(view -> pool.work()
                        .submit(caller, () -> work.apply(view))
                        .whenComplete((done, failure) -> view.close()));
    }

    /** Opens a view, which the caller must close. */
    public CompletableFuture<KeyspaceView> open(ReadOptions options) {
        return fresh(options).thenCompose(revision -> here(replica::view));
    }

    /** The read pool, for streaming reads. */
    public ReadPool pool() {
        return pool;
    }

    private Duration timeout() {
        return CallDeadline.remaining(timeout);
    }
}
