package dev.store.server.service.kv;

import dev.store.server.core.module.Assembly;
import dev.store.server.core.module.Feature;
import dev.store.server.core.settings.SettingsSection;
import dev.store.server.service.access.AccessModule;
import dev.store.server.service.audit.AuditModule;
import dev.store.server.service.imports.ImportModule;
import dev.store.server.service.locks.LockModule;
import dev.store.server.service.maintenance.MaintenanceModule;
import dev.store.server.service.quota.QuotaModule;
import dev.store.server.settings.AuditSettings;
import java.util.List;

/** Keys, leases, locks, access control, quotas, imports and maintenance. */
public final class KeysFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(AuditSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        node.add(new KvModule());
        node.add(new MaintenanceModule());
        node.add(new LockModule());
        node.add(new AccessModule());
        node.add(new AuditModule());
        node.add(new QuotaModule());
        node.add(new ImportModule());
    }
}
