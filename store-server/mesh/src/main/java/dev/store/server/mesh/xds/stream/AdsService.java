package dev.store.server.mesh.xds.stream;

import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.Executor;

/** Envoy's Aggregated Discovery Service (ADS), which sends all resource types over one stream. */
public final class AdsService implements BindableService {
    /** The interface name that is recorded for xDS callers. */
    static final String XDS = "xds";

    private final XdsContext context;
    private final Executor executor;

    public AdsService(XdsContext context, Executor executor) {
        this.context = context;
        this.executor = executor;
    }

    /** A caller with any permission may open a stream, but gets no data about services that it may not read. */
    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(AggregatedDiscoveryServiceGrpc.getServiceDescriptor(), XDS)
                .open(
                        AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
                        MethodPermission.anyPermission(),
                        (caller, call) -> started(new SotwStream(caller, call, context, executor)))
                .as(WorkClass.SUBSCRIPTION)
                .open(
                        AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod(),
                        MethodPermission.anyPermission(),
                        (caller, call) -> started(new DeltaStream(caller, call, context, executor)))
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    private static <S extends AdsStream<?, ?>> S started(S stream) {
        stream.start();
        return stream;
    }
}
