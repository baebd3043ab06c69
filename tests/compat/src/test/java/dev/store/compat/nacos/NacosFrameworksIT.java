package dev.store.compat.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.configuration.Draft;
import dev.store.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the unmodified frameworks that are built on Nacos' Java client, each with a role that has only what it needs. */
@Tag("long")
@Timeout(900)
class NacosFrameworksIT {
    private static final String FRAMEWORKS = "nacos-frameworks";

    @RegisterExtension
    static final NacosCluster NACOS = new NacosCluster(1, """
            roles:
              spring:
                - {actions: [read, write], kind: services, name: orders}
                - {actions: [read], kind: configuration, name: DEFAULT_GROUP/orders.yaml}
              dubbo:
                - {actions: [read, write], kind: services, name: greeter*}
                - {actions: [read, write], kind: services, name: "providers:peer.Greeter:*"}
                - {actions: [read], kind: services, name: Dubbo-Nacos-Test}
                - {actions: [read], kind: configuration, name: Dubbo-Nacos-Test/Dubbo-Nacos-Test}
                - {actions: [read, write], kind: configuration, name: dubbo/*}
                - {actions: [read, write], kind: configuration, name: mapping/peer.Greeter}
                - {actions: [read], kind: configuration, name: greeter*}
                - {actions: [read], kind: configuration, name: DUBBO_SERVICEDISCOVERY_MIGRATION/greeter*}
                - {actions: [read, write], kind: configuration, namespace: dubbo-metadata}
              sentinel:
                - {actions: [read], kind: configuration, name: SENTINEL_GROUP/orders-flow-rules}
              seata:
                - {actions: [read, write], kind: services, name: SEATA_GROUP@@seata-server}
                - {actions: [read], kind: configuration, name: SEATA_GROUP/*}
            """);

    @BeforeAll
    static void addUsers() {
        List.of("spring", "dubbo", "sentinel", "seata").forEach(NACOS::addUser);
    }

    @Test
    void springCloudAlibabaRegistersDiscoversAndRefreshesItsConfiguration() throws IOException {
        publish("DEFAULT_GROUP/orders.yaml", "greeting: hello");
        List<String> command = Sdk.java(
                "nacos-spring",
                "peer.SpringDriver",
                List.of(
                        "spring.application.name=orders",
                        "spring.config.import=nacos:orders.yaml",
                        "spring.cloud.nacos.server-addr=" + NACOS.servers(),
                        "spring.cloud.nacos.username=spring",
                        "spring.cloud.nacos.password=" + NacosCluster.PASSWORD));
        Application first = NACOS.start("spring", command);
        assertThat(first.ask("greeting")).isEqualTo("hello");
        first.awaitReply("list orders", first.address() + ":8080");
        assertThat(first.ask("services")).isEqualTo("orders");

        publish("DEFAULT_GROUP/orders.yaml", "greeting: 你好");
        first.awaitReply("greeting", "你好");

        Application second = NACOS.start("spring", command);
        assertThat(second.ask("greeting")).isEqualTo("你好");
        ChildProcesses.signal(first.pid(), "TERM");
        second.awaitReply("list orders", second.address() + ":8080");
    }

    /** In the mode {@code instance}, a consumer finds the provider's application through the entry in the group {@code mapping}. */
    @ParameterizedTest
    @CsvSource({"instance, FORCE_APPLICATION", "interface, FORCE_INTERFACE"})
    void aDubboConsumerCallsItsProviderAndThenItsSuccessor(String mode, String migration) throws IOException {
        callThroughDubbo(
                "default",
                List.of(
                        "dubbo.application.register-mode=" + mode,
                        "dubbo.application.service-discovery.migration=" + migration));
    }

    /** The group of remote metadata is a hash, which no narrow grant covers. So it gets a namespace of its own. */
    @Test
    void aDubboConsumerFindsItsProviderThroughRemoteMetadata() throws IOException {
        callThroughDubbo(
                "dubbo-metadata",
                List.of(
                        "dubbo.application.register-mode=instance",
                        "dubbo.application.service-discovery.migration=FORCE_APPLICATION",
                        "dubbo.application.metadata-type=remote",
                        "dubbo.registry.use-as-metadata-center=false",
                        "dubbo.metadata-report.address=" + dubboAddress() + "&namespace=dubbo-metadata"));
        assertThat(entry("dubbo-metadata", "mapping/peer.Greeter")).isEqualTo("greeter");
    }

