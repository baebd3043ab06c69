package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.server.testing.CallerKinds;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.PermissionMatrix;
import dev.store.server.testing.SampleRequest;
import dev.store.server.testing.TestAccessControl;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that each gRPC method allows exactly the callers that {@link PermissionMatrix} lists. */
@Tag("slow")
@Isolated("it makes about 2,000 calls in sequence, and other classes would take its share of the cores")
class GrpcPermissionMatrixTest extends OneNode {
    private static final int TIMEOUT_SECONDS = 30;

    private final PermissionMatrix table = new PermissionMatrix();

    @Test
    void eachMethodAllowsTheCallersInTheTable() throws Exception {
        TestAccessControl permissions = TestAccessControl.enforce(node());
        CallerKinds callers = new CallerKinds(permissions);
        List<String> wrong = new ArrayList<>();
        List<String> methods = new ArrayList<>();

        for (var method : ServedMethods.of(permissions.as("root"))) {
            callers.grantAndRevoke();
            List<Boolean> passed = new ArrayList<>();
            for (String caller : CallerKinds.ALL) {
                String name = caller + "-" + methods.size();
                if (method.getFullMethodName().endsWith("Election/Observe")) {
                    // Observing an election sends nothing until the election has a leader.
                    put(permissions.as("root"), name + "/1");
                }
                Channel channel = caller.equals(CallerKinds.ANONYMOUS) ? node().channel() : permissions.as(caller);
                passed.add(passes(channel, method, name));
                // An administrator's call may have turned access control off.
                permissions.enforce();
            }
            methods.add(method.getFullMethodName());
            wrong.add(table.compare(method.getFullMethodName(), passed));
        }

        assertThat(wrong.stream().filter(line -> !line.isEmpty())).isEmpty();
        assertThat(table.linesWithout(methods)).allMatch(line -> line.startsWith("/"));
    }

    private static void put(Channel channel, String key) {
        var _ = KVGrpc.newBlockingStub(channel)
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build());
    }

    /** Whether a call is not denied, whatever else its result is. */
    private static boolean passes(
            Channel channel, MethodDescriptor<DynamicMessage, DynamicMessage> method, String name) {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        ClientCall<DynamicMessage, DynamicMessage> call =
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(DynamicMessage response) {
                        // A watch stream reports a denied watch in a response.
                        String text = response.toString();
                        passed.complete(!text.contains("PERMISSION_DENIED")
                                && !text.contains("permission denied")
                                && !text.contains("user name is empty"));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (String.valueOf(status.getDescription()).startsWith("user or password: wrong")) {
                            // A failed login was not denied by the authorizer.
                            passed.complete(true);
                        }
                        boolean refused = status.getCode() == Status.Code.PERMISSION_DENIED
                                || status.getCode() == Status.Code.UNAUTHENTICATED
                                || String.valueOf(status.getDescription()).matches("(cluster of the )?caller: .*")
                                // etcd's error for an anonymous caller.
                                || String.valueOf(status.getDescription()).endsWith("user name is empty");
                        passed.complete(!refused);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(SampleRequest.about(name, ServedMethods.request(method)));
        call.halfClose();
        boolean result = passed.join();
        call.cancel("answered", null);
        return result;
    }
}
