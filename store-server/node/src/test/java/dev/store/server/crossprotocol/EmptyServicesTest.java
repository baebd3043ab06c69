package dev.store.server.crossprotocol;

import static dev.store.server.testing.DiscoveryCalls.deregister;
import static dev.store.server.testing.DiscoveryCalls.every;
import static dev.store.server.testing.DiscoveryCalls.only;
import static dev.store.server.testing.DiscoveryCalls.persistent;
import static dev.store.server.testing.DiscoveryCalls.ref;
import static dev.store.server.testing.DiscoveryCalls.register;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the records of removed instances expire, and block nothing until then. */
class EmptyServicesTest extends OneNode {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private void registerAndDrain(String service) {
        register(node(), persistent(service, "h", "1"));
        var _ = node().discovery()
                .updateInstance(UpdateInstanceRequest.newBuilder()
                        .setRef(ref(service, "h", "1"))
                        .setDraining(true)
                        .build());
    }

    private long consulIndex(String path) throws IOException, InterruptedException {
        return http.send(
                        HttpRequest.newBuilder(URI.create("http://" + node().clientEndpoint() + "/v1/" + path))
                                .build(),
                        BodyHandlers.discarding())
                .headers()
                .firstValueAsLong("x-consul-index")
                .orElseThrow();
    }

    @Test
    void namesThatComeAndGoUseNoQuota() {
        var _ = QuotasGrpc.newBlockingStub(node().channel())
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace("ci")
                        .setQuota(Quota.newBuilder().setKeys(1))
                        .build());
        for (int i = 0; i < 20; i++) {
            InstanceRef job = ref("job" + i, "h", "1");
            registerInCi(job.getService());
            var _ = node().discovery()
                    .updateInstance(UpdateInstanceRequest.newBuilder()
                            .setNamespace("ci")
                            .setRef(job)
                            .setDraining(true)
                            .build());
            assertThat(node().discovery()
                            .deregister(DeregisterRequest.newBuilder()
                                    .setNamespace("ci")
                                    .setRef(job)
                                    .build())
                            .getFound())
                    .isTrue();
        }
        registerInCi("first");

        assertThat(DiscoveryCalls.failure(() -> registerInCi("second")).code()).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    }

    private void registerInCi(String service) {
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setNamespace("ci")
                        .setInstance(persistent(service, "h", "1"))
                        .build());
    }

    @Test
    void onlyUnusedRecordsExpireAndNoIndexFalls() throws IOException, InterruptedException {
        for (boolean enable : List.of(true, false)) {
            http.send(
                    HttpRequest.newBuilder(URI.create(
                                    "http://" + node().clientEndpoint() + "/v1/agent/maintenance?enable=" + enable))
                            .PUT(BodyPublishers.noBody())
                            .build(),
                    BodyHandlers.discarding());
        }
        assertThat(every(node(), Instances.NODES).getInstancesCount()).isOne();
        registerAndDrain("live");
        var _ = node().discovery()
                .setPolicy(SetPolicyRequest.newBuilder()
                        .setService("kept")
                        .setPolicy(ServicePolicy.getDefaultInstance())
                        .build());
        registerAndDrain("gone");
        long withInstance = consulIndex("health/service/gone");
        deregister(node(), "gone", "h", "1");
        long empty = consulIndex("catalog/services");
        assertThat(every(node(), "gone").getKnown()).isTrue();

        TestCluster.await("the expiry", () -> {
            node().advanceClock(Duration.ofDays(1));
            try (KeyspaceView view = node().server().replica().view()) {
                return !every(node(), "gone").getKnown()
                        && every(node(), Instances.NODES).getInstancesCount() == 0
                        && view.get(Scope.records("default").key(new InstanceKey("gone", "h", "1").overrideRecord()), 0)
                                .isEmpty();
            }
        });

        assertThat(every(node(), "kept").getKnown()).isTrue();
        for (String path : List.of("health/service/gone", "catalog/services")) {
            assertThat(consulIndex(path)).isGreaterThan(empty);
            assertThat(consulIndex(path + "?index=" + withInstance))
                    .as("a query that missed the removal")
                    .isGreaterThan(empty);
        }
        register(node(), persistent("live", "h", "1"));
        assertThat(only(every(node(), "live")).getInstance().getDraining()).isTrue();
    }
}
