package dev.store.server.configuration.delivery.spring;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The values of {@code spring.config.activate.on-cloud-platform}. Like the Config Server, Store uses the platform that it runs on. */
enum CloudPlatform {
    NONE,
    CLOUD_FOUNDRY,
    HEROKU,
    SAP,
    NOMAD,
    KUBERNETES,
    AZURE_APP_SERVICE,
    AWS_ECS;

    /** Detects the platform from the environment variables that Spring Boot checks. */
    static CloudPlatform detect(Map<String, String> variables) {
        return Arrays.stream(values())
                .filter(platform -> platform.isDetected(variables))
                .findFirst()
                .orElse(NONE);
    }

    private boolean isDetected(Map<String, String> variables) {
        return switch (this) {
            case NONE -> false;
            case CLOUD_FOUNDRY -> variables.containsKey("VCAP_APPLICATION") || variables.containsKey("VCAP_SERVICES");
            case HEROKU -> variables.containsKey("DYNO");
            case SAP -> variables.containsKey("HC_LANDSCAPE");
            case NOMAD -> variables.containsKey("NOMAD_ALLOC_ID");
            case KUBERNETES ->
                variables.keySet().stream()
                        .anyMatch(name -> name.endsWith("_SERVICE_HOST")
                                && variables.containsKey(name.replaceFirst("HOST$", "PORT")));
            case AZURE_APP_SERVICE ->
                Stream.of("SITE_NAME", "INSTANCE_ID", "RESOURCE_GROUP", "SKU")
                        .allMatch(name -> variables.containsKey("WEBSITE_" + name));
            case AWS_ECS -> variables.getOrDefault("AWS_EXECUTION_ENV", "").startsWith("AWS_ECS");
        };
    }

    /** Finds a platform by its name, ignoring case and punctuation. */
    static Optional<CloudPlatform> named(String name) {
        String letters = name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "");
        return Arrays.stream(values())
                .filter(platform -> platform.name().replace("_", "").equals(letters))
                .findFirst();
    }
}
