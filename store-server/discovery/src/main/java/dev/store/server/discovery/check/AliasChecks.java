package dev.store.server.discovery.check;

import dev.store.api.v1.AliasCheck;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.raft.Caller;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.registry.ServiceRegistry;
import dev.store.server.discovery.request.CheckId;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.CheckStates;
import dev.store.server.discovery.view.InstanceIndex;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceView;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** On the leader, gives each alias check the status of the instance or node that it refers to. One thread calls {@link #run}. */
public final class AliasChecks {
    private static final Caller JOB = Caller.job("checks");

    private final ServiceRegistry registry;
    private final ServiceView view;
    private final Set<CheckId> inFlight = ConcurrentHashMap.newKeySet();

    public AliasChecks(ServiceRegistry registry) {
        this.registry = registry;
        this.view = registry.view();
    }

    public void run() {
        for (String namespace : view.namespaces()) {
            for (LiveInstance live : view.find(namespace, InstanceIndex.By.ALIAS, "")) {
                live.instance().getChecksList().stream()
                        .filter(Check::hasAlias)
                        .forEach(check -> update(new CheckId(namespace, live.key(), check.getName()), live, check));
            }
        }
    }

    private void update(CheckId id, LiveInstance live, Check check) {
        ServiceRegistry.CheckResult result = result(id, targets(id.namespace(), live, check.getAlias()));
        CheckState known = CheckStates.find(live, id.check());
        if ((known.getStatus() != result.status() || !known.getOutput().equals(result.output())) && inFlight.add(id)) {
            // After a failure the next run tries again.
            var _ = registry.report(JOB.in(id.namespace()), id.instance(), "", result)
                    .whenComplete((written, failure) -> inFlight.remove(id));
        }
    }

    private List<LiveInstance> targets(String namespace, LiveInstance owner, AliasCheck alias) {
        String host = alias.getHost().isEmpty() ? Instances.host(owner.instance()) : alias.getHost();
        return Stream.concat(
                        Stream.ofNullable(view.find(namespace, InstanceKey.of(Instances.nodeRef(host)))),
                        view.find(namespace, InstanceIndex.By.HOST, host).stream()
                                .filter(live -> live.key().id().equals(alias.getId()))
                                .filter(live -> alias.getService().isEmpty()
                                        || alias.getService().equals(live.key().service())))
                .toList();
    }

    /** Ignores the alias check itself. Otherwise an alias on the node that it refers to would stay critical forever. */
    private static ServiceRegistry.CheckResult result(CheckId id, List<LiveInstance> targets) {
        HealthStatus status = HealthStatus.HEALTH_STATUS_PASSING;
        String output = "All checks passing.";
        for (LiveInstance target : targets) {
            if (target.instance().getDraining()) {
                return new ServiceRegistry.CheckResult(
                        id.check(), HealthStatus.HEALTH_STATUS_CRITICAL, "Aliased target is in maintenance", false);
            }
            for (CheckState state : target.checks()) {
                boolean itself =
                        target.key().equals(id.instance()) && state.getName().equals(id.check());
                if (!itself && state.getStatusValue() > status.getNumber()) {
                    status = state.getStatus();
                    output = "Aliased check \"" + state.getName() + "\" failing";
                }
            }
        }
        return new ServiceRegistry.CheckResult(id.check(), status, output, false);
    }
}
