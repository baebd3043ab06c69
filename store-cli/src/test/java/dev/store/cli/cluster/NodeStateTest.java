package dev.store.cli.cluster;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.cli.ScriptedMember;
import dev.store.cli.ScriptedMember.Stub;
import dev.store.cli.call.Credentials;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a local node's readiness is detected even if it denies the status request. */
@Timeout(60)
class NodeStateTest {
    private static final MethodDescriptor<Empty, Int32Value> HEALTH = MethodDescriptor.<Empty, Int32Value>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .build();

    private static final Stub<?, ?> STATUS_DENIED = unary(MaintenanceGrpc.getStatusMethod(), request -> {
        throw new StoreException(ErrorCode.PERMISSION_DENIED, "an anonymous caller may not do this");
    });

    @TempDir
    Path directory;

    @Test
    void aNodeThatDeniesTheStatusRequestIsReadyWhenItsHealthCheckPasses() throws IOException {
        assertThat(hasLeader(1)).isTrue();
        assertThat(hasLeader(2)).isFalse();
    }

    private boolean hasLeader(int health) throws IOException {
        try (ScriptedMember member =
                ScriptedMember.start(STATUS_DENIED, unary(HEALTH, request -> Int32Value.of(health)))) {
            int port = Integer.parseInt(member.endpoint().replaceAll(".*:", ""));
            return NodeState.query(new LocalNode(1, directory, port), 1, Credentials.PLAIN)
                    .hasLeader();
        }
    }
}
