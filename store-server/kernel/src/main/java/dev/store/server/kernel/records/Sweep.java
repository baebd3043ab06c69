package dev.store.server.kernel.records;

import com.google.common.collect.Lists;
import dev.store.api.error.GrpcErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A periodic job that deletes what has expired. A run is skipped while the previous one's writes are in flight. Thread-safe. */
public final class Sweep implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Sweep.class);

    private final String name;
    private final Supplier<CompletableFuture<?>> deletion;
    private final AtomicBoolean running = new AtomicBoolean();

    /** @param deletion starts one run without blocking; each write needs a precondition, because its record may have changed */
    public Sweep(String name, Supplier<CompletableFuture<?>> deletion) {
        this.name = name;
        this.deletion = deletion;
    }

    /** Writes one batch after the other, so that a large sweep leaves room for the writes of clients. */
    public static <T> CompletableFuture<?> inBatches(
            List<T> items, int size, Function<List<T>, CompletableFuture<?>> write) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (List<T> batch : Lists.partition(items, size)) {
            done = done.thenCompose(_ -> write.apply(batch));
        }
        return done;
    }

    @Override
    public void run() {
        if (running.compareAndSet(false, true)) {
            var _ = CompletableFuture.completedFuture(null)
                    .thenCompose(_ -> deletion.get())
                    .whenComplete((_, failure) -> {
                        running.set(false);
                        if (failure != null) {
                            LOG.info(
                                    "the sweep of {} failed, and will be repeated: {}",
                                    name,
                                    GrpcErrors.unwrap(failure).toString());
                        }
                    });
        }
    }
}
