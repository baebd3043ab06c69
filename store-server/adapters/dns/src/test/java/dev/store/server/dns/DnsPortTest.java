package dev.store.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.DeleteUserRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests the DNS port of a node over the network. */
@Timeout(60)
class DnsPortTest {
    @TempDir
    Path directory;

    @Test
    void registeredServicesResolveOnlyWithReadPermission() throws Exception {
        int port = TestCluster.freePort();
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of("dns.listen", "127.0.0.1:" + port))) {
            TestCluster.Node node = cluster.node(0);
            assertThat(query(port, false).getRcode()).isEqualTo(Rcode.NXDOMAIN);

            node.discovery()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setService("web")
                                    .setNode("n")
                                    .setId("i")
                                    .setAddress("10.0.0.1")
                                    .addPorts(Port.newBuilder().setNumber(80)))
                            .build());

            assertThat(query(port, false).getSection(Section.ANSWER)).hasSize(1);
            assertThat(query(port, true).getSection(Section.ANSWER)).hasSize(1);

            TestAccessControl permissions = TestAccessControl.enforce(node);
            permissions.user("anonymous", "reader");
            assertThat(query(port, false).getRcode()).isEqualTo(Rcode.REFUSED);
            assertThat(MaintenanceGrpc.newBlockingStub(permissions.as("root"))
                            .status(StatusRequest.getDefaultInstance())
                            .getProblemsList())
                    .anyMatch(problem -> problem.contains("store user add " + Authorizer.DNS_USER));

            assertTheGrantOpensOnlyDns(permissions, node, port);
            assertOnlyReadableServicesShow(permissions, port);
        }
    }

    private static void assertTheGrantOpensOnlyDns(TestAccessControl permissions, TestCluster.Node node, int port)
            throws Exception {
        var access = AccessGrpc.newBlockingStub(permissions.as("root"));
        var _ = access.deleteUser(
                DeleteUserRequest.newBuilder().setName("anonymous").build());
        var _ = access.changeUser(ChangeUserRequest.newBuilder()
                .setName(Authorizer.DNS_USER)
                .setCreate(true)
                .setPassword("correct horse")
                .addAddRoles("reader")
                .build());
        String token = access.login(LoginRequest.newBuilder()
                        .setUser(Authorizer.DNS_USER)
                        .setPassword("correct horse")
                        .build())
                .getToken();

        assertThat(query(port, false).getSection(Section.ANSWER)).hasSize(1);
        assertThat(consulCatalog(node, "")).doesNotContain("10.0.0.1");
        assertThat(consulCatalog(node, "?token=" + token)).contains("only for DNS");
        var _ = access.deleteUser(
                DeleteUserRequest.newBuilder().setName(Authorizer.DNS_USER).build());
    }

    private static String consulCatalog(TestCluster.Node node, String query) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + node.clientEndpoint() + "/v1/catalog/service/web" + query);
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    /** The service {@code web} exists and is not readable. */
    private static void assertOnlyReadableServicesShow(TestAccessControl permissions, int port) throws IOException {
        Grant own = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_SERVICES)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("own")))
                .build();
        permissions.role("own", own).user(Authorizer.DNS_USER, "own");
        DiscoveryGrpc.newBlockingStub(permissions.as("root"))
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService("own.alias")
                                .setNode("n")
                                .setId("i")
                                .setAddress("web.service.store"))
                        .build());

        assertThat(query(port, "own.alias.service.store.", false).getSection(Section.ANSWER))
                .extracting(Record::getType)
                .containsExactly(Type.CNAME);
        for (String name : List.of("_tcp.web.service.store.", "1.0.0.10.in-addr.arpa.", "consul.service.store.")) {
            assertThat(query(port, name, false).getRcode()).as(name).isEqualTo(Rcode.REFUSED);
        }
        assertThat(query(port, "_green.service.store.", false).getRcode()).isEqualTo(Rcode.NOERROR);
    }

    private static Message query(int port, boolean tcp) throws IOException {
        return query(port, "web.service.store.", tcp);
    }

    private static Message query(int port, String name, boolean tcp) throws IOException {
        SimpleResolver resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(port);
        resolver.setTCP(tcp);
        resolver.setTimeout(Duration.ofSeconds(20));
        return resolver.send(InMemoryDns.query(name, Type.A));
    }
}
