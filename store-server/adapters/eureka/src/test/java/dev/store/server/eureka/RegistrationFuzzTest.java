package dev.store.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpData;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.testing.Fuzz;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes Eureka registrations. Any input must be accepted, or rejected with a line that says why. */
class RegistrationFuzzTest {
    private static final String JSON = """
            {"instance":{"instanceId":"i","hostName":"h","app":"A","ipAddr":"10.0.0.1","status":"UP",
            "port":{"$":80,"@enabled":"true"},"dataCenterInfo":{"name":"MyOwn"},"leaseInfo":{"durationInSecs":9},
            "metadata":{"a":"b"}}}""";
    private static final String XML = """
            <?xml version="1.0"?><instance><instanceId>i</instanceId><hostName>h</hostName><app>A</app>
            <ipAddr>10.0.0.1</ipAddr><port enabled="true">80</port><dataCenterInfo class="x"><name>MyOwn</name>
            </dataCenterInfo><metadata><a>b &amp; c</a><d__e_.0020f>g</d__e_.0020f></metadata></instance>""";

    @Test
    void registrationsAreAcceptedOrRejected() {
        assertThat(EurekaRegistration.of(EurekaService.parseRegistration(HttpData.ofUtf8(XML)), "a")
                        .getMetadataMap())
                .containsEntry("a", "b & c");
        Fuzz.damage(List.of(JSON, XML), text -> {
            try {
                Instance taken = EurekaRegistration.of(EurekaService.parseRegistration(HttpData.ofUtf8(text)), "A");
                InstanceState state =
                        InstanceState.newBuilder().setInstance(taken).build();
                String shown = EurekaService.body(new EurekaInstance(state, false).json("ADDED"), false)
                        .head()
                        .toStringUtf8();
                assertThat(EurekaXml.read(("<a>" + shown + "</a>").getBytes(java.nio.charset.StandardCharsets.UTF_8)))
                        .isNotNull();
            } catch (EurekaException e) {
                assertThat(e.status()).isEqualTo(400);
                assertThat(e.text()).isNotEmpty().doesNotContain("\n");
            }
        });
    }
}
