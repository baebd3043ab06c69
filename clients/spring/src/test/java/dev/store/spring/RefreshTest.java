package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.configuration.ConfigClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Harm;
import dev.store.api.configuration.Release;
import dev.store.api.text.HostPort;
import dev.store.harness.FaultProxy;
import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/** Tests that a running application equals one that has just started, or else rejects a version as a whole. */
@Timeout(300)
@StoreTest
@Tag("slow")
class RefreshTest {
    private static final String MAIN = "spring/shop.yml";
    private static final String SECRET = "vault/shop.yml";
    private static final List<String> ENTRIES =
            List.of("shop", "shop", "application", "shop-prod", "application-prod", "shop-eu", "sale");
    private static final List<String> KEYS =
            List.of("fee", "shop.pool.size", "shop.rates.a", "shop.rates.b", "spare.size", "local", "argument");
    private static final String CIPHER =
            "'{cipher}" + new EncryptorFactory().create("key").encrypt("hidden") + "'";

    private TestNamespace namespace;
    private ConfigClient config;

    @TempDir
    Path directory;

    @BeforeEach
    void writeLocalConfiguration(TestNamespace namespace) throws IOException {
        this.namespace = namespace;
        this.config = namespace.client().config().allowing(Harm.values());
        Files.writeString(
                directory.resolve("application.properties"),
                "spring.config.import=store:\nspring.profiles.active=prod");
        Files.writeString(directory.resolve("application-prod.properties"), "local=file");
    }

    @Test
    void afterRandomChangesARunningApplicationEqualsAFreshOne() {
        long seed = Long.getLong("store.seed", 1);
        Random random = new Random(seed);
        Set<String> existing = new HashSet<>();
        try (ConfigurableApplicationContext running = start("running")) {
            for (int step = 0; step < 15; step++) {
                for (int change = random.nextInt(3); change >= 0; change--) {
                    String name = ENTRIES.get(random.nextInt(ENTRIES.size()));
                    if (random.nextInt(4) == 0 && existing.remove(name)) {
                        config.delete("spring/" + name + ".yml").join();
                    } else {
                        existing.add(name);
                        publish("spring/" + name + ".yml", content(random, name));
                    }
                }
                String description = "seed " + seed + ", step " + step;
                try (ConfigurableApplicationContext fresh = start("fresh")) {
                    Poll.until(() -> assertThat(state(running)).as(description).isEqualTo(state(fresh)));
                }
            }
        }
    }

    private static String content(Random random, String name) {
        StringBuilder yaml = new StringBuilder(document(random));
        if (name.equals("shop") || name.equals("application")) {
            for (String line :
                    List.of("config.import: optional:sale.yml", "profiles.active: staging", "profiles.include: eu")) {
                if (random.nextInt(3) == 0) {
                    yaml.append("spring.").append(line).append('\n');
                }
            }
        }
        while (random.nextInt(3) == 0) {
            yaml.append("---\n").append(document(random));
            if (random.nextBoolean()) {
                yaml.append("spring.config.activate.on-profile: ")
                        .append(random.nextBoolean() ? "prod\n" : "staging\n");
            }
        }
        return yaml.toString();
    }

    private static String document(Random random) {
        List<String> lines = new ArrayList<>();
        KEYS.forEach(key -> lines.add(key + ": " + random.nextInt(10)));
        lines.add("shop.max: " + (11 + random.nextInt(10)));
        lines.add("shop.hosts: " + List.of("a", "b", "c").subList(random.nextInt(4), 3));
        lines.add("password: " + (random.nextBoolean() ? CIPHER : "plain"));
        Collections.shuffle(lines, random);
        return String.join("\n", lines.subList(0, 3)) + "\n";
    }

    private static List<String> state(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        List<String> state = new ArrayList<>(List.of(environment.getActiveProfiles()));
        environment.getPropertySources().forEach(source -> state.add(source.getName()));
        Stream.concat(KEYS.stream(), Stream.of("password"))
                .forEach(key -> state.add(key + "=" + environment.getProperty(key)));
        state.add(context.getBean(Shop.Settings.class) + " "
                + context.getBean("spare", Shop.Pool.class).getSize() + " " + fee(context));
        return state;
    }

    @Test
    void removedValuesReturnToTheirDefaultsAndARemovedImportIsUnsubscribed() {
        publish("spring/sale.yml", "{fee: 1, shop: {max: 20, hosts: [a], rates.a: 1, pool.size: 2}, spare.size: 3}");
        publish(MAIN, "{fee: 3, spring.config.import: sale.yml, logging.level.shop: trace, password: " + CIPHER + "}");
        try (ConfigurableApplicationContext running = start("running")) {
            assertThat(state(running)).contains("password=hidden", "20 [a] {a=1} 2 3 1");
            for (int fee : List.of(3, 4)) {
                publish(MAIN, "{password: plain, fee: " + fee + "}");
                awaitAccepted(MAIN);
                assertThat(state(running)).contains("password=plain", "10 [default] {} 1 50 " + fee);
            }
            assertThat(LoggerFactory.getLogger("shop").isTraceEnabled()).isFalse();
            Poll.until(
                    () -> assertThat(config.receipts("spring/sale.yml").join().subscribers())
                            .isEmpty());
        }
    }

