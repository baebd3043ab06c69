package dev.store.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestRights;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The DNS port of a node, asked over the network. */
@Timeout(60)
class DnsPortTest {
    @TempDir
    Path folder;

    @Test
    void whatIsRegisteredIsFoundByThoseWhoMayKnowOfIt() throws IOException {
        int port = TestCluster.freePort();
        try (TestCluster cluster = TestCluster.start(folder, 1, Map.of("dns.listen", "127.0.0.1:" + port))) {
            TestCluster.Node node = cluster.node(0);
            assertThat(ask(port, false).getRcode()).isEqualTo(Rcode.NXDOMAIN);

            node.discovery()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setService("web")
                                    .setNode("n")
                                    .setId("i")
                                    .setAddress("10.0.0.1")
                                    .addPorts(Port.newBuilder().setNumber(80)))
                            .build());

            assertThat(ask(port, false).getSection(Section.ANSWER)).hasSize(1);
            assertThat(ask(port, true).getSection(Section.ANSWER)).hasSize(1);

            TestRights.enforce(node);
            assertThat(ask(port, false).getRcode()).isEqualTo(Rcode.REFUSED);
        }
    }

    private static Message ask(int port, boolean tcp) throws IOException {
        SimpleResolver resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(port);
        resolver.setTCP(tcp);
        resolver.setTimeout(Duration.ofSeconds(20));
        return resolver.send(Asked.query("web.service.store.", Type.A));
    }
}
