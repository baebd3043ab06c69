package dev.store.server.kernel.admission;

import static dev.store.server.kernel.admission.SimulatedCluster.MAX_EXTENSION_MS;
import static dev.store.server.kernel.admission.SimulatedCluster.TTL_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.admission.SimulatedCluster.Client;
import dev.store.server.kernel.admission.SimulatedCluster.Condition;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays restarts, failures and overload on a {@link SimulatedCluster}. Healthy instances must stay, and dead holders must go. */
class OverloadSimulationTest {
    private static final long MINUTE_MS = 60_000;

    private SimulatedCluster cluster = new SimulatedCluster(10_000);

    @ParameterizedTest
    @ValueSource(ints = {5, 600})
    void aSlowRecoveryCostsNoInstanceAndKeepsADeadLockForOneMoreTtl(int applications) {
        List<Client> fleet = fleet(applications);
        Client holder = holder(0);
        cluster.run(MINUTE_MS);
        holder.alive = false;
        long electedMs = cluster.nowMs;

        cluster.restart();
        serveConnectionsPerStep(0);
        cluster.run(2 * TTL_MS);
        serveConnectionsPerStep(2);
        cluster.run(3 * MINUTE_MS);

        assertHealthy(fleet);
        assertThat(holder.expiredMs).isEqualTo(electedMs + 2 * TTL_MS);
    }

    @Test
    void aSecondFailureDuringARecoveryCostsNoInstance() {
        List<Client> fleet = fleet(600);
        cluster.run(MINUTE_MS);

        cluster.restart();
        serveConnectionsPerStep(2);
        cluster.run(14_000);
        cluster.elect();
        cluster.members.get(1).become(Condition.HUNG);
        cluster.run(3 * MINUTE_MS);

        assertHealthy(fleet);
    }

    @Test
    void theClientsOfAHungMemberHaveTimeToMoveAndOtherLeasesExpireOnTime() {
        List<Client> fleet = fleet(30);
        fleet.forEach(client -> client.intervalMs = TTL_MS / 3 * 2);
        Client holder = holder(0);
        cluster.run(MINUTE_MS + 5_000);
        holder.alive = false;

        cluster.members.get(1).become(Condition.HUNG);
        cluster.run(MINUTE_MS);

        assertHealthy(fleet);
        assertThat(holder.expiredMs).isEqualTo(holder.renewedMs + TTL_MS);
    }

    @Test
    void aCutOffMemberKeepsItsInstancesUntilTheLimitAndNoOtherLease() {
        Client pinned = fleet(2).get(1);
        pinned.pinned = true;
        Client holder = holder(0);
        cluster.run(MINUTE_MS);
        holder.alive = false;

        cluster.members.get(1).become(Condition.CUT_OFF);
        cluster.run(5 * MINUTE_MS);

        assertThat(pinned.expiredMs).isEqualTo(pinned.renewedMs + TTL_MS + MAX_EXTENSION_MS);
        assertThat(holder.expiredMs).isEqualTo(holder.renewedMs + TTL_MS);
    }

    @Test
    void heartbeatsThatWaitForTheHttpServerCostNoInstance() {
        List<Client> fleet = fleet(90);
        fleet.forEach(client -> client.http = true);
        cluster.run(MINUTE_MS);

        serveConnectionsPerStep(0);
        cluster.run(MINUTE_MS);
        serveConnectionsPerStep(4);
        cluster.run(2 * MINUTE_MS);

        assertHealthy(fleet);
    }

    @Test
    void fullMembersKeepTheirApplicationsThroughTenMinutesOfOverloadAndARestart() {
        cluster = new SimulatedCluster(50);
        List<Client> admitted = fleet(156);
        cluster.run(MINUTE_MS);

        List<Client> surplus = fleet(60);
        serveConnectionsPerStep(2);
        cluster.run(5 * MINUTE_MS);
        assertThat(surplus).noneMatch(Client::isRegistered);
        assertThat(cluster.members).noneMatch(member -> member.load.problems().isEmpty());
        cluster.restart();
        cluster.run(5 * MINUTE_MS);

        assertHealthy(admitted);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void aFloodOfConnectionsKeepsADeadLockForAtMostOneMoreTtl(int floodPerStep) {
        cluster = new SimulatedCluster(2_000);
        List<Client> fleet = fleet(30);
        Client holder = holder(0);
        cluster.run(MINUTE_MS);
        serveConnectionsPerStep(5);
        cluster.members.forEach(member -> member.floodPerStep = floodPerStep);
        cluster.run(10_000);
        holder.alive = false;

        cluster.run(MINUTE_MS);

        assertHealthy(fleet);
        boolean fillsTheMember = floodPerStep == 100;
        assertThat(holder.expiredMs).isEqualTo(holder.renewedMs + (fillsTheMember ? 2 : 1) * TTL_MS);
    }

    @Test
    void slowNeighborsDoNotKeepADeadLockAfterALeaderChange() {
        List<Client> neighbors = IntStream.range(0, 120)
                .mapToObj(i -> {
                    long ttlMs = 30_000 + i * 1_250L;
                    Client neighbor = cluster.add(i, ttlMs, false);
                    neighbor.intervalMs = ttlMs / 3 * 2;
                    return neighbor;
                })
                .toList();
        Client holder = holder(0);
        cluster.run(3 * MINUTE_MS);
        holder.alive = false;
        long electedMs = cluster.nowMs;

        cluster.elect();
        cluster.run(5 * MINUTE_MS);

        assertThat(neighbors).allMatch(neighbor -> neighbor.expiredMs < 0);
        assertThat(holder.expiredMs).isEqualTo(electedMs + TTL_MS);
    }

    private List<Client> fleet(int size) {
        return IntStream.range(0, size)
                .mapToObj(i -> cluster.add(i, TTL_MS, true))
                .toList();
    }

    private Client holder(int member) {
        return cluster.add(member, TTL_MS, false);
    }

    private void serveConnectionsPerStep(int connections) {
        cluster.members.forEach(member -> member.connectionsPerStep = connections);
    }

    private void assertHealthy(List<Client> fleet) {
        assertThat(fleet.stream().filter(client -> client.expiredMs >= 0).count())
                .as("expired")
                .isZero();
        assertThat(fleet).as("renewed").allMatch(client -> cluster.nowMs - client.renewedMs < TTL_MS);
    }
}
