package dev.store.cli.programs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.Entry;
import dev.store.api.client.Keys;
import dev.store.api.client.Op;
import dev.store.api.client.RangeOp;
import dev.store.api.client.Watch;
import dev.store.api.client.WatchEvent;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The subscription to one key or to a prefix. */
final class KeyFeed extends Feed implements WatchListener {
    static final int MAX_BYTES = 16 << 20;

    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Keys keys;
    private @Nullable Watch watch;
    private boolean confirmed;

    /** A revision whose changes {@link #complete} has. */
    @GuardedBy("this")
    private long reached;

    /** The last complete state. A snapshot that is still arriving is not part of it. */
    @GuardedBy("this")
    private SortedMap<String, String> complete = new TreeMap<>();

    /** The state that is being changed: {@link #complete}, except during a snapshot. */
    @GuardedBy("this")
    private SortedMap<String, String> current = complete;

    @GuardedBy("this")
    private long size;

    KeyFeed(Inputs inputs, String description, Keys keys) {
        super(inputs, description);
        this.keys = keys;
    }

    @Override
    void start() {
        watch = inputs.client()
                .watch()
                .keys(keys)
                .snapshot()
                .resnapshotWhenCompacted()
                .start(this);
    }

    /** The values. A snapshot is one member's state, so the first call waits until the watch has caught up with a majority. */
    SortedMap<String, String> confirmedValues() {
        if (!confirmed) {
            RangeOp read = Op.range(keys).limit(1).keysOnly();
            awaitRevision(join(inputs.client().kv().linearizable().range(read))
                    .header()
                    .revision());
            confirmed = true;
        }
        synchronized (this) {
            return new TreeMap<>(complete);
        }
    }

    private synchronized void awaitRevision(long wanted) {
        long deadline = System.nanoTime() + inputs.timeout().toNanos();
        long nextRequest = System.nanoTime();
        try {
            for (long now = nextRequest; reached < wanted && now - deadline < 0; now = System.nanoTime()) {
                if (now - nextRequest >= 0) {
                    Objects.requireNonNull(watch).requestProgress();
                    nextRequest = now + PROGRESS_INTERVAL_NANOS;
                }
                TimeUnit.NANOSECONDS.timedWait(this, nextRequest - now);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (reached < wanted) {
            throw lagging();
        }
    }

    @Override
    public synchronized void onProgress(long revision) {
        reached = revision;
        notifyAll();
    }

    @Override
    public synchronized void onSnapshotStarted() {
        current = new TreeMap<>();
        size = 0;
    }

    @Override
    public synchronized void onSnapshotEntries(List<Entry> entries) {
        entries.forEach(entry -> set(entry.key().utf8(), entry.utf8()));
    }

    @Override
    public synchronized void onSnapshotComplete(long revision) {
        complete = current;
        onProgress(revision);
        if (!hasEnded()) {
            delivered();
        }
    }

    @Override
    public synchronized void onEvents(WatchEvents batch) {
        for (WatchEvent event : batch.events()) {
            set(
                    event.key().utf8(),
                    event.type() == WatchEvent.Type.PUT ? event.entry().utf8() : null);
        }
        inputs.changed();
    }

    @GuardedBy("this")
    private void set(String key, @Nullable String value) {
        if (hasEnded()) {
            return;
        }
        String before = value == null ? current.remove(key) : current.put(key, value);
        size += (value == null ? 0 : key.length() + value.length())
                - (before == null ? 0 : key.length() + before.length());
        if (size > MAX_BYTES) {
            failed(new StoreException(
                    ErrorCode.RESULT_TOO_LARGE, "more than 16 MiB of keys and values (expected: a longer prefix)"));
        }
    }

    @Override
    public void onInterrupted(StoreException cause) {
        interrupted(cause);
    }

    @Override
    public void onClosed(@Nullable StoreException cause) {
        if (cause != null) {
            failed(cause);
        }
    }

    @Override
    public void close() {
        Objects.requireNonNull(watch).close();
    }
}
