package dev.store.server.service.backup;

import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.settings.ServerSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server module for continuous backup. */
public final class BackupModule implements ServerModule {

    private volatile @Nullable BackupStatus status;
    private volatile @Nullable BackupJob job;

    @Override
    public boolean isEnabled(ServerSettings settings) {
        return settings.backup().isEnabled();
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        BackupStatus opened = new BackupStatus(context.settings().backup());
        BackupJob started = new BackupJob(context.replica(), context.settings(), opened);
        status = opened;
        job = started;
        started.start();
    }

    @Override
    public void measure(MetricsCollector metrics) {
        BackupStatus open = status;
        if (open != null) {
            open.measure(metrics);
        }
    }

    @Override
    public List<String> problems() {
        BackupStatus open = status;
        return open == null ? List.of() : open.problems();
    }

    @Override
    public void close() {
        BackupJob running = job;
        if (running != null) {
            running.stop();
        }
    }
}
