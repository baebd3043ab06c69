package dev.store.spring;

import dev.store.api.client.MemberList;
import dev.store.api.client.StoreClient;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** An actuator health indicator that is up while the cluster responds and has a leader. */
final class StoreHealthIndicator extends AbstractHealthIndicator {
    private final StoreClient client;

    StoreHealthIndicator(StoreClient client) {
        super("Store does not respond");
        this.client = client;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        MemberList members = client.cluster().members().join();
        String leader = members.leader().map(MemberList.Item::name).orElse("");
        (leader.isEmpty() ? health.down() : health.up())
                .withDetail("leader", leader)
                .withDetail("members", members.members().size());
    }
}