    private static void callThroughDubbo(String metadataNamespace, List<String> properties) throws IOException {
        Application provider = startDubbo("greeter", properties);
        provider.run("export");
        Application consumer = startDubbo("greeter-caller", properties);
        consumer.run("refer");
        assertThat(consumer.ask("call Li")).isEqualTo("hello Li from " + provider.address());
        assertThat(entry(metadataNamespace, "dubbo/peer.Greeter@1.0.0@@provider@greeter"))
                .contains("\"greet\"");

        Application successor = startDubbo("greeter", properties);
        successor.run("export");
        provider.kill();
        consumer.awaitReply("call Li", "hello Li from " + successor.address());
        // Dubbo only logs most denials.
        assertThat((provider.output() + consumer.output()).lines())
                .filteredOn(line -> line.contains("may not do this"))
                .isEmpty();
    }

    private static Application startDubbo(String name, List<String> properties) throws IOException {
        List<String> all = new ArrayList<>(properties);
        all.addAll(List.of(
                "dubbo.application.name=" + name,
                "dubbo.application.qos-enable=false",
                "dubbo.protocol.name=dubbo",
                "dubbo.registry.address=" + dubboAddress()));
        return NACOS.start("dubbo", Sdk.java(FRAMEWORKS, "peer.DubboDriver", all));
    }

    private static String dubboAddress() {
        return "nacos://" + NACOS.servers() + "?username=dubbo&password=" + NacosCluster.PASSWORD;
    }

    @Test
    void sentinelLoadsAndReloadsItsFlowRules() throws IOException {
        String rules = "[{\"resource\": \"%s\", \"count\": 0}]";
        publish("SENTINEL_GROUP/orders-flow-rules", rules.formatted("pay"));
        Application application = NACOS.start(
                "sentinel",
                Sdk.java(
                        FRAMEWORKS,
                        "peer.SentinelDriver",
                        List.of("rules.group=SENTINEL_GROUP", "rules.data-id=orders-flow-rules")));
        assertThat(application.ask("enter pay")).isEqualTo("blocked");
        assertThat(application.ask("enter refund")).isEqualTo("passed");

        publish("SENTINEL_GROUP/orders-flow-rules", rules.formatted("refund"));
        application.awaitReply("enter refund", "blocked");
        assertThat(application.ask("enter pay")).isEqualTo("passed");
    }

    @Test
    void seataFindsItsCoordinatorsAndFollowsItsConfiguration() throws IOException {
        String properties = "service.vgroupMapping.orders=default\nclient.rm.lock.retryTimes=";
        publish("SEATA_GROUP/seata.properties", properties + 7);
        String nacos =
                "type = nacos, nacos {serverAddr = \"%s\", group = SEATA_GROUP, username = seata, password = %s, "
                        .formatted(NACOS.servers(), NacosCluster.PASSWORD);
        Path file = Files.writeString(
                NACOS.cluster().directory().resolve("registry.conf"),
                "registry {%sapplication = seata-server}}\nconfig {%sdataId = seata.properties}}"
                        .formatted(nacos, nacos));
        List<String> command = Sdk.java(FRAMEWORKS, "peer.SeataDriver", List.of("seata.config.name=file:" + file));
        Application first = NACOS.start("seata", command);
        Application second = NACOS.start("seata", command);
        first.run("register 8091");
        second.awaitReply("lookup orders", first.address() + ":8091");
        assertThat(second.ask("get client.rm.lock.retryTimes")).isEqualTo("7");

        publish("SEATA_GROUP/seata.properties", properties + 8);
        second.awaitReply("get client.rm.lock.retryTimes", "8");
        second.run("register 8091");
        first.run("deregister 8091");
        second.awaitReply("lookup orders", second.address() + ":8091");
    }

    private static void publish(String entry, String text) {
        NACOS.client().config().publish(Draft.of(entry, text)).join();
    }

    private static String entry(String namespace, String name) {
        return NACOS.client().namespace(namespace).config().get(name).join().text();
    }
}
