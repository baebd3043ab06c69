package dev.store.server.keys.quota;

import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.quota.QuotaView;
import dev.store.server.kernel.records.RecordView;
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
