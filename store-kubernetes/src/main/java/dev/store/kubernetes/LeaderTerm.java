package dev.store.kubernetes;

import com.google.common.base.Throwables;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches and controllers of one period of leadership. Each term lists both sides again, so a new leader never acts
 * on a cache that is older than its predecessor's writes.
 */
final class LeaderTerm implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTerm.class);
    private static final long POLL_MILLIS = 100;

    private final SyncContext context;
    private final BooleanSupplier leading;
    private final ObjectCache<Service> services;
    private final ObjectCache<EndpointSlice> slices;
    private final ServiceChanges changes;
    private final List<Controller> controllers = new ArrayList<>();

    LeaderTerm(SyncContext context, BooleanSupplier leading) {
        this.context = context;
        this.leading = leading;
        String namespace = context.options().kubeNamespace;
        var serviceApi = context.kubernetes().services();
        var sliceApi = context.kubernetes().discovery().v1().endpointSlices();
        services = new ObjectCache<>(
                "Services",
                namespace == null ? serviceApi.inAnyNamespace() : serviceApi.inNamespace(namespace),
                service -> service.getSpec().setSelector(Map.of()));
        slices = new ObjectCache<>(
                "EndpointSlices",
                namespace == null ? sliceApi.inAnyNamespace() : sliceApi.inNamespace(namespace),
                InstanceMapping::trim);
        changes = new ServiceChanges(context);
        add("import", new ServiceImporter(context, services, slices, changes));
        add("export", new ServiceExporter(context, services, slices, changes));
        if (!context.options().toIstio.isEmpty()) {
            add("istio", new ServiceEntryExporter(context, changes));
        }
        if (!context.options().configGroups.isEmpty()) {
            add("config", new ConfigMirror(context));
        }
    }

    private void add(String name, Reconciler reconciler) {
        controllers.add(new Controller(name, reconciler, context, leading));
    }

    /** Syncs until leadership ends. A round compares every object, which repairs late writes of a former leader. */
    void run() throws InterruptedException {
        controllers.forEach(Controller::start);
        services.start();
        slices.start();
        changes.start();
        long intervalNanos = context.options().resync().toNanos();
        long roundStarted = System.nanoTime();
        boolean counted = false;
        while (leading.getAsBoolean()) {
            if (System.nanoTime() - roundStarted >= intervalNanos) {
                roundStarted = System.nanoTime();
                counted = false;
                controllers.forEach(Controller::requestRound);
            }
            controllers.forEach(Controller::tick);
            Thread.sleep(POLL_MILLIS);
            if (!counted && controllers.stream().allMatch(Controller::roundFinished)) {
                counted = true;
                countRound();
            }
        }
    }

    /** A watch can stay open to an unresponsive host, so a round counts only if the API server responds. */
    private void countRound() {
        try {
            context.kubernetes().getKubernetesVersion();
            context.metrics().roundFinished();
            LOG.info("compared both sides; objects with problems: {}", problems());
        } catch (KubernetesClientException e) {
            LOG.warn("cannot reach Kubernetes: {}", String.valueOf(Throwables.getRootCause(e)));
        }
    }

    boolean listed() {
        return controllers.stream().allMatch(Controller::listed);
    }

    int pending() {
        return controllers.stream().mapToInt(Controller::pending).sum();
    }

    int problems() {
        return controllers.stream().mapToInt(Controller::problems).sum();
    }

    @Override
    public void close() {
        controllers.forEach(Controller::close);
        changes.close();
        services.close();
        slices.close();
    }
}
