package dev.store.server.compat.etcd;

import dev.store.raft.Caller;
import dev.store.server.compat.etcd.v3.WatchGrpc;
import dev.store.server.compat.etcd.v3.WatchRequest;
import dev.store.server.core.watch.WatchBinding;
import dev.store.server.core.watch.WatchLimits;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;

/** etcd's Watch service. */
final class EtcdWatch implements BindableService {
    private final WatchBinding<WatchRequest> binding;

    EtcdWatch(EtcdParts parts, WatchLimits limits) {
        EtcdWatchStream.Parts shared = new EtcdWatchStream.Parts(
                parts.replica(), parts.replica().watchHub(), limits, parts.headers(), parts.origin());
        binding = new WatchBinding<>(
                WatchGrpc.getServiceDescriptor(),
                WatchGrpc.getWatchMethod(),
                Caller.ETCD,
                EtcdRules.WATCH,
                (caller, call, whenEnded) -> new EtcdWatchStream(caller, call, shared, parts.executor(), whenEnded));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return binding.definition();
    }

    /** Closes all streams after their pending events have been written. */
    void stop() {
        binding.stop();
    }
}
