package dev.store.server.mesh.xds;

import com.google.protobuf.Empty;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.tls.ProxyCertificates;
import dev.store.server.mesh.gateway.GatewayCertificates;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The duties of a member without xDS, because other members may serve it. The member reports that it has no xDS clients,
 * so that no rollout waits for it. It also reads the proxies' certificates, against which it checks new policies and
 * gateways.
 */
public final class DisabledXds implements ServerModule {
    private static final String PEER_SERVICE = "store.peer.v1.XdsPeer";

    private final GatewayCertificates gatewayCertificates;
    private volatile @Nullable ProxyCertificates certificates;

    public DisabledXds(GatewayCertificates gatewayCertificates) {
        this.gatewayCertificates = gatewayCertificates;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        ports.grpc().addInternal(DisabledXds::noClients);
        ProxyCertificates files = ProxyCertificates.open(context.settings().tls());
        if (files != null) {
            files.onChange(() -> {});
            gatewayCertificates.use(files);
            certificates = files;
        }
    }

    /** An empty message means "no clients" in every response type, so the generated classes need not be loaded. */
    private static ServerServiceDefinition noClients() {
        MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(PEER_SERVICE);
        for (String method : List.of("LocalClients", "LocalDump", "LocalRollout")) {
            service.addMethod(
                    MethodDescriptor.newBuilder(empty, empty)
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .setFullMethodName(PEER_SERVICE + "/" + method)
                            .build(),
                    ServerCalls.asyncUnaryCall((request, response) -> {
                        response.onNext(Empty.getDefaultInstance());
                        response.onCompleted();
                    }));
        }
        return service.build();
    }

    @Override
    public List<String> problems() {
        ProxyCertificates files = certificates;
        return files == null ? List.of() : files.problems();
    }

    @Override
    public void close() {
        ProxyCertificates files = certificates;
        if (files != null) {
            files.close();
        }
    }
}
