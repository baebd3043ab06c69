package dev.store.server.zookeeper;

import static dev.store.server.testing.ZooKeeperRegistrations.CURATOR;
import static dev.store.server.testing.ZooKeeperRegistrations.DUBBO_APPLICATION;
import static dev.store.server.testing.ZooKeeperRegistrations.DUBBO_URL;
import static dev.store.server.testing.ZooKeeperRegistrations.SPRING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.server.testing.ZooKeeperRegistrations;
import dev.store.server.zookeeper.ServicePaths.Kind;
import dev.store.server.zookeeper.ServicePaths.Location;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the paths and the data of registrations are translated. */
class RegistrationFormatsTest {
    private static Instance json(String data) {
        return CuratorJson.instance("named-by-path", "node-name", ByteString.copyFromUtf8(data));
    }

    private static Instance url(String url) {
        return DubboUrl.instance("named-by-path", ZooKeeperRegistrations.encoded(url));
    }

    private static List<String> ports(Instance instance) {
        return instance.getPortsList().stream()
                .map(port -> port.getName() + "=" + port.getNumber() + "/" + port.getProtocol())
                .toList();
    }

    @Test
    void thePathNamesTheServiceAndTheInstance() {
        assertThat(json(CURATOR))
                .extracting(Instance::getService, Instance::getNode, Instance::getId, Instance::getAddress)
                .containsExactly("named-by-path", "10.0.0.1", "node-name", "10.0.0.1");
        assertThat(url(DUBBO_URL))
                .extracting(Instance::getService, Instance::getNode, Instance::getId, Instance::getVersion)
                .containsExactly("named-by-path", "10.0.0.3", "10.0.0.3:50051:tri:blue:1.2.0", "1.2.0");
        assertThat(url("dubbo://[2001:DB8:0::1]:20880").getAddress()).isEqualTo("2001:db8::1");
    }

    @Test
    void aPathBelongsToTheInnermostRoot() {
        ServicePaths paths = new ServicePaths(List.of("/s", "/s/prod"), new ZnodeTree("default"));

        assertThat(paths.locate("/s/web/1")).isEqualTo(new Location("web", Kind.CURATOR));
        assertThat(paths.locate("/s/prod/web")).isEqualTo(new Location("web", Kind.DIRECTORY));
        assertThat(paths.locate("/s/prod/web/providers/url")).isEqualTo(new Location("web", Kind.DUBBO));
        assertThat(List.of("/s", "/so/web/1", "/s/web/consumers/url", "/s/web/providers/url/child"))
                .allSatisfy(path -> assertThat(paths.locate(path)).isNull());
    }

    @Test
    void portsHaveTheProtocolThatTheLibraryImplies() {
        assertThat(ports(json(CURATOR))).containsExactly("=8081/");
        assertThat(ports(json(CURATOR.replace("8081", "null")))).isEmpty();
        assertThat(ports(json(SPRING.replace("\"sslPort\":null", "\"sslPort\":8443"))))
                .containsExactly("http=8080/http", "https=8443/https");
        assertThat(ports(json(SPRING.replace("\"sslPort\":null", "\"sslPort\":8080"))))
                .containsExactly("https=8080/https");
        assertThat(ports(json(DUBBO_APPLICATION))).containsExactly("tri=50051/grpc", "dubbo=20880/dubbo");
        assertThat(ports(url(DUBBO_URL + "&ssl-enabled=true"))).containsExactly("tri=50051/grpcs");
        assertThat(ports(url("rest://host:80/a"))).containsExactly("rest=80/http");
    }

    @Test
    void anInstanceThatTheLibrariesWouldNotCallDrains() {
        assertThat(List.of(json(CURATOR), json(SPRING), json(DUBBO_APPLICATION), url(DUBBO_URL)))
                .noneMatch(Instance::getDraining);
        assertThat(List.of(
                        json(CURATOR.replace("{", "{\"enabled\":false,")),
                        json(SPRING.replace("UP", "OUT_OF_SERVICE")),
                        url(DUBBO_URL + "&enabled=false"),
                        url(DUBBO_URL + "&disabled=true"),
                        url(DUBBO_URL.replace("weight=50", "weight=0"))))
                .allMatch(Instance::getDraining);
    }

    @Test
    void weightsKeepTheirRatioToTheDefault() {
        assertThat(json(SPRING.replace("\"zone\"", "\"weight\":\"3\",\"zone\"")).getWeight())
                .isEqualTo(300);
        assertThat(json(DUBBO_APPLICATION).getWeight()).isEqualTo(50);
        assertThat(url(DUBBO_URL).getWeight()).isEqualTo(50);
        assertThat(url("dubbo://host:1?weight=2147483647").getWeight()).isEqualTo(Limits.INSTANCE_WEIGHT);
        assertThat(url("dubbo://host:1?weight=heavy").getWeight()).isZero();
    }

    @Test
    void metadataOmitsCredentialsAndWhatStoreDoesNotAllow() {
        Instance provider = url(
                "dubbo://admin:hidden@host:1/a?token=hidden&greet.token=hidden&password=hidden"
                        + "&accessKey=hidden&monitor=dubbo://u:hidden@m:1&export=x%3Ftoken%3Dhidden&=x&line=a\nb&zone=no zone&env=test");

        assertThat(provider.toString()).doesNotContain("hidden");
        assertThat(provider.getMetadataMap()).isEqualTo(Map.of("env", "test", "zone", "no zone"));
        assertThat(provider.getZone()).isEmpty();
        assertThat(json(SPRING.replace("\"a\"", "\"\\ud800\"")).getMetadataMap())
                .doesNotContainKey("zone");
        assertThat(json(SPRING).getZone()).isEqualTo("a");
        assertThat(json(DUBBO_APPLICATION.replace("\\\"version\\\":\\\"2.0.0", "\\\"token\\\":\\\"hidden"))
                        .toString())
                .doesNotContain("hidden");
    }

    @Test
    void malformedDeepAndHugeDataIsRefused() {
        for (String data : List.of(
                "",
                "[]",
                CURATOR.substring(0, 50),
                CURATOR.replace("\"10.0.0.1\"", "null"),
                "{\"a\":" + "[".repeat(30_000),
                CURATOR + " ".repeat(Limits.INSTANCE_BYTES))) {
            assertThatThrownBy(() -> json(data)).isInstanceOf(StoreException.class);
        }
        for (String name : List.of("%", "host", "dubbo://user:hidden@host/a", "dubbo://user:hidden:1/a@host:1")) {
            assertThatThrownBy(() -> DubboUrl.instance("a", name))
                    .isInstanceOf(StoreException.class)
                    .hasMessageNotContaining("hidden");
        }
    }
}
