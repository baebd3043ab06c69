package dev.store.server.testing;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Check;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.assertj.core.api.Assertions;

/** Shortcuts for the gRPC calls of the discovery service. */
public final class DiscoveryCalls {
    private DiscoveryCalls() {}

    public static Instance.Builder persistent(String service, String node, String id) {
        return Instance.newBuilder()
                .setService(service)
                .setNode(node)
                .setId(id)
                .setAddress("10.0.0.1")
                .addPorts(Port.newBuilder().setName("http").setNumber(8080).setProtocol("http"));
    }

    public static Instance.Builder ephemeral(String service, String node, String id, long ttlMs) {
        return persistent(service, node, id).setTtlMs(ttlMs);
    }

    public static Check reported(String name) {
        return Check.newBuilder()
                .setName(name)
                .setReported(ReportedCheck.getDefaultInstance())
                .build();
    }

    /** Registers, and returns the revision. */
    public static long register(Node member, Instance.Builder instance) {
        return member.discovery()
                .register(RegisterRequest.newBuilder().setInstance(instance).build())
                .getHeader()
                .getRevision();
    }

    public static boolean deregister(Node member, String service, String node, String id) {
        return member.discovery()
                .deregister(DeregisterRequest.newBuilder()
                        .setRef(ref(service, node, id))
                        .build())
                .getFound();
    }

    public static InstanceRef ref(String service, String node, String id) {
        return InstanceRef.newBuilder()
                .setService(service)
                .setNode(node)
                .setId(id)
                .build();
    }

    /** All instances of a service, by a linearizable read. */
    public static ResolveResponse every(Node member, String service) {
        return member.discovery()
                .resolve(ResolveRequest.newBuilder()
                        .setService(service)
                        .setEvery(true)
                        .setRead(ReadOptions.getDefaultInstance())
                        .build());
    }

    /** The result of a query without filters, by a linearizable read. */
    public static ResolveResponse resolve(Node member, String service) {
        return resolve(member, ResolveRequest.newBuilder().setService(service));
    }

    public static ResolveResponse resolve(Node member, ResolveRequest.Builder request) {
        return member.discovery()
                .resolve(request.setRead(ReadOptions.getDefaultInstance()).build());
    }

    public static List<String> ids(ResolveResponse response) {
        return response.getInstancesList().stream()
                .map(state -> state.getInstance().getNode() + "/"
                        + state.getInstance().getId())
                .toList();
    }

    public static InstanceState only(ResolveResponse response) {
        Assertions.assertThat(response.getInstancesList()).hasSize(1);
        return response.getInstances(0);
    }

    public static List<HeartbeatOutcome> beat(Node member, InstanceRef... refs) {
        return member.discovery()
                .heartbeat(
                        HeartbeatRequest.newBuilder().addAllRefs(List.of(refs)).build())
                .getOutcomesList();
    }

    public static boolean report(Node member, InstanceRef ref, String check, HealthStatus status, String output) {
        return member.discovery()
                .updateCheck(UpdateCheckRequest.newBuilder()
                        .setRef(ref)
                        .setCheck(check)
                        .setStatus(status)
                        .setOutput(output)
                        .build())
                .getChanged();
    }

    /** The error that a call fails with. */
    public static StoreException failure(Runnable call) {
        try {
            call.run();
        } catch (StatusRuntimeException e) {
            return GrpcErrors.fromGrpc(e);
        }
        throw new AssertionError("the call succeeded (expected: an error)");
    }
}
