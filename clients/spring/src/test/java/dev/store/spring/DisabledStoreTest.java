package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.error.StoreException;
import dev.store.spring.config.FollowedEntries;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Tests the ways to disable Store in an application whose application.yaml has a {@code store:} import, while the
 * cluster does not respond.
 */
class DisabledStoreTest {
    private ServerSocket unresponsive;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(StoreAutoConfiguration.class)
    static class Application {}

    @BeforeEach
    void listen() throws IOException {
        unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void closeSocket() throws IOException {
        unresponsive.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--store.enabled=false",
                "--spring.profiles.active=offline",
                "--spring.profiles.active=document",
                "--spring.profiles.active=laptop",
                "--spring.profiles.default=offline",
                "--spring.config.name=off-by-default"
            })
    void anArgumentOrAProfileDisablesStore(String argument) {
        assertDisabled(application(Map.of()).run(argument));
    }

    @Test
    void anEnvironmentVariableDisablesStore() {
        assertDisabled(application(Map.of("STORE_ENABLED", "false")).run());
        assertDisabled(application(Map.of("SPRING_PROFILES_ACTIVE", "offline")).run());
    }

    @Test
    void aProfileThatTheProgramAddsDisablesStore() {
        assertDisabled(application(Map.of()).profiles("offline").run());
    }

    @Test
    void aProfileOrAnArgumentEnablesStoreAgain() {
        assertThatThrownBy(() -> application(Map.of())
                        .run("--spring.config.name=off-by-default", "--spring.profiles.active=prod"))
                .isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> application(Map.of()).run("--spring.profiles.active=offline", "--store.enabled=true"))
                .isInstanceOf(StoreException.class);
    }

    @Test
    void theFailureWithoutAClusterNamesTheEndpointsAndTheSettingsThatHelp() {
        assertThatThrownBy(() -> application(Map.of()).run())
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll(
                        "no response from " + endpoint() + " within 200 ms",
                        "store.endpoints",
                        "store.config.patience",
                        "store.enabled=false",
                        "optional:store:",
                        "@AutoConfigureStore");
    }

    private String endpoint() {
        return "127.0.0.1:" + unresponsive.getLocalPort();
    }

    private SpringApplicationBuilder application(Map<String, Object> variables) {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        return new SpringApplicationBuilder(Application.class)
                .environment(environment)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties("spring.config.location=classpath:/profiles/", "store.endpoints=" + endpoint());
    }

    private static void assertDisabled(ConfigurableApplicationContext started) {
        try (started) {
            assertThat(started.getBeanNamesForType(StoreClient.class)).isEmpty();
            assertThat(started.getBeanNamesForType(FollowedEntries.class)).isEmpty();
        }
    }
}
