package dev.store.server.configuration.delivery;

import dev.store.api.plan.HealthGate;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceState;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.discovery.view.ServiceViewDirectory;
import java.util.Comparator;
import java.util.List;

/** Looks up the health of a subscriber in the service registry, where its id is SERVICE/NODE/ID. */
public record InstanceHealth(ServiceView services) {
    /** A subscriber chooses its own id, so it counts as an instance only of a service that it could also look at, or register in. */
    static boolean mayBelongTo(ConfigSubscriberState subscriber, String service) {
        return subscriber.allows(new RequiredPermission(
                List.of(AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_WRITE),
                AccessKind.ACCESS_KIND_SERVICES,
                subscriber.namespace(),
                NameRange.of(service)));
    }

    ConfigHealth of(ConfigSubscriberState subscriber) {
        String id = subscriber.instance().id();
        String service = HealthGate.service(id);
        if (subscriber.onlyReceives()) {
            return ofAddress(subscriber, service);
        }
        if (service.isEmpty() || !mayBelongTo(subscriber, service)) {
            return ConfigHealth.CONFIG_HEALTH_UNSPECIFIED;
        }
        // The node and the id can contain slashes themselves.
        for (int slash = id.indexOf('/', service.length() + 1); slash >= 0; slash = id.indexOf('/', slash + 1)) {
            LiveInstance found = services.find(
                    subscriber.namespace(),
                    new InstanceKey(service, id.substring(service.length() + 1, slash), id.substring(slash + 1)));
            if (found != null) {
                return found.critical() ? ConfigHealth.CONFIG_HEALTH_CRITICAL : ConfigHealth.CONFIG_HEALTH_HEALTHY;
            }
        }
        return ConfigHealth.CONFIG_HEALTH_UNSPECIFIED;
    }

    /**
     * A listener does not know the name of its instance. It has the worst health among the instances at its address that it could have
     * registered. If some of those belong to the service that is named like its application, only they count.
     */
    private ConfigHealth ofAddress(ConfigSubscriberState listener, String application) {
        List<InstanceState> own = new ServiceViewDirectory(services)
                .onHost(listener.namespace(), listener.description().getAddress()).stream()
                        .map(ResolvedInstance::state)
                        .filter(state -> !Instances.isNode(state.getInstance())
                                && listener.allows(RequiredPermission.write(
                                        AccessKind.ACCESS_KIND_SERVICES,
                                        listener.namespace(),
                                        NameRange.of(state.getInstance().getService()))))
                        .toList();
        List<InstanceState> named = own.stream()
                .filter(state -> state.getInstance().getService().equals(application))
                .toList();
        return (named.isEmpty() ? own : named)
                .stream()
                        .map(state -> state.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL
                                ? ConfigHealth.CONFIG_HEALTH_CRITICAL
                                : ConfigHealth.CONFIG_HEALTH_HEALTHY)
                        .max(Comparator.naturalOrder())
                        .orElse(ConfigHealth.CONFIG_HEALTH_UNSPECIFIED);
    }
}
