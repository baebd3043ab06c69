package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts every write to either side, and skips it in a dry run. */
final class Writes {
    private static final Logger LOG = LoggerFactory.getLogger(Writes.class);

    private final boolean dryRun;
    private final SyncMetrics metrics;

    Writes(boolean dryRun, SyncMetrics metrics) {
        this.dryRun = dryRun;
        this.metrics = metrics;
    }

    CompletableFuture<?> toStore(String action, Supplier<CompletableFuture<?>> write) {
        return skips(action)
                ? CompletableFuture.completedFuture(action)
                : write.get().thenRun(() -> written(action, metrics.storeWrites));
    }

    /** Returns the object as the write returned it, or unchanged in a dry run. */
    <T extends HasMetadata> T toKubernetes(String verb, T object, UnaryOperator<T> write) {
        String action = verb + " " + object.getKind() + " " + Cache.metaNamespaceKeyFunc(object);
        if (skips(action)) {
            return object;
        }
        T result = write.apply(object);
        written(action, metrics.kubernetesWrites);
        return result;
    }

    private boolean skips(String action) {
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("no longer the leader");
        }
        if (dryRun) {
            LOG.info("dry run: would {}", action);
        }
        return dryRun;
    }

    private static void written(String action, AtomicLong counter) {
        counter.incrementAndGet();
        LOG.info("{}", action);
    }
}