    @Test
    void aVersionThatCannotBeAppliedIsRejectedBeforeTheApplicationSeesIt() {
        publish(MAIN, "fee: 3");
        try (ConfigurableApplicationContext running = start("running")) {
            List<String> before = state(running);
            List<Object> events = new CopyOnWriteArrayList<>();
            running.addApplicationListener(events::add);
            new TreeMap<>(Map.of(
                            "fee: 3.5",
                            "3.5",
                            "fee: 11",
                            "exceeds",
                            "shop.max: 25O",
                            "25O",
                            "fixed.size: big",
                            "big",
                            "pause: long",
                            "${pause",
                            "port: http",
                            "${port",
                            "logging.level.shop: loud",
                            "loud",
                            "spring.config.import: none.yml",
                            "spring/none.yml",
                            "fee: ${shared/none.yml:fee}",
                            "cannot resolve a placeholder"))
                    .forEach((line, reason) -> {
                        publish(MAIN, "shop.pool.size: 9\n" + line);
                        awaitRejected(MAIN, reason);
                        assertThat(state(running)).as(line).isEqualTo(before);
                    });
            assertThatThrownBy(running.getBean(ContextRefresher.class)::refresh).hasMessageContaining("none.yml");
            assertThat(events).isEmpty();

            // The last version becomes valid once its import exists.
            publish("spring/none.yml", "{fee: 15, shop.max: 20}");
            awaitAccepted(MAIN);
            assertThat(fee(running)).isEqualTo(15);
        }
    }

