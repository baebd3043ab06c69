package dev.store.server.kernel.health;

import dev.store.raft.Replica;
import dev.store.server.kernel.auth.ThirdPartyServices;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@code grpc.health.v1} service up to date. The empty name and each service name report that the process is
 * serving. The name {@value #READY} reports that the member knows a leader and has caught up.
 *
 * <p>A member that is not ready still serves serializable reads and status, so only {@value #READY} distinguishes it.
 */
public final class HealthMonitor {
    /** The service name that a load balancer should check before it sends traffic. */
    public static final String READY = "ready";

    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    private final HealthStatusManager health = new HealthStatusManager();
    private final Replica replica;
    private boolean ready;
    private boolean stopped;

    /**
     * Starts with every name serving except {@value #READY}.
     *
     * @param services the names of the node's services
     */
    public HealthMonitor(Replica replica, Collection<String> services) {
        this.replica = replica;
        services.forEach(service -> health.setStatus(service, ServingStatus.SERVING));
        health.setStatus(READY, ServingStatus.NOT_SERVING);
    }

    /** The health service, which is public. */
    public BindableService service() {
        return () -> ThirdPartyServices.open(health.getHealthService().bindService());
    }

    /** Updates the readiness from the replica. Call it a few times a second. */
    public synchronized void check() {
        boolean now = !stopped && replica.info().ready();
        if (now == ready) {
            return;
        }
        ready = now;
        health.setStatus(READY, now ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
        var info = replica.info();
        LOG.info(
                "readiness changed: member={} ready={} leader={} term={} applied={} revision={}",
                info.name(),
                now,
                info.leader(),
                info.term(),
                info.appliedIndex(),
                info.revision());
    }

    /** Permanently marks every name as not serving, so that load balancers move to other members. */
    public synchronized void stop() {
        stopped = true;
        ready = false;
        health.enterTerminalState();
    }

    /** Whether the node is shutting down. */
    synchronized boolean isStopped() {
        return stopped;
    }

    /** The names that the monitor reports in addition to the service names. */
    public static List<String> names() {
        return List.of(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, READY);
    }
}
