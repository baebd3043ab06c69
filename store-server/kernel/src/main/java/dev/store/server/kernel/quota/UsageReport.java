package dev.store.server.kernel.quota;

import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.Quota;
import dev.store.raft.keyspace.KeyspaceView;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reports the quota and usage of namespaces. */
public final class UsageReport {
    private final Quotas quotas;

    public UsageReport(Quotas quotas) {
        this.quotas = quotas;
    }

    /**
     * Lists namespaces, sorted by name. This scans all keys of each namespace whose usage is not tracked.
     *
     * @param all whether to include namespaces without a quota
     * @param wanted selects namespaces by name
     */
    public List<NamespaceUse> list(KeyspaceView view, boolean all, Predicate<String> wanted) {
        Map<String, Tenant> limited = new LinkedHashMap<>();
        quotas.tenants().forEach(tenant -> limited.put(tenant.namespace(), tenant));
        Collection<String> names = new TreeSet<>(limited.keySet());
        if (all) {
            names.addAll(Namespaces.all(view));
        }
        Map<String, Long> leases = quotas.leases();
        return names.stream()
                .filter(wanted)
                .map(name -> use(name, limited.get(name), view, leases.getOrDefault(name, 0L)))
                .toList();
    }

    private static NamespaceUse use(String namespace, @Nullable Tenant tenant, KeyspaceView view, long leases) {
        StorageUsage counted = tenant == null ? null : tenant.size();
        StorageUsage size = counted == null ? StorageUsage.of(namespace, view) : counted;
        Quota.Builder used =
                Quota.newBuilder().setKeys(size.keys()).setBytes(size.bytes()).setLeases(leases);
        NamespaceUse.Builder use = NamespaceUse.newBuilder().setNamespace(namespace);
        if (tenant != null) {
            used.setWatches(tenant.watches()).setChangesPerSecond(tenant.changesPerSecond());
            use.setQuota(tenant.quota());
        }
        return use.setUsed(used).build();
    }
}
