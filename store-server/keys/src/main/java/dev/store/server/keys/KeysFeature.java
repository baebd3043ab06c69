package dev.store.server.keys;

import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.keys.access.AccessModule;
import dev.store.server.keys.accounts.RoleSetup;
import dev.store.server.keys.accounts.UserSetup;
import dev.store.server.keys.audit.AuditModule;
import dev.store.server.keys.audit.AuditSettings;
import dev.store.server.keys.imports.ImportModule;
import dev.store.server.keys.kv.KvModule;
import dev.store.server.keys.locks.LockModule;
import dev.store.server.keys.maintenance.MaintenanceModule;
import dev.store.server.keys.quota.QuotaModule;
import dev.store.server.keys.quota.QuotaSetup;
import dev.store.server.keys.setup.SetupModule;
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
        SetupModule setup = new SetupModule();
        setup.parts().add(new RoleSetup());
        setup.parts().add(new UserSetup());
        setup.parts().add(new QuotaSetup());
        node.add(setup);
    }
}
