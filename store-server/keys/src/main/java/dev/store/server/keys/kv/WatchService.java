package dev.store.server.keys.kv;

import dev.store.api.v1.AccessKind;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.watch.WatchHub;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.keys.watch.WatchBinding;
import dev.store.server.keys.watch.WatchLimits;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.Executor;

/** The {@code store.v1.Watch} service: streams of changes to keys. */
public final class WatchService implements BindableService {
    /** Checked for each request. A denial cancels only that watch, because other watches share the stream. */
    private static final MethodPermission<WatchRequest> PERMISSION = MethodPermission.<WatchRequest>reads(
                    (permissions, caller, request) -> {
                        if (request.hasCreate()) {
                            WatchCreate create = request.getCreate();
                            permissions.require(RequiredPermission.read(
                                    AccessKind.ACCESS_KIND_KEYS,
                                    caller.in(create.getNamespace()).namespace(),
                                    NameRange.of(create.getKeys())));
                        } else {
                            permissions.requireAny();
                        }
                    })
            .perRequest();

    private final WatchBinding<WatchRequest> binding;

    /**
     * Creates the service.
     *
     * @param limits the limits and permission checks for new watches
     * @param executor runs the send loops of the streams; each stream is queued at most once
     */
    public WatchService(WatchHub hub, WatchLimits limits, Executor executor) {
        binding = new WatchBinding<>(
                WatchGrpc.getServiceDescriptor(),
                WatchGrpc.getWatchMethod(),
                Caller.STORE,
                PERMISSION,
                (caller, call, whenEnded) -> new WatchStream(caller, call, hub, limits, executor, whenEnded));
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
