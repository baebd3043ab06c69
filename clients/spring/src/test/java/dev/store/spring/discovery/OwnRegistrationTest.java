package dev.store.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.spring.StoreProperties;
import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.mock.env.MockEnvironment;

/** Tests the scheme and the address that are detected from the web server's settings. */
class OwnRegistrationTest {
    @ParameterizedTest
    @CsvSource({
        "server.ssl.certificate=cert.pem, https://detected:8080",
        "server.ssl.bundle=web, https://detected:8080",
        "server.ssl.key-store=a.p12 server.ssl.enabled=false, http://detected:8080",
        "server.ssl.bundle=web store.discovery.secure=false, http://detected:8080",
        "store.discovery.secure=true, https://detected:8080",
        "server.address=127.0.0.2, http://127.0.0.2:8080",
        "server.address=::1, http://[0:0:0:0:0:0:0:1]:8080",
        "server.address=0.0.0.0, http://detected:8080",
        "server.address=127.0.0.2 store.discovery.port=80, http://detected:80",
        "server.address=127.0.0.2 store.discovery.address=given, http://given:8080"
    })
    void theUriFollowsTheWebServerUnlessItIsSet(String properties, URI expected) {
        MockEnvironment environment = new MockEnvironment().withProperty("local.server.port", "8080");
        TestPropertyValues.of(properties.split(" ", -1)).applyTo(environment);
        Binder binder = Binder.get(environment);
        InetUtils.HostInfo host = new InetUtils.HostInfo("host");
        host.setIpAddress("detected");

        OwnRegistration own = new OwnRegistration(
                binder.bindOrCreate("store.discovery", DiscoveryProperties.class),
                binder.bindOrCreate("store", StoreProperties.class),
                "orders",
                host,
                environment);

        assertThat(own.getUri()).isEqualTo(expected);
    }
}
