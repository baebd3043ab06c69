package dev.store.server.etcd.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.server.testing.CallerKinds;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.PermissionMatrix;
import dev.store.server.testing.RawHttp;
import dev.store.server.testing.SampleRequest;
import dev.store.server.testing.TestAccessControl;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each path of the JSON gateway requires the same permissions as the gRPC method behind it. */
@Tag("slow")
class GatewayPermissionsTest extends OneNode {
    private final PermissionMatrix table = new PermissionMatrix();
    private final RawHttp http = new RawHttp(node());

    @Test
    void eachPathRequiresThePermissionsOfItsMethod() throws IOException {
        TestAccessControl permissions = TestAccessControl.enforce(node());
        CallerKinds callers = new CallerKinds(permissions);
        List<String> wrong = new ArrayList<>();

        for (var path : EtcdPaths.METHODS.entrySet()) {
            callers.grantAndRevoke();
            List<Boolean> passed = new ArrayList<>();
            for (String caller : CallerKinds.ALL) {
                String name = caller + path.getKey().replace('/', '-');
                if (path.getKey().equals("/election/observe")) {
                    // An election without a leader sends no response.
                    var _ = KVGrpc.newBlockingStub(permissions.as("root"))
                            .put(PutRequest.newBuilder()
                                    .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(name + "/1")))
                                    .build());
                }
                passed.add(RawHttp.isAllowed(
                        http.send("POST", "/v3" + path.getKey(), caller, request(path.getValue(), name))));
                callers.enforce();
            }
            wrong.add(table.compare(path.getValue().getFullMethodName(), passed));
        }

        assertThat(wrong).isNotEmpty();
        assertThat(wrong.stream().filter(line -> !line.isEmpty())).isEmpty();
    }

    private static String request(MethodDescriptor<Message, Message> method, String name) throws IOException {
        Message prototype = Objects.requireNonNull(
                ((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype());
        return JsonFormat.printer().print(SampleRequest.about(name, prototype.getDescriptorForType()));
    }
}
