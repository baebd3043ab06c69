package dev.store.server.backup;

import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.keys.maintenance.MaintenanceModule;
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
