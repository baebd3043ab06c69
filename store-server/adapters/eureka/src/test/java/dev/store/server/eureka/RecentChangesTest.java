package dev.store.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.http.ListBody;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Tests Eureka's list of recent changes ({@code apps/delta}) on an in-memory registry. Background tasks never run in
 * this test.
 */
class RecentChangesTest {
    private final NavigableMap<String, ResolvedService> services = new TreeMap<>();
    private final AtomicLong nanos = new AtomicLong();
    private final RecentChanges changes = new RecentChanges(new Applications(new Registry()), task -> {}, nanos::get);

    @Test
    void theFirstDeltaHasEveryInstanceAndChangesExpireAfterThreeMinutes() {
        put("shop", "10.0.0.1");
        assertThat(delta().findValuesAsString("ipAddr")).containsExactly("10.0.0.1");
        long version = changes.deltaVersion();

        nanos.addAndGet(Duration.ofSeconds(181).toNanos());

        assertThat(delta().findValuesAsString("ipAddr")).isEmpty();
        assertThat(delta().findValuesAsString("apps__hashcode")).containsExactly("UP_1_");
        assertThat(changes.deltaVersion()).isGreaterThan(version);
    }

    @Test
    void aRegistryThatASnapshotReplacedIsComparedWithTheOldOne() {
        put("shop", "10.0.0.1");
        delta();

        services.clear();
        changes.replaced();

        assertThat(delta().findValuesAsString("actionType")).containsExactly("DELETED");
    }

    private JsonNode delta() {
        changes.deltaVersion();
        return EurekaService.parseRegistration(
                ListBody.of(new JsonChunks(changes.list(count -> {}), false)).head());
    }

    private void put(String service, String address) {
        List<InstanceState> instances = List.of(InstanceState.newBuilder()
                .setInstance(Instance.newBuilder().setService(service).setAddress(address))
                .build());
        services.put(
                service,
                new ResolvedService(service, 1, ServicePolicy.getDefaultInstance(), 0, false, instances, instances));
        changes.changed(Applications.NAMESPACE, Set.of(service));
    }

    private final class Registry implements ServiceDirectory {
        @Override
        public @Nullable ResolvedService service(String namespace, String name) {
            return services.get(name);
        }

        @Override
        public NavigableSet<String> names(String namespace) {
            return services.navigableKeySet();
        }

        @Override
        public Set<String> namespaces() {
            return Set.of(Applications.NAMESPACE);
        }

        @Override
        public void addListener(ChangeListener listener) {
            // The tests call the listener themselves.
        }
    }
}
