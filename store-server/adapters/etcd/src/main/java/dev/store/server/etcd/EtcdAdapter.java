package dev.store.server.etcd;

import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.keys.access.AccessModule;
import java.util.List;

/** Serves etcd's v3 API. */
public final class EtcdAdapter extends Adapter {
    public EtcdAdapter() {
        super("etcd", "the etcd API");
    }

    @Override
    protected List<String> grpcPrefixes() {
        return List.of("etcdserverpb.", "v3lockpb.", "v3electionpb.");
    }

    @Override
    protected List<String> httpPaths() {
        return List.of("/v3/", "/v3beta/", "/version");
    }

    @Override
    public void install(Assembly node) {
        node.add(new EtcdModule(node.get(AccessModule.class)::accounts));
    }
}
