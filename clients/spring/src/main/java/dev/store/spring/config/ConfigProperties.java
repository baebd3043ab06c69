package dev.store.spring.config;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the configuration import.
 *
 * @param group Group of the entries that an import without a name reads.
 * @param name Name of the application in entry names. Defaults to spring.application.name.
 * @param instance Id of this instance, for canary releases and the rollout status. Defaults to STORE_INSTANCE, or else to the
 *     name of its registration, SERVICE/NODE/ID.
 * @param labels Labels of this instance, for canary releases.
 * @param cache Directory that caches the configuration, so that the application can start while the cluster is down.
 * @param patience Startup timeout: how long to wait for the cluster.
 * @param refresh Whether beans are rebound when an entry changes.
 */
@ConfigurationProperties("store.config")
public record ConfigProperties(
        @DefaultValue("spring") String group,
        @Nullable String name,
        @Nullable String instance,
        @DefaultValue Map<String, String> labels,
        @Nullable String cache,
        @DefaultValue("10s") Duration patience,
        @DefaultValue("true") boolean refresh) {}
