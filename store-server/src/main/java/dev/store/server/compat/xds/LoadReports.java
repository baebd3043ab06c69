package dev.store.server.compat.xds;

import dev.store.server.compat.xds.v3.LoadReportingServiceGrpc;
import dev.store.server.compat.xds.v3.LoadStatsRequest;
import dev.store.server.compat.xds.v3.LoadStatsResponse;
import dev.store.server.core.grpc.RequestStream;
import dev.store.server.core.grpc.Rule;
import dev.store.server.core.grpc.ServiceMethods;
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
final class LoadReports implements BindableService {
    private final Executor executor;
    private final Set<Unasked> streams = ConcurrentHashMap.newKeySet();

    /**
     * Creates the service.
     *
     * @param executor runs the pumps of the streams
     */
    LoadReports(Executor executor) {
        this.executor = executor;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LoadReportingServiceGrpc.getServiceDescriptor(), AdsService.XDS)
                .open(LoadReportingServiceGrpc.getStreamLoadStatsMethod(), Rule.known(), (caller, call) -> {
                    Unasked stream = new Unasked(call);
                    streams.add(stream);
                    stream.start();
                    return stream;
                })
                .bound();
    }

    void stop() {
        streams.forEach(RequestStream::stop);
    }

    private final class Unasked extends RequestStream<LoadStatsRequest, LoadStatsResponse> {
        Unasked(ServerCallStreamObserver<LoadStatsResponse> call) {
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