    @Test
    void aRejectedCanaryIsRolledBackAndNeverReachesTheCache() throws IOException {
        publish("shared/fees.yml", "fee: 3");
        publish(MAIN, "fee: ${shared/fees.yml:fee}");
        String cache = "--store.config.cache=" + directory.resolve("cache");
        List<String> before;
        try (ConfigurableApplicationContext running = start("running", cache)) {
            before = state(running);
            startCanary(MAIN, "{fee: 4, shop.rates.a: 1, port: 0}");
            awaitRejected(MAIN, "cannot connect");
            assertThat(state(running)).isEqualTo(before);
            assertThat(running.getBean(LongSupplier.class).getAsLong()).isEqualTo(1);
            config.abortGray(MAIN).join();
            awaitAccepted(MAIN);

            startCanary(MAIN, "{fee: 4, shop.hosts: [invalid route]}");
            awaitRejected(MAIN, "invalid route");
            assertThat(state(running)).isEqualTo(before);
            config.abortGray(MAIN).join();
            awaitAccepted(MAIN);

            startCanary("shared/fees.yml", "fee: 3.5");
            awaitRejected("shared/fees.yml", "3.5");
            publish(MAIN, "fee: 4.5");
            awaitRejected(MAIN, "4.5");
        }
        assertThatThrownBy(() -> start("running", cache)).hasStackTraceContaining("4.5");
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ConfigurableApplicationContext cached = start(
                        "running",
                        cache,
                        "--store.config.patience=2s",
                        "--store.endpoints=127.0.0.1:" + unresponsive.getLocalPort())) {
            assertThat(state(cached)).isEqualTo(before);
        }
    }

    @Test
    void withoutAutomaticRefreshAVersionRunsOnlyAfterAManualOne() {
        publish(MAIN, "fee: 3");
        try (ConfigurableApplicationContext running = start("running", "--store.config.refresh=false")) {
            awaitAccepted(MAIN);
            publish(MAIN, "fee: 4");
            Poll.until(() -> assertThat(config.receipts(MAIN).join().subscribers())
                    .singleElement()
                    .matches(one -> one.sent() == 2 && one.running() == 1));
            Poll.until(() -> assertThat(running.getBean(ContextRefresher.class).refresh())
                    .containsExactly("fee"));
            awaitAccepted(MAIN);
        }
    }

    @Test
    void anApplicationWithTheLegacyBootstrapIsRefreshed() {
        publish(MAIN, "{fee: 3, shop.max: 20}");
        try (ConfigurableApplicationContext running = start("running", "--spring.cloud.bootstrap.enabled=true")) {
            publish(MAIN, "fee: 4");
            awaitAccepted(MAIN);
            assertThat(state(running)).contains("10 [default] {} 1 50 4");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRotatedSecretReachesEveryEntryOfTheEnvironment(boolean legacyBootstrap) {
        publishSecret("{fee: 3, max: 20, size: 5}");
        publish("spring/application.yml", "fee: ${vault/shop.yml:fee}");
        publish("spring/shop-prod.yml", "shop.max: ${vault/shop.yml:max}");
        publish("spring/sale.yml", "spare.size: ${vault/shop.yml:size}");
        publish(MAIN, "spring.config.import: sale.yml");
        try (ConfigurableApplicationContext running =
                start("running", "--spring.cloud.bootstrap.enabled=" + legacyBootstrap)) {
            publishSecret("{fee: 4, max: 21, size: 6}");
            Poll.until(() -> assertThat(config.receipts(SECRET).join().subscribers())
                    .isNotEmpty()
                    .allMatch(one -> one.running() == 2));
            assertThat(state(running)).contains("21 [default] {} 1 6 4");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aRejectedSecretIsInNeitherTheRolloutStatusNorTheLog(CapturedOutput output) {
        publishSecret("max: 20");
        publish(MAIN, "shop.max: ${vault/shop.yml:max}");
        try (ConfigurableApplicationContext running = start("running")) {
            publishSecret("max: correct-horse");
            awaitRejected(SECRET, "rejected");
            Poll.until(() -> assertThat(output.getAll()).contains("for the property shop.max"));
            Throwable manual = catchThrowable(running.getBean(ContextRefresher.class)::refresh);
            LoggerFactory.getLogger(RefreshTest.class).error("as the actuator would log it", manual);
            assertThat(manual).isNotNull();
            assertThat(output.getAll()
                            + config.receipts(SECRET).join()
                            + config.receipts(MAIN).join())
                    .doesNotContain("correct-horse");
        }
    }

    @Test
    void aValueThatOnlyAStartAppliesNeedsARestart() {
        String fixed = "fixed.size: ${random.int(1,999999)}\n";
        publish("spring/application.yml", fixed + "fee: 1");
        publish(MAIN, "size: 1");
        try (ConfigurableApplicationContext running = start("running")) {
            int fee = 1;
            for (String line :
                    List.of("fixed.size: ${size}", "pause: 2s", "server.port: 1", "spring.profiles.include: eu")) {
                publish(MAIN, "size: 1\n" + line);
                awaitNeedsRestart(MAIN);
                // Another entry is applied meanwhile, and a further change does not hide the missed value.
                publish("spring/application.yml", fixed + "fee: " + ++fee);
                awaitAccepted("spring/application.yml");
                assertThat(fee(running)).isEqualTo(fee);
                publish(MAIN, "size: 1\nshop.max: 30\n" + line);
                Poll.until(() -> assertThat(running.getBean(Shop.Settings.class).getMax())
                        .isEqualTo(30));
                awaitNeedsRestart(MAIN);
                publish(MAIN, "size: 1\nshop.max: 20");
                awaitAccepted(MAIN);
            }
        }
    }

    @Test
    void onlyTheSettingsThatARefreshMissesNeedARestart() {
        publish(MAIN, "size: 1");
        try (ConfigurableApplicationContext running =
                start("running", "--spring.cloud.refresh.never-refreshable=neverRefreshed")) {
            for (String missed : List.of(
                    "spring.ssl.bundle.pem.web.keystore.certificate: new.pem",
                    "server.tomcat.threads.max: 5",
                    "server.http2.enabled: true",
                    "spring.threads.virtual.enabled: true",
                    "management.endpoints.web.exposure.include: health",
                    "logging.file.name: shop.log",
                    "logging.level.sql: warn",
                    "store.discovery.shutdown-delay: 1s",
                    "never.size: 2",
                    "fixed.other.a.b: c",
                    "fixed.nested.hosts: [a]")) {
                publish(MAIN, missed);
                awaitNeedsRestart(MAIN);
                publish(MAIN, "size: 1");
                awaitAccepted(MAIN);
            }
            publish(MAIN, """
                    fixed.nested.pool.size: 2
                    fixed.unused: 1
                    server.pool.size: 3
                    spring.task.execution.thread-name-prefix: a
                    spring.own: b
                    logging.level.shop: warn
                    store.hours: 8
                    """);
            awaitAccepted(MAIN);
            assertThat(running.getBean("belowARecord", Shop.Pool.class).getSize())
                    .isEqualTo(2);
            assertThat(running.getBean("amongSpringsSettings", Shop.Pool.class).getSize())
                    .isEqualTo(3);
            assertThat(running.getBean("threadNames", Supplier.class).get()).isEqualTo("ab");
        }
    }

    @Test
    void aPublicationThatSpansTwoImportsIsAppliedAsAWhole() {
        HostPort node = HostPort.parse(namespace.endpoints(), null);
        List<String> seen = new CopyOnWriteArrayList<>();
        try (FaultProxy proxy = FaultProxy.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        () -> new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()));
                ConfigurableApplicationContext running = start("running", "--store.endpoints=" + proxy.endpoint())) {
            ConfigurableEnvironment environment = running.getEnvironment();
            running.addApplicationListener(event -> {
                if (event instanceof EnvironmentChangeEvent) {
                    seen.add(environment.getProperty("a") + " " + environment.getProperty("b"));
                }
            });
            // Each entry then takes much longer to arrive than the refresher waits for further changes.
            proxy.limitBandwidth(1_000_000);
            config.publish(Release.of(large(MAIN, "a: 1"), large("spring/shop-prod.yml", "b: 1")))
                    .join();
            awaitAccepted(MAIN);
            awaitAccepted("spring/shop-prod.yml");
            assertThat(seen).containsExactly("1 1");
        }
    }

    private static Draft large(String entry, String line) {
        StringBuilder yaml = new StringBuilder(line);
        new Random(1).longs(40_000).forEach(noise -> yaml.append("\n#").append(Long.toHexString(noise)));
        return Draft.of(entry, yaml.toString()).as(ConfigFormat.YAML);
    }

    @Test
    void aCanaryThatNeedsARestartIsNotAbortedAndRunsAfterTheRestart() {
        publishSecret("size: 1");
        publish(MAIN, "fixed.size: ${vault/shop.yml:size}");
        try (ConfigurableApplicationContext running = start("running")) {
            config.startGray(
                            Draft.of(SECRET, "size: 2").as(ConfigFormat.YAML).secret(),
                            GrayRule.instances("running"),
                            1)
                    .join();
            awaitNeedsRestart(SECRET);
            assertThat(running.getBean(Shop.Fixed.class).size()).isEqualTo(1);
        }
        try (ConfigurableApplicationContext restarted = start("running")) {
            assertThat(restarted.getBean(Shop.Fixed.class).size()).isEqualTo(2);
            Poll.until(() -> assertThat(config.receipts(SECRET).join().subscribers())
                    .singleElement()
                    .matches(one ->
                            one.meant() == 2 && one.upToDate() && one.failure().isEmpty()));
        }
    }

    @Test
    void jsonThatIsNotYamlIsRead() {
        String unusual = "a \u0085 \u2028\u007f😀";
        config.publish(Draft.of(
                                "spring/shop.json",
                                "{\n\t\"url\"\n\t:\"a\\/b\\\\/\\\" :\",\t\"text\":\"" + unusual + "\", // \"c\n}")
                        .as(ConfigFormat.JSON))
                .join();
        try (ConfigurableApplicationContext running = start("running")) {
            assertThat(running.getEnvironment().getProperty("url")).isEqualTo("a/b\\/\" :");
            assertThat(running.getEnvironment().getProperty("text")).isEqualTo(unusual);
        }
    }

    private void awaitAccepted(String entry) {
        long version = config.get(entry).join().number();
        Poll.until(() -> assertThat(config.receipts(entry).join().subscribers())
                .singleElement()
                .matches(one -> one.running() == version && one.failure().isEmpty()));
    }

    /** A subscriber that is not up to date is what stops the promotion of a canary release. */
    private void awaitRejected(String entry, String reason) {
        Poll.until(() -> assertThat(config.receipts(entry).join().subscribers())
                .singleElement()
                .matches(
                        one -> one.running() == 1
                                && !one.upToDate()
                                && one.failure().contains(reason),
                        reason));
    }

    private void awaitNeedsRestart(String entry) {
        Poll.until(() -> assertThat(config.receipts(entry).join().subscribers())
                .singleElement()
                .matches(one -> !one.upToDate() && one.failure().startsWith("needs restart")));
    }

    private void publishSecret(String content) {
        config.publish(Draft.of(SECRET, content).as(ConfigFormat.YAML).secret()).join();
    }

    private static int fee(ConfigurableApplicationContext context) {
        return context.getBean(IntSupplier.class).getAsInt();
    }

    private void publish(String entry, String content) {
        config.publish(Draft.of(entry, content).as(ConfigFormat.YAML)).join();
    }

    private void startCanary(String entry, String content) {
        config.startGray(Draft.of(entry, content).as(ConfigFormat.YAML), GrayRule.instances("running"))
                .join();
    }

    private ConfigurableApplicationContext start(String instance, String... arguments) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.config.location=" + directory + "/",
                        "spring.application.name=shop",
                        "encrypt.key=key",
                        "store.endpoints=" + namespace.endpoints(),
                        "store.namespace=" + namespace.name(),
                        "store.config.instance=" + instance,
                        "store.config.patience=60s",
                        "store.timeout=30s")
                .run(StringUtils.addStringToArray(arguments, "--argument=given"));
    }
}
