package dev.store.cli.xds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ListXdsClientsResponse;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsBootstrapResponse;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsClientKind;
import dev.store.api.v1.XdsClientType;
import dev.store.api.v1.XdsDumpResponse;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsResource;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the {@code store xds} commands against a scripted member. */
class XdsCommandsTest {
    private final List<XdsBootstrapRequest> bootstrapRequests = new ArrayList<>();
    private ScriptedMember member;

    @BeforeEach
    void startMember() throws IOException {
        XdsClientKind taken = XdsClientKind.newBuilder()
                .setKind("clusters")
                .setResources(2)
                .setSentRevision(7)
                .setAcknowledgedRevision(7)
                .build();
        ListXdsClientsResponse clients = ListXdsClientsResponse.newBuilder()
                .addClients(XdsClient.newBuilder().setNode("a").setMember("n1").addKinds(taken))
                .addClients(XdsClient.newBuilder()
                        .setNode("b")
                        .setMember("n2")
                        .addKinds(taken.toBuilder().setRefusal("no such policy")))
                .addSilentMembers("n3")
                .build();
        member = ScriptedMember.start(
                ScriptedMember.unary(XdsGrpc.getListClientsMethod(), request -> clients),
                ScriptedMember.unary(XdsGrpc.getBootstrapMethod(), request -> {
                    bootstrapRequests.add(request);
                    return XdsBootstrapResponse.newBuilder().setText("{}\n").build();
                }),
                ScriptedMember.unary(XdsGrpc.getDumpMethod(), request -> page(request.getAfterName())));
    }

    private static XdsDumpResponse page(String after) {
        String name = after.isEmpty() ? "one" : "two";
        return XdsDumpResponse.newBuilder()
                .addResources(XdsResource.newBuilder().setJson("{\"name\":\"" + name + "\"}"))
                .setMore(after.isEmpty())
                .setAfterName(name)
                .build();
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private CommandRun run(String... args) {
        return CommandRun.against(member.endpoint()).run(args);
    }

    @Test
    void clientsShowsAcksAndNackReasons() {
        CommandRun run = run("xds", "clients");

        assertThat(run.out().lines().toList().get(1)).contains("a", "n1", "synced");
        assertThat(run.out()).contains("clusters refused: no such policy");
        assertThat(run.err()).contains("n3 is not responding");
    }

    @Test
    void dumpReadsAllPages() {
        assertThat(run("xds", "dump", "a").out()).isEqualTo("{\"name\":\"one\"}\n{\"name\":\"two\"}\n");
    }

    @Test
    void theFileIsPrintedAsItIs() {
        assertThat(run("xds", "bootstrap", "--for", "envoy", "--node", "edge", "--service", "shop")
                        .out())
                .isEqualTo("{}\n");
        assertThat(bootstrapRequests).singleElement().satisfies(request -> {
            assertThat(request.getType()).isEqualTo(XdsClientType.XDS_CLIENT_TYPE_ENVOY);
            assertThat(request.getNode()).isEqualTo("edge");
            assertThat(request.getServicesList()).containsExactly("shop");
        });
    }

    @Test
    void bootstrapRequiresTheClientType() {
        assertThat(run("xds", "bootstrap").err()).contains("--for");
    }

    @Test
    void bootstrapWarnsThatTheFileHoldsNoToken() {
        assertThat(run("xds", "bootstrap", "--for", "envoy", "--token", "secret")
                        .err())
                .contains("store cert client USER");
    }
}
