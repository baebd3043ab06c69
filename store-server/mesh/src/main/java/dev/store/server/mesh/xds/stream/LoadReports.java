package dev.store.server.mesh.xds.stream;

import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.stream.RequestStream;
import dev.store.server.mesh.xds.v3.LoadReportingServiceGrpc;
import dev.store.server.mesh.xds.v3.LoadStatsRequest;
import dev.store.server.mesh.xds.v3.LoadStatsResponse;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * A load reporting service (LRS) that never asks for reports. It exists because grpc-java counts its calls, and so
 * applies a circuit breaker, only if the cluster has an LRS server.
 */
public final class LoadReports implements BindableService {
    private final Executor executor;
    private final Set<IdleStream> streams = ConcurrentHashMap.newKeySet();

    /**
     * Creates the service.
     *
     * @param executor runs the pumps of the streams
     */
    public LoadReports(Executor executor) {
        this.executor = executor;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LoadReportingServiceGrpc.getServiceDescriptor(), AdsService.XDS)
                .open(
                        LoadReportingServiceGrpc.getStreamLoadStatsMethod(),
                        MethodPermission.anyPermission(),
                        (caller, call) -> {
                            IdleStream stream = new IdleStream(call);
                            streams.add(stream);
                            stream.start();
                            return stream;
                        })
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    public void stop() {
        streams.forEach(RequestStream::stop);
    }

    private final class IdleStream extends RequestStream<LoadStatsRequest, LoadStatsResponse> {
        IdleStream(ServerCallStreamObserver<LoadStatsResponse> call) {
            super(call, executor);
        }

        @Override
        protected void work() {
            while (nextRequest() != null) {
                call().request(1);
            }
            finishIfDone();
        }

        @Override
        protected void release() {
            streams.remove(this);
        }
    }
}
