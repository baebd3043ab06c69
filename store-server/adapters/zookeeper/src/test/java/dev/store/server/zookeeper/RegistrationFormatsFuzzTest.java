package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.testing.Fuzz;
import dev.store.server.testing.ZooKeeperRegistrations;
import dev.store.server.zookeeper.ServicePaths.Kind;
import dev.store.server.zookeeper.ServicePaths.Location;
import dev.store.server.zookeeper.ServicePaths.Registration;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a damaged registration is either skipped or written once, and only to the service of its path. */
class RegistrationFormatsFuzzTest {
    @Test
    void curatorsJson() {
        Fuzz.damage(
                List.of(
                        ZooKeeperRegistrations.CURATOR,
                        ZooKeeperRegistrations.SPRING,
                        ZooKeeperRegistrations.DUBBO_APPLICATION),
                data -> check(Kind.CURATOR, "id", data));
    }

    @Test
    void dubbosUrls() {
        Fuzz.damage(List.of(ZooKeeperRegistrations.DUBBO_URL, "dubbo://user:password@[::1]:20880/a?token=b"), url -> {
            check(Kind.DUBBO, ZooKeeperRegistrations.encoded(url), "");
            check(Kind.DUBBO, url.replace("/", "%2F"), "");
        });
    }

    private static void check(Kind kind, String name, String data) throws IOException {
        List<Registration> tree = List.of(
                new Registration("/s/web/" + name, new Location("web", kind), ByteString.copyFromUtf8(data), 1, true));

        ServiceDiff diff = new ServiceDiff(tree, List.of(), instance -> {});

        assertThat(diff.writes().size() + diff.skipped().size()).isOne();
        for (ServiceDiff.Write write : diff.writes()) {
            assertThat(write.instance().getService()).isEqualTo("web");
            Instance stored = Instance.parseFrom(write.instance().toByteString());
            List<InstanceState> present =
                    List.of(InstanceState.newBuilder().setInstance(stored).build());
            assertThat(new ServiceDiff(tree, present, instance -> {}).writes()).isEmpty();
        }
    }
}
