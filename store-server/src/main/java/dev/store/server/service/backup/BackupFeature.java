package dev.store.server.service.backup;

import dev.store.server.core.module.Assembly;
import dev.store.server.core.module.Feature;
import dev.store.server.core.settings.SettingsSection;
import dev.store.server.service.maintenance.MaintenanceModule;
import dev.store.server.settings.BackupSettings;
import dev.store.server.settings.ServerSettings;
import java.util.List;

/** The continuous backup. */
public final class BackupFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(BackupSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        BackupModule backup = new BackupModule();
        node.get(MaintenanceModule.class).serveBackup(backup::control);
        node.add(backup);
    }

    @Override
    public void checkBeforeStart(ServerSettings settings) {
        settings.get(BackupSettings.class).requireSafeUploads();
    }
}
