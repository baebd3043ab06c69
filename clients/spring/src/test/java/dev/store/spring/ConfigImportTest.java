package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.access.Mode;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Harm;
import dev.store.api.configuration.StagedConfig;
import dev.store.api.error.StoreException;
import dev.store.testing.EmbeddedStore;
import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Tests the properties that an application gets from {@code store:} imports. */
@Timeout(120)
@StoreTest
@Tag("slow")
class ConfigImportTest {
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();
    private final Semaphore refreshes = new Semaphore(0);
    private TestNamespace namespace;

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, StoreAutoConfiguration.class})
    static class Application {}

    @BeforeEach
    void writeLocalConfiguration(TestNamespace namespace) throws IOException {
        this.namespace = namespace;
        Files.writeString(directory.resolve("application.properties"), "spring.config.import=store:");
    }

    @AfterEach
    void stopApplications() {
        started.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void aCanaryGetsItsVersionWithResolvedPlaceholders() {
        publish("shared/db.yml", "password: s3cret");
        publish("spring/shop.yml", "pw: old-${shared/db.yml:password}");
        namespace
                .client()
                .config()
                .startGray(draft("spring/shop.yml", "pw: ${shared/db.yml:password}"), GrayRule.instances("canary"))
                .join();

        assertThat(property(start("--store.config.instance=canary"), "pw")).isEqualTo("s3cret");
        assertThat(property(start("--store.config.instance=other"), "pw")).isEqualTo("old-s3cret");
    }

    @Test
    void aChangeOfAReferencedEntryRefreshesTheApplication() throws InterruptedException {
        publish("shared/secret.yml", "value: one");
        publish("shared/db.yml", "password: ${shared/secret.yml:value}");
        publish("spring/shop.yml", "pw: ${shared/db.yml:password}");
        ConfigurableApplicationContext context = start();

        publish("shared/secret.yml", "value: two");
        awaitProperty(context, "pw", "two");

        // The application keeps its value while the new placeholder has none.
        publish("spring/shop.yml", "pw: ${shared/later.yml:password}");
        publish("shared/later.yml", "password: three");
        awaitProperty(context, "pw", "three");

        namespace.client().config().delete("spring/shop.yml").join();
        awaitProperty(context, "pw", null);
    }

    @Test
    void aMissingValueEntryOrGroupStopsTheStart() {
        publish("spring/shop.yml", "pw: ${shared/none.yml:password}");
        publish("spring/importer.yml", "spring.config.import: none.yml");

        assertThatThrownBy(this::start)
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("spring/shop.yml", "shared/none.yml:password");
        assertThatThrownBy(() -> start("--store.config.name=importer"))
                .isInstanceOf(ConfigDataResourceNotFoundException.class)
                .hasMessageContaining("spring/none.yml");
        assertThatThrownBy(() -> start("--store.config.group=sprnig"))
                .isInstanceOf(ConfigDataResourceNotFoundException.class)
                .hasMessageContaining("store:sprnig/");
    }

    @Test
    void theCacheReplacesTheClusterOnlyAfterARunHasFilledIt() throws IOException {
        publish("shared/db.yml", "password: s3cret");
        publish("spring/shop.yml", "pw: ${shared/db.yml:password}");
        String cache = "--store.config.cache=" + directory.resolve("cache");
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String down = "--store.endpoints=127.0.0.1:" + unresponsive.getLocalPort();
            assertThatThrownBy(() -> start(cache, down, "--store.config.patience=200ms"))
                    .hasMessageContaining("no response from");

            start(cache).close();

            assertThat(property(start(cache, down, "--store.config.patience=2s"), "pw"))
                    .isEqualTo("s3cret");
        }
    }

    @Test
    void aSecretReachesTheCacheOnlyOnRequest() throws IOException {
        namespace
                .client()
                .config()
                .publish(draft("shared/db.yml", "password: s3cret").secret())
                .join();
        namespace
                .client()
                .config()
                .publish(draft("spring/application.yml", "key: s3cret").secret())
                .join();
        publish("spring/shop.yml", "pw: ${shared/db.yml:password}");
        String cache = "--store.config.cache=" + directory.resolve("cache");
        String allow = "--store.config.cache-secrets=true";
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String down = "--store.endpoints=127.0.0.1:" + unresponsive.getLocalPort();
            start(cache, allow).close();
            assertThat(property(start(cache, allow, down, "--store.config.patience=2s"), "pw"))
                    .isEqualTo("s3cret");

            assertThat(property(start(cache), "pw")).isEqualTo("s3cret");

            try (Stream<Path> files = Files.walk(directory.resolve("cache"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .doesNotContain("s3cret");
                }
            }
            assertThatThrownBy(() -> start(cache, down, "--store.config.patience=200ms"))
                    .hasMessageContaining("store.config.cache-secrets");
        }
    }

    @Test
    void theCacheOfAnEarlierReleaseStillWorks() throws IOException {
        publish("spring/shop.yml", "a: cached");
        Path cache = directory.resolve("cache");
        start("--store.config.cache=" + cache).close();
        try (Stream<Path> walk = Files.walk(cache)) {
            for (Path file : walk.sorted(Comparator.reverseOrder()).toList()) {
                // Earlier releases wrote no marker, and no directory without entries.
                if (!file.toString().endsWith(".config")) {
                    boolean _ = file.toFile().delete();
                }
            }
        }

        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ConfigurableApplicationContext context = start(
                    "--store.config.cache=" + cache,
                    "--store.endpoints=127.0.0.1:" + unresponsive.getLocalPort(),
                    "--store.config.patience=2s");
            assertThat(property(context, "a")).isEqualTo("cached");
        }
    }

    @Test
    void theResolvedCopiesOfAnEarlierReleaseServeUntilTheyAreReplaced() throws IOException {
        publish("shared/db.yml", "password: new");
        publish("spring/shop.yml", "pw: ${shared/db.yml:password}");
        Path cache = directory.resolve("cache");
        Path subscription =
                cache.resolve(Integer.toHexString(List.of("spring/shop.yml").hashCode()));
        try (StagedConfig stored = namespace
                .client()
                .config()
                .follow()
                .entry("spring/shop.yml")
                .cachedIn(subscription)
                .stage(() -> {})) {
            stored.ready().join();
            stored.accept(stored.snapshot()).join();
        }
        Path copy = Files.createDirectories(cache.resolve("resolved/" + namespace.name() + "/spring"))
                .resolve("shop.yml");
        Files.writeString(copy, "spring/shop.yml\nYAML\npw: old");
        Files.writeString(directory.resolve("application.properties"), "spring.config.import=store:spring/shop.yml");
        String setting = "--store.config.cache=" + cache;
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String[] offline = {
                setting, "--store.endpoints=127.0.0.1:" + unresponsive.getLocalPort(), "--store.config.patience=2s"
            };
            assertThat(property(start(offline), "pw")).isEqualTo("old");
            start(setting);
            Poll.until(() -> assertThat(copy).doesNotExist());
            assertThat(property(start(offline), "pw")).isEqualTo("new");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aRefusedImportIsNotReportedAsAnOutage(CapturedOutput output) throws IOException {
        try (EmbeddedStore secured = EmbeddedStore.start()) {
            TestNamespace denied = secured.newNamespace();
            var access = denied.client().access();
            access.tokens().create("root", "administrator").join();
            access.mode(Mode.ENFORCE).join();
            String[] arguments = {"--store.endpoints=" + denied.endpoints(), "--store.config.patience=300ms"};
            Poll.until(() -> assertThatThrownBy(() -> start(arguments))
                    .hasMessageContaining("cannot import")
                    .hasMessageNotContaining("no response"));

            Files.writeString(directory.resolve("application.properties"), "spring.config.import=optional:store:");
            start(arguments).close();
            assertThat(output.getAll()).contains("started with cached or local configuration");
        }
    }

    @Test
    void entriesAreReadAsTheConfigEndpointServesThem() throws IOException {
        Files.writeString(directory.resolve("application-prod.properties"), "level=local");
        publish("spring/application.properties", "\uFEFFgreeting=Grüße \\世界\nliteral=$${x:1}");
        publish("spring/shop.toml", "[pool]\nsize = 5");
        publish("spring/shop.yml", "spring.config.import: extra.yml,db.ini,db.dotenv");
        publish("spring/db.ini", "[db]\nhost = a");
        publish("spring/db.dotenv", "export DB_URL='${spring/db.ini:db.host} #1'");
        publish("spring/extra.yml", "mode: 0644");
        publish("spring/extra-prod.yml", "tier: gold");
        publish("spring/shop-prod.yml", "level: remote");

        ConfigurableApplicationContext context = start("--spring.profiles.active=prod");

        assertThat(Stream.of("greeting", "literal", "pool.size", "mode", "tier", "level", "db.host", "DB_URL")
                        .map(name -> property(context, name)))
                .containsExactly("Grüße 世界", "1", "5", "420", "gold", "remote", "a", "a #1");
    }

    private ConfigurableApplicationContext start(String... arguments) {
        ApplicationListener<RefreshScopeRefreshedEvent> listener = new ApplicationListener<>() {
            @Override
            public void onApplicationEvent(RefreshScopeRefreshedEvent event) {
                refreshes.release();
            }
        };
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--spring.config.location=" + directory + "/");
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .listeners(listener)
                .properties(
                        "spring.application.name=shop",
                        "store.endpoints=" + namespace.endpoints(),
                        "store.namespace=" + namespace.name(),
                        "store.config.patience=60s",
                        "store.timeout=30s")
                .run(all.toArray(String[]::new));
        started.add(context);
        return context;
    }

    private static @Nullable String property(ConfigurableApplicationContext context, String name) {
        return context.getEnvironment().getProperty(name);
    }

    private void awaitProperty(ConfigurableApplicationContext context, String name, @Nullable String expected)
            throws InterruptedException {
        while (!Objects.equals(property(context, name), expected)) {
            assertThat(property(context, name)).isNotEqualTo("password");
            refreshes.acquire();
        }
    }

    private void publish(String entry, String content) {
        namespace
                .client()
                .config()
                .allowing(Harm.values())
                .publish(draft(entry, content))
                .join();
    }

    private static Draft draft(String entry, String content) {
        String extension = entry.substring(entry.lastIndexOf('.') + 1).replace("yml", "yaml");
        return Draft.of(entry, content).as(ConfigFormat.valueOf(extension.toUpperCase(Locale.ROOT)));
    }
}
