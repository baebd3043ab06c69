package dev.store.server.keys.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.kernel.peer.ClusterSurvey.Result;
import dev.store.server.peer.v1.LocalLoadResponse;
import dev.store.server.testing.TestCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warning that the loss of one member would overflow the others. */
class FailoverHeadroomTest {
    private static Result<LocalLoadResponse> member(boolean learner, int usedPercent) {
        LocalLoadResponse load = LocalLoadResponse.newBuilder()
                .setMaxConnections(100)
                .setCallBytes(usedPercent)
                .setMaxCallBytes(100)
                .build();
        return new Result<>(new MemberAddress(1, "n", "", "", learner), load, null);
    }

    private static Result<LocalLoadResponse> voter(int usedPercent) {
        return member(false, usedPercent);
    }

    private static Result<LocalLoadResponse> failed(Status status) {
        return new Result<>(voter(0).member(), null, status.asException());
    }

    private static List<String> overflows(List<Result<LocalLoadResponse>> members) {
        return FailoverHeadroom.overflows(members, false);
    }

    @Test
    void threeMembersOverflowFromTwoThirdsOfTheirTotal() {
        assertThat(overflows(List.of(voter(66), voter(67), voter(67)))).isEmpty();
        assertThat(overflows(List.of(voter(95), voter(0), voter(0)))).isEmpty();
        assertThat(overflows(List.of(voter(67), voter(67), voter(67))))
                .singleElement()
                .asString()
                .contains("memory");
    }

    @Test
    void onlyMembersThatClientsCanUseOfferRoom() {
        assertThat(overflows(List.of(voter(60), voter(60), failed(Status.UNAVAILABLE))))
                .hasSize(1);
        assertThat(overflows(List.of(voter(60), voter(60), member(true, 0)))).hasSize(1);
        assertThat(overflows(List.of(voter(60), voter(60), member(true, 60)))).isEmpty();
    }

    @Test
    void aSingleMemberGetsNoWarning() {
        assertThat(overflows(List.of(voter(90)))).isEmpty();
    }

    @Test
    @Tag("full")
    void theStatusWarnsUntilClientsLeave(@TempDir Path directory) throws IOException {
        List<ManagedChannel> clients = new ArrayList<>();
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of("client.max-connections", "40"))) {
            for (int i = 0; i < 84; i++) {
                ManagedChannel client = Grpc.newChannelBuilder(
                                cluster.node(i % 3).clientEndpoint(), InsecureChannelCredentials.create())
                        .build();
                clients.add(client);
                var _ = MaintenanceGrpc.newBlockingStub(client).status(StatusRequest.getDefaultInstance());
            }
            TestCluster.await("the warning", () -> warns(cluster));

            clients.forEach(ManagedChannel::shutdownNow);
            TestCluster.await("the end of the warning", () -> !warns(cluster));
        } finally {
            clients.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static boolean warns(TestCluster cluster) {
        return cluster.node(0).maintenance().status(StatusRequest.getDefaultInstance()).getProblemsList().stream()
                .anyMatch(problem -> problem.contains("cannot hold all client connections"));
    }
}
