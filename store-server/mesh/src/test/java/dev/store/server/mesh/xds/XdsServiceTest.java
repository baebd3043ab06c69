package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsClientType;
import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsGrpc;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.mesh.xds.bootstrap.XdsBootstrapFile;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the gRPC service behind {@code store xds}: client listings, dumps and bootstrap files. */
class XdsServiceTest extends OneNode {
    private XdsGrpc.XdsBlockingStub xds() {
        return XdsGrpc.newBlockingStub(node().channel());
    }

    private List<XdsClient> refused() {
        return xds().listClients(
                        ListXdsClientsRequest.newBuilder().setRefused(true).build())
                .getClientsList();
    }

    @Test
    void aNackIsListedWithItsReasonUntilTheNextAck() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.CLUSTER, "a"));
        DiscoveryResponse first = client.next();
        client.send(ScriptedClient.nack(first, "no such policy", "a"));

        TestCluster.await("the NACK is listed", () -> refused().size() == 1);
        assertThat(refused().get(0).getNode()).isEqualTo("test");
        assertThat(refused().get(0).getKinds(0).getRefusal()).isEqualTo("no such policy");

        client.send(ScriptedClient.nack(first, "again", "a", "b"));
        client.send(ScriptedClient.ack(client.next(), "a", "b"));
        TestCluster.await("no NACK is listed", () -> refused().isEmpty());
        client.disconnect();
        TestCluster.await(
                "the client is no longer listed",
                () -> xds().listClients(ListXdsClientsRequest.getDefaultInstance())
                        .getClientsList()
                        .isEmpty());
    }

    @Test
    void aDumpShowsTheSentResourcesAsJson() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.LISTENER, "shown"));
        var _ = client.next();

        var dump = xds().dump(XdsDumpRequest.newBuilder().setNode("test").build());

        assertThat(dump.getResourcesList()).singleElement().satisfies(resource -> {
            assertThat(resource.getKind()).isEqualTo("listeners");
            assertThat(resource.getJson()).contains("\"name\":\"shown\"", "route_config_name", "Router");
        });
        client.disconnect();
    }

    @Test
    void theEnvoyBootstrapFileIsValidForEnvoysApi() throws Exception {
        String file = xds().bootstrap(XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_ENVOY)
                        .setNode("edge-1")
                        .setZone("a")
                        .setCaFile("/etc/ca.pem")
                        .setCertFile("/etc/own.pem")
                        .addServices("payments")
                        .build())
                .getText();

        Message.Builder bootstrap = io.envoyproxy.envoy.config.bootstrap.v3.Bootstrap.newBuilder();
        JsonFormat.parser()
                .usingTypeRegistry(TypeRegistry.newBuilder()
                        .add(io.envoyproxy.envoy.extensions.upstreams.http.v3.HttpProtocolOptions.getDescriptor())
                        .add(io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext.getDescriptor())
                        .build())
                .merge(file, bootstrap);

        assertThat(EnvoyRules.violations(bootstrap.build())).isEmpty();
        assertThat(file)
                .contains(
                        "\"id\" : \"edge-1\"",
                        "/etc/own.pem",
                        "match_typed_subject_alt_names",
                        "IP_ADDRESS",
                        "re2.max_program_size");
    }

    private String bootstrap(XdsBootstrapRequest.Builder request) {
        return xds().bootstrap(request.setNode("shop-1").build()).getText();
    }

    @Test
    void theGrpcBootstrapFileNamesTheCertificateAndTheServerListener() {
        assertThat(bootstrap(XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_GRPC)
                        .setAppCaFile("/ca.pem")
                        .setAppCertFile("/own.pem")
                        .setServes("shop")))
                .contains(
                        "\"certified\" : true",
                        "\"plugin_name\" : \"file_watcher\"",
                        "\"private_key_file\" : \"/own.pem\"",
                        "\"refresh_interval\" : \"60s\"",
                        "\"server:default/shop/%s\"");
    }

    @Test
    void aCertificateWithoutACaOrForEnvoyIsRefused() {
        XdsBootstrapRequest.Builder grpc = XdsBootstrapRequest.newBuilder().setType(XdsClientType.XDS_CLIENT_TYPE_GRPC);

        assertThatThrownBy(() -> bootstrap(grpc.clone().setAppCertFile("/own.pem")))
                .hasMessageContaining("app_ca_file: \"\"");
        assertThatThrownBy(() -> bootstrap(grpc.clone().setServes("a/b/c"))).hasMessageContaining("serves: \"a/b/c\"");
        assertThatThrownBy(() -> bootstrap(grpc.clone().setRefreshMs(1))).hasMessageContaining("refresh_ms: 1");
        assertThatThrownBy(() -> bootstrap(XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_ENVOY)
                        .setAppCaFile("/ca.pem")))
                .hasMessageContaining("tls.proxy-certificates");
    }

    @Test
    void aProxyCannotListenOnAHostName() {
        assertThatThrownBy(() -> bootstrap(XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_ENVOY)
                        .setListen("localhost:80")))
                .hasMessageContaining("listen: \"localhost:80\" (expected: an IP address");
    }

    @Test
    void differentNodesStartWithDifferentMembers() {
        List<MemberAddress> members = List.of(
                new MemberAddress(1, "n1", "127.0.0.1:1", "127.0.0.1:1", false),
                new MemberAddress(2, "n2", "127.0.0.1:2", "127.0.0.1:2", false));

        assertThat(List.of("shop-1", "shop-2"))
                .map(node -> XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_GRPC)
                        .setNode(node)
                        .build())
                .map(request -> new XdsBootstrapFile(request, "default", members).text())
                .map(file -> file.indexOf("127.0.0.1:1") < file.indexOf("127.0.0.1:2"))
                .containsExactlyInAnyOrder(true, false);
    }

    @Test
    void membersAreAlsoListedAsOneTargetSoThatARunningClientFailsOver() {
        XdsBootstrapRequest.Builder request = XdsBootstrapRequest.newBuilder()
                .setType(XdsClientType.XDS_CLIENT_TYPE_GRPC)
                .addEndpoints("127.0.0.1:1")
                .addEndpoints("127.0.0.1:2");

        assertThat(bootstrap(request.clone()))
                .containsSubsequence("\"ipv4:127.0.0.1:1,127.0.0.1:2\"", "\"127.0.0.1:1\"", "\"127.0.0.1:2\"");
        assertThat(bootstrap(request.clone().setSeparateMembers(true))).doesNotContain("ipv4:");
        assertThat(bootstrap(request.clone().setCaFile("/ca.pem"))).doesNotContain("ipv4:");
    }

    @Test
    void aBootstrapFileWithoutANodeIsRefused() {
        assertThatThrownBy(() -> {
                    var _ = xds().bootstrap(XdsBootstrapRequest.getDefaultInstance());
                })
                .hasMessageContaining("node");
    }
}
