package dev.store.server.consul.catalog;

import dev.store.api.Limits;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceOrBuilder;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.ConsulInstanceJson;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A change to one instance or node record, with optimistic concurrency. Consul changes services, checks and maintenance
 * mode separately, while the registry writes an instance as a whole. An edit therefore starts from the current
 * instance, and its request fails if the instance has changed meanwhile.
 */
public final class InstanceEdit {

    private final Map<String, Check> checks = new LinkedHashMap<>();
    private final Map<String, CheckState> results = new LinkedHashMap<>();
    private final List<InstanceRef> replaces = new ArrayList<>();
    private final long revision;
    private final Instance.Builder instance;
    private boolean changesMaintenance;

    private InstanceEdit(Instance instance, long revision) {
        this.instance = instance.toBuilder().clearChecks();
        this.revision = revision;
    }

    /** Starts from an instance that exists. */
    static InstanceEdit of(ResolvedInstance present) {
        Instance registered = present.registered();
        InstanceEdit edit = new InstanceEdit(registered, present.state().getModRevision());
        registered.getChecksList().forEach(check -> edit.checks.put(check.getName(), check));
        if (StoredFields.isFromConsul(registered)) {
            edit.moveOptionsToChecks(present);
        }
        return edit;
    }

    /**
     * Starts an edit that replaces an instance with a new definition. It keeps the maintenance mode of the existing
     * instance, and the checks that were added to it through Consul's API.
     *
     * @param others the instances that the definition replaces, which need not have its key
     */
    public static InstanceEdit replacing(Instance definition, List<ResolvedInstance> others) {
        InstanceRef ref = Instances.ref(definition);
        List<ResolvedInstance> sorted = others.stream()
                .distinct()
                .sorted(Comparator.comparing((ResolvedInstance other) ->
                                !Instances.ref(other.registered()).equals(ref))
                        .thenComparingLong(other -> -other.state().getModRevision()))
                .toList();
        if (sorted.isEmpty()) {
            return new InstanceEdit(definition, 0);
        }
        ResolvedInstance present = sorted.get(0);
        InstanceEdit edit = new InstanceEdit(definition, present.state().getModRevision());
        sorted.stream()
                .map(other -> Instances.ref(other.registered()))
                .filter(other -> !other.equals(ref))
                .limit(Limits.INSTANCE_CHECKS)
                .forEach(edit.replaces::add);
        Instance registered = present.registered();
        edit.setDraining(registered.getDraining(), registered.getMetadataOrDefault(StoredFields.REASON, ""));
        if (StoredFields.isFromConsul(registered)) {
            registered.getChecksList().forEach(check -> edit.checks.put(check.getName(), check));
            edit.moveOptionsToChecks(present);
            edit.instance.clearPorts().addAllPorts(definition.getPortsList());
        }
        return edit;
    }

    InstanceOrBuilder instance() {
        return instance;
    }

    /** A check with the same id is replaced, and keeps its status. */
    void putCheck(Check check) {
        Check before = checks.get(check.getName());
        checks.put(
                check.getName(),
                before == null
                        ? check
                        : check.toBuilder().setInitial(before.getInitial()).build());
        if (!check.hasReported()) {
            results.remove(check.getName());
        }
    }

    void setResult(String name, HealthStatus status, String output) {
        results.put(
                name,
                CheckState.newBuilder()
                        .setName(name)
                        .setStatus(status)
                        .setOutput(output)
                        .build());
    }

    /**
     * Removes the checks with the given ids. Consul shows maintenance mode as a check, so removing that check turns it
     * off.
     */
    void removeChecks(Predicate<String> ids) {
        checks.keySet().removeIf(name -> ids.test(StoredFields.checkId(name)));
        results.keySet().retainAll(checks.keySet());
        if (ids.test(ConsulCheckJson.maintenanceId(instance))) {
            setMaintenance(false, "");
        }
    }

    /** Turns maintenance mode on or off. */
    void setMaintenance(boolean enable, String reason) {
        changesMaintenance = true;
        setDraining(enable, reason);
    }

    private void setDraining(boolean enable, String reason) {
        instance.setDraining(enable).removeMetadata(StoredFields.REASON);
        if (enable && !reason.isEmpty()) {
            instance.putMetadata(StoredFields.REASON, reason);
        }
    }

    /** Gives an instance without an address of its own the new address of its node. */
    void setAddress(String address) {
        instance.setAddress(address);
    }

    /** Applies a function to each check. */
    void replaceChecks(UnaryOperator<Check> change) {
        checks.replaceAll((name, check) -> change.apply(check));
    }

    /** Builds the registration request. */
    RegisterRequest request(String namespace) {
        Instance.Builder whole = instance.clone().addAllChecks(checks.values());

        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        if (changesMaintenance) {
            request.setOverrideDraining(whole.getDraining());
        }
        return request.setNamespace(namespace)
                .setInstance(whole)
                .setUpdate(true)
                .addAllReplaces(replaces)
                .setIfModRevision(revision)
                .addAllResults(results.values())
                .build();
    }

    /**
     * Before feature level 5, all checks of an instance shared one TTL and one time for deregistration, and each probed port was a port
     * of the instance. This converts that form. A check whose shared TTL has expired stays critical.
     */
    private void moveOptionsToChecks(ResolvedInstance present) {
        Instance old = present.registered();
        boolean expired = ConsulCheckJson.hasExpired(present.state());
        checks.replaceAll((name, check) -> {
            Check.Builder changed = check.toBuilder();
            if (check.hasReported() && check.getReported().getTtlMs() == 0 && old.getTtlMs() > 0) {
                changed.getReportedBuilder().setTtlMs(old.getTtlMs());
                if (expired) {
                    setResult(name, HealthStatus.HEALTH_STATUS_CRITICAL, ConsulCheckJson.EXPIRED);
                }
            }
            if (old.getDeregisterAfterMs() > 0) {
                changed.setDeregisterAfterMs(old.getDeregisterAfterMs());
            }
            if ((check.hasHttp() || check.hasTcp() || check.hasGrpc()) && check.getPortNumber() == 0) {
                String port = check.getHttp().getPort()
                        + check.getTcp().getPort()
                        + check.getGrpc().getPort();
                old.getPortsList().stream()
                        .filter(each -> port.isEmpty() || each.getName().equals(port))
                        .findFirst()
                        .ifPresent(each -> setPort(changed, "").setPortNumber(each.getNumber()));
            }
            return changed.build();
        });
        instance.setTtlMs(0).setDeregisterAfterMs(0).clearPorts();
        old.getPortsList().stream()
                .filter(port -> !port.getName().startsWith(ConsulInstanceJson.CHECK_PORT))
                .forEach(instance::addPorts);
    }

    private static Check.Builder setPort(Check.Builder check, String name) {
        if (check.hasHttp()) {
            check.getHttpBuilder().setPort(name);
        } else if (check.hasTcp()) {
            check.getTcpBuilder().setPort(name);
        } else {
            check.getGrpcBuilder().setPort(name);
        }
        return check;
    }
}
