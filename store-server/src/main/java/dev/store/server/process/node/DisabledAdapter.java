package dev.store.server.process.node;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.settings.Adapter;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the place of a protocol adapter that is switched off, and tells its clients so. Status 404 would not do: to a
 * Consul client it means that a key does not exist. This class must not refer to the adapters' classes.
 */
record DisabledAdapter(Adapter adapter) implements ServerModule {
    private static final Logger LOG = LoggerFactory.getLogger(DisabledAdapter.class);

    @Override
    public void open(ServerContext context, Ports ports) {
        String setting = "adapters." + adapter.key();
        LOG.info("protocol adapter disabled: {}=false", setting);
        StoreException error = new StoreException(
                ErrorCode.UNIMPLEMENTED,
                "member " + context.settings().node().name() + " has disabled " + adapter.title() + "; set " + setting
                        + " to true and restart it, or use another member",
                Map.of("setting", setting),
                null);
        grpcPrefixes().forEach(prefix -> ports.grpc().refuse(prefix, error));
        ports.http().add((routes, store) -> httpPaths().forEach(path -> routes.refuse(path, error)));
    }

    private List<String> grpcPrefixes() {
        return switch (adapter) {
            case ETCD -> List.of("etcdserverpb.", "v3lockpb.", "v3electionpb.");
            case XDS -> List.of("envoy.service.", "store.v1.Xds/");
            case ZOOKEEPER -> List.of("store.v1.Znodes/");
            case CONSUL, EUREKA, SPRING, DNS, JSON -> List.of();
        };
    }

    private List<String> httpPaths() {
        return switch (adapter) {
            case ETCD -> List.of("/v3/", "/v3beta/", "/version");
            case CONSUL -> List.of("/v1/");
            case EUREKA -> List.of("/eureka/");
            case SPRING -> List.of("/spring/");
            case DNS -> List.of();
            case ZOOKEEPER -> List.of("/api/v1/znodes/");
            case XDS -> List.of("/api/v1/xds/", "/sd/prometheus/proxies");
            case JSON -> List.of("/api/v1/", "/ui/", "/ui");
        };
    }
}
