package dev.store.server.keys.audit;

import com.google.protobuf.Option;
import dev.store.raft.Caller;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens the audit log if {@code audit.file} is set, and connects it to the authorizer. */
public final class AuditModule implements ServerModule {
    private volatile @Nullable AuditLog log;

    @Override
    public void open(ServerContext context, Ports ports) {
        AuditSettings settings = context.settings().get(AuditSettings.class);
        settings.file().ifPresent(file -> {
            DenialLimiter limiter = new DenialLimiter(settings.maxSizeBytes(), System::nanoTime);
            AdminActionArchive archive = new AdminActionArchive(file, settings.maxSizeBytes(), settings.files());
            AuditLog opened = new AuditLog(
                    new RotatedFile(file, settings.maxSizeBytes(), settings.files(), archive::keepActsOf), limiter);
            opened.start();
            log = opened;
            Auditor auditor = new Auditor(opened, limiter, settings.changes());
            context.authorizer().add(auditor);
            context.authorizer().record(auditor);
            for (String setting : context.settings().insecureOverrides()) {
                context.authorizer()
                        .recordAdminAction(
                                Caller.job("settings"),
                                "start",
                                Option.newBuilder().setName(setting).build(),
                                0);
            }
        });
    }

    @Override
    public List<String> problems() {
        AuditLog open = log;
        return open == null ? List.of() : open.problem().stream().toList();
    }

    @Override
    public void close() {
        AuditLog open = log;
        if (open != null) {
            open.close();
        }
    }
}
