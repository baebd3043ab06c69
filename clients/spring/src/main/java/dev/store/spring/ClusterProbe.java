package dev.store.spring;

import dev.store.api.client.LiveResource;
import dev.store.api.client.MemberList;
import dev.store.api.client.StoreClient;
import dev.store.spring.discovery.ActuatorHealth;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ObjectProvider;

/** Describes the connection to the cluster for the health endpoint, within the timeout of a usual probe. Thread-safe. */
final class ClusterProbe {
    private static final long WAIT_MILLIS = 500;
    private static final Map<String, Object> DISCONNECTED = Map.of("connected", false);

    private final StoreClient client;
    private final ObjectProvider<LiveResource> resources;

    /** The last request. At most one is in flight. Guarded by this. */
    private CompletableFuture<?> request = CompletableFuture.completedFuture(null);

    /** Its result, which does not wait for a slow response. Guarded by this. */
    private CompletableFuture<Map<String, Object>> result = CompletableFuture.completedFuture(DISCONNECTED);

    ClusterProbe(StoreClient client, ObjectProvider<LiveResource> resources) {
        this.client = client;
        this.resources = resources;
    }

    /** A client that is connected can still have stale data, for example after it has lost a permission. */
    Map<String, Object> details() {
        Map<String, Object> details = new HashMap<>(connection().join());
        if (!ActuatorHealth.wantsOnlyStatus()) {
            details.put("stale", resources.stream().anyMatch(LiveResource::stale));
        }
        return details;
    }

    private synchronized CompletableFuture<Map<String, Object>> connection() {
        if (request.isDone() && !ActuatorHealth.wantsOnlyStatus()) {
            CompletableFuture<MemberList> members = client.cluster().members();
            request = members;
            result = members.thenApply(ClusterProbe::describe)
                    .exceptionally(failure -> DISCONNECTED)
                    .completeOnTimeout(DISCONNECTED, WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return result;
    }

    private static Map<String, Object> describe(MemberList members) {
        return Map.of(
                "connected",
                true,
                "leader",
                members.leader().map(MemberList.Item::name).orElse(""),
                "members",
                members.members().size());
    }
}
