package dev.store.server.service.quota;

import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.quota.QuotaView;
import dev.store.server.core.records.RecordView;
import java.util.List;

/** The server module for namespaces and their quotas. */
public final class QuotaModule implements ServerModule {
    private final QuotaView view = new QuotaView();

    @Override
    public List<RecordView> views() {
        return List.of(view);
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        view.attach(context.quotas());
        ports.grpc().add(new QuotaService(context)).add(new NamespaceService(context));
    }
}
