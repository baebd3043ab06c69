package dev.store.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
    private final ServiceCaches caches;
    private final ServiceChanges changes;
    private final List<Controller> controllers = new ArrayList<>();

    LeaderTerm(SyncContext context, BooleanSupplier leading) {
        this.context = context;
        this.leading = leading;
        caches = new ServiceCaches(context);
        changes = new ServiceChanges(context);
        add("import", new ServiceImporter(context, caches, changes));
        add("export", new ServiceExporter(context, caches.services(), caches.slices(), changes));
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

    /**
     * Syncs until leadership ends or one side is unreachable. A round compares every object, which repairs late writes of
     * a former leader.
     */
    void run(Supplier<Optional<String>> outage) throws InterruptedException {
        controllers.forEach(Controller::start);
        caches.start();
        changes.start();
        long intervalNanos = context.options().resync().toNanos();
        long roundStarted = System.nanoTime();
        boolean counted = false;
        while (leading.getAsBoolean()) {
            Optional<String> reason = outage.get().or(caches::outage);
            if (reason.isPresent()) {
                LOG.warn("resigning: {}", reason.get());
                context.metrics().resignations.incrementAndGet();
                return;
            }
            if (System.nanoTime() - roundStarted >= intervalNanos) {
                roundStarted = System.nanoTime();
                counted = false;
                controllers.forEach(Controller::requestRound);
            }
            controllers.forEach(Controller::tick);
            Thread.sleep(POLL_MILLIS);
            if (!counted && controllers.stream().allMatch(Controller::roundFinished)) {
                counted = true;
                context.metrics().roundFinished();
                LOG.info("compared both sides; objects with problems: {}", problems());
            }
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
        caches.close();
    }
}
