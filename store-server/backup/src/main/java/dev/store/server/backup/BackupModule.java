package dev.store.server.backup;

import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.keys.maintenance.BackupControl;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The server module for continuous backup. It also runs without a target, because a partial restore asks any cluster for its history. */
public final class BackupModule implements ServerModule {

    private volatile @Nullable BackupService service;

    @Override
    public Optional<String> earlierCluster(ServerSettings settings) {
        return Backups.evidenceOf(settings.cluster().name(), settings.get(BackupSettings.class));
    }

    /** Any member may become the leader that continues the backup. */
    @Override
    public boolean readsLog(ServerSettings settings) {
        return settings.get(BackupSettings.class).isEnabled();
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        BackupService opened = new BackupService(context);
        ports.grpc().addInternal(opened);
        service = opened;
        opened.job().ifPresent(BackupJob::start);
    }

    /** Available once the module is open. */
    public BackupControl control() {
        return Objects.requireNonNull(service);
    }

    @Override
    public void measure(MetricsCollector metrics) {
        Optional.ofNullable(service).ifPresent(open -> open.measure(metrics));
    }

    @Override
    public List<String> problems() {
        return Optional.ofNullable(service).map(BackupService::problems).orElse(List.of());
    }

    @Override
    public void close() {
        Optional.ofNullable(service).flatMap(BackupService::job).ifPresent(BackupJob::stop);
    }
}
