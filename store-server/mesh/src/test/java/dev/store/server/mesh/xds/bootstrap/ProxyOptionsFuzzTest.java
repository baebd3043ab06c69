package dev.store.server.mesh.xds.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.StoreException;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsTelemetry;
import dev.store.server.testing.Fuzz;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes the addresses in the options of a proxy. */
class ProxyOptionsFuzzTest {
    private static final List<String> SAMPLES =
            List.of("grpc://localhost:80 [::]:81 127.0.0.1:82=a/b/c#d 83 https://a.test:84/");

    @Test
    void optionsAreAcceptedOrRefusedWithAReason() {
        Fuzz.damage(SAMPLES, text -> {
            String[] parts = (text + "    ").split(" ", -1);
            XdsBootstrapRequest request = XdsBootstrapRequest.newBuilder()
                    .setServes("a")
                    .addApps(parts[0])
                    .addInbound(parts[1])
                    .addTcp(parts[2])
                    .setTelemetry(XdsTelemetry.newBuilder().setMetrics(parts[3]).setOtlp(parts[4]))
                    .build();
            try {
                assertThat(SidecarPorts.of(request, "default")
                                .tcp()
                                .get(0)
                                .listen()
                                .port())
                        .isBetween(1, 65_535);
            } catch (StoreException e) {
                assertThat(e).hasMessageContaining("expected: ");
            }
        });
    }
}
