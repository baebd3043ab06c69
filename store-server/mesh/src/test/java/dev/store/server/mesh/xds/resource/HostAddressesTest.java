package dev.store.server.mesh.xds.resource;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.testing.TestCluster;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which host names stay resolved. The resolver is a fake. */
class HostAddressesTest {
    private static final ResourceName.ServiceKey WEB = new ResourceName.ServiceKey("default", "web");
    private static final ResourceName.ServiceKey API = new ResourceName.ServiceKey("default", "api");

    @Test
    void aNameIsDroppedWithItsLastInstanceAlthoughTheServiceStaysSubscribed() {
        try (HostResolver resolver =
                new HostResolver(name -> new InetAddress[] {InetAddress.getLoopbackAddress()}, System::nanoTime)) {
            HostAddresses addresses = new HostAddresses(resolver, service -> {});
            List<String> names = List.of("old.test", "shared.test", "new.test");
            addresses.isResolved(service(names), WEB);
            addresses.isResolved(service(List.of("shared.test")), API);
            TestCluster.await("all lookups", () -> names.stream().allMatch(name -> addresses.find(name) != null));

            addresses.refresh(key -> service(List.of(key.equals(WEB) ? "new.test" : "shared.test")));
            assertThat(names)
                    .filteredOn(name -> addresses.find(name) != null)
                    .containsExactly("shared.test", "new.test");

            addresses.refresh(key -> null);
            assertThat(names).allMatch(name -> addresses.find(name) == null);
        }
    }

    private static ResolvedService service(List<String> hosts) {
        List<InstanceState> instances = hosts.stream()
                .map(host -> InstanceState.newBuilder()
                        .setInstance(Instance.newBuilder().setAddress(host))
                        .build())
                .toList();
        return new ResolvedService("web", 1, ServicePolicy.getDefaultInstance(), 0, false, instances, instances);
    }
}
