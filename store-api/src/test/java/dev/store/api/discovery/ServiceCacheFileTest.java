package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.WatchServicesResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the on-disk cache of a service's state. */
class ServiceCacheFileTest {
    private static final ServicePolicy POLICY =
            ServicePolicy.newBuilder().setDefaultVersion("1").build();

    @TempDir
    Path directory;

    private static ServiceState state(String id) {
        ServiceInstance instance = new ServiceInstance(InstanceState.newBuilder()
                .setInstance(
                        Instance.newBuilder().setService("s:1").setNode("n").setId(id))
                .build());
        return new ServiceState("s:1", 7, true, List.of(instance), true, false, 6);
    }

    @Test
    void theFileRoundTripsAndIsReplacedAtomically() throws IOException {
        ServiceCacheFile file = new ServiceCacheFile(directory.resolve("new"), "", "s:1");
        assertThat(file.read()).isNull();
        file.write(state("1"), POLICY, Duration.ofMinutes(1));
        file.write(state("2"), POLICY, Duration.ofMinutes(1));

        WatchServicesResponse read = Objects.requireNonNull(file.read());
        assertThat(read.getRevision()).isEqualTo(7);
        assertThat(read.getInstances(0).getInstance().getId()).isEqualTo("2");
        assertThat(read.getServices(0).getProtected()).isTrue();
        assertThat(read.getServices(0).getPolicy()).isEqualTo(POLICY);
        try (Stream<Path> files = Files.list(directory.resolve("new"))) {
            assertThat(files).hasSize(1);
        }
    }

    @Test
    void aTornOrCorruptFileIsIgnored() throws IOException {
        ServiceCacheFile file = new ServiceCacheFile(directory, "", "s");
        file.write(state("1"), POLICY, Duration.ofMinutes(1));
        Path path;
        try (Stream<Path> files = Files.list(directory)) {
            path = files.findFirst().orElseThrow();
        }
        byte[] whole = Files.readAllBytes(path);
        for (int length = 0; length < whole.length; length++) {
            Files.write(path, java.util.Arrays.copyOf(whole, length));
            assertThat(file.read()).as("%d bytes of %d", length, whole.length).isNull();
        }
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            Files.write(path, changed);
            assertThat(file.read()).as("changed at %d", at).isNull();
        }
    }
}
