package dev.store.server.consul.request;

import dev.store.server.discovery.directory.Aspect;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.records.ChangeFanOut;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Wakes the blocking queries on a whole namespace. Unlike a watch of all services, a wait costs nothing for each service. */
final class CatalogChanges implements ServiceDirectory.ChangeListener {
    private final ServiceDirectory services;
    private final ChangeFanOut<String, Runnable> waiters;

    CatalogChanges(ServiceDirectory services, Executor executor) {
        this.services = services;
        this.waiters = new ChangeFanOut<>(executor, this::wake, this::wakeAll);
    }

    /** Completes the future, on the executor, once an aspect of the namespace has a change after the index. */
    void await(String namespace, Aspect aspect, long index, CompletableFuture<Long> changed, Executor executor) {
        Runnable check = () -> {
            long revision = services.revision(namespace, aspect);
            if (revision > index) {
                executor.execute(() -> changed.complete(revision));
            }
        };
        waiters.subscribe(namespace, check);
        var _ = changed.whenComplete((revision, failure) -> waiters.unsubscribe(namespace, check));
        check.run();
    }

    private void wake(String namespace) {
        waiters.subscribers(namespace).forEach(Runnable::run);
    }

    private void wakeAll() {
        waiters.forEach(Runnable::run);
    }

    @Override
    public void changed(String namespace, Set<String> names) {
        if (!waiters.subscribers(namespace).isEmpty()) {
            waiters.changed(namespace);
        }
    }

    @Override
    public void replaced() {
        waiters.allChanged();
    }
}
