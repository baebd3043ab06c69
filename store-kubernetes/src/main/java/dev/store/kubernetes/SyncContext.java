package dev.store.kubernetes;

import dev.store.api.client.Calls;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Objects;
import java.util.stream.Stream;

/** The clients, options and counters. All but the Kubernetes client last as long as the process. */
record SyncContext(
        SyncOptions options,
        Ownership ownership,
        StoreCalls store,
        KubernetesClient kubernetes,
        Writes writes,
        RemovalBudget removals,
        SyncMetrics metrics) {
    static SyncContext of(SyncOptions options, Calls calls, KubernetesClient kubernetes) {
        String target = Stream.of(options.targetNamespace, options.kubeNamespace, kubernetes.getNamespace())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("default");
        SyncMetrics metrics = new SyncMetrics();
        return new SyncContext(
                options,
                new Ownership(options.cluster, calls.namespace().isEmpty() ? "default" : calls.namespace(), target),
                new StoreCalls(calls),
                kubernetes,
                new Writes(options.dryRun, metrics),
                new RemovalBudget(options.maxRemovals, System::nanoTime),
                metrics);
    }

    /** Whether a whole service may be removed now. Otherwise it reports a problem, which causes a later retry. */
    boolean mayRemove(Problems problems) {
        if (options.dryRun || removals.tryAcquire()) {
            return true;
        }
        metrics.deferredRemovals.incrementAndGet();
        problems.add("RemovalDeferred", "the removal is delayed by --max-removals " + options.maxRemovals);
        return false;
    }

    SyncContext withKubernetes(KubernetesClient client) {
        return new SyncContext(options, ownership, store, client, writes, removals, metrics);
    }

    /** Throws unless the API server accepts the credentials and can read its storage. */
    void probeKubernetes() {
        kubernetes
                .services()
                .inNamespace(ownership.targetNamespace())
                .list(new ListOptionsBuilder().withLimit(1L).build());
    }
}
