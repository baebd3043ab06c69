package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServiceDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the Raft port refuses the client and admin protocols of Ratis. */
@Timeout(60)
class RaftServicesTest {
    /** Not a valid Ratis message, so any code that parses it fails. */
    private static final byte[] GARBAGE = {-1, -1, -1, -1};

    @TempDir
    Path directory;

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] bytes) {
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public byte[] parse(InputStream bytes) {
            return new byte[0];
        }
    }

    private static Status call(ManagedChannel channel, MethodDescriptor<?, ?> method) {
        MethodDescriptor<byte[], byte[]> raw = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(method.getFullMethodName())
                .build();
        try {
            ClientCalls.blockingUnaryCall(
                    channel, raw, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS), GARBAGE);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    @Test
    void clientsAndAdministratorsOfRatisAreRefusedBeforeAMessageIsRead() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            ManagedChannel channel = ManagedChannelBuilder.forTarget(
                            cluster.addresses.values().iterator().next().raftEndpoint())
                    .usePlaintext()
                    .build();
            try {
                for (ServiceDescriptor service : List.of(
                        RaftClientProtocolServiceGrpc.getServiceDescriptor(),
                        AdminProtocolServiceGrpc.getServiceDescriptor())) {
                    assertThat(service.getMethods())
                            .isNotEmpty()
                            .allSatisfy(
                                    method -> assertThat(call(channel, method).getCode())
                                            .isEqualTo(Status.Code.PERMISSION_DENIED));
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
