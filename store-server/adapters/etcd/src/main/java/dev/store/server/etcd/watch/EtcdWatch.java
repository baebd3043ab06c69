package dev.store.server.etcd.watch;

import dev.store.raft.Caller;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.v3.WatchGrpc;
import dev.store.server.etcd.v3.WatchRequest;
import dev.store.server.keys.watch.WatchBinding;
import dev.store.server.keys.watch.WatchLimits;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;

/** etcd's Watch service. */
public final class EtcdWatch implements BindableService {
    private final WatchBinding<WatchRequest> binding;

    public EtcdWatch(EtcdContext context, WatchLimits limits) {
        EtcdWatchStream.Context shared = new EtcdWatchStream.Context(
                context.replica(), context.replica().watchHub(), limits, context.headers(), context.initialRevision());
        binding = new WatchBinding<>(
                WatchGrpc.getServiceDescriptor(),
                WatchGrpc.getWatchMethod(),
                Caller.ETCD,
                EtcdMethodPermissions.WATCH,
                (caller, call, whenEnded) -> new EtcdWatchStream(caller, call, shared, context.executor(), whenEnded));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return binding.definition();
    }

    /** Closes all streams after their pending events have been written. */
    public void stop() {
        binding.stop();
    }
}
