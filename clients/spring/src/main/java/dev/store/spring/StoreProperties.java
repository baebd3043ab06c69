package dev.store.spring;

import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The connection and authentication properties. The environment variables of the command line, such as
 * {@code STORE_ENDPOINTS}, also set them.
 *
 * @param endpoints Comma-separated HOST:PORT of some or all members.
 * @param namespace Namespace of configuration, services and locks.
 * @param token Bearer token that authenticates the application, or @FILE to read it from a file.
 * @param username User name for a password login, used if no token is set.
 * @param password Password of the user.
 * @param ca PEM file with the CA certificates to trust, or "system" for the JVM's default trust store. Enables TLS.
 * @param cert PEM file with the application's client certificate.
 * @param key PEM file with the key of the client certificate.
 * @param serverName Name to expect in the members' certificates, instead of the host that is dialed.
 * @param timeout Timeout of a call, including retries.
 * @param zone Zone in which the application runs. It is registered with this zone, and prefers instances in it.
 * @param region Region of the zone.
 * @param insecurePlaintext Whether to send the password or token without TLS, although others on the network can read it.
 */
@ConfigurationProperties("store")
public record StoreProperties(
        @DefaultValue("127.0.0.1:7400") String endpoints,
        @DefaultValue("default") String namespace,
        @Nullable String token,
        @Nullable String username,
        @Nullable String password,
        @Nullable String ca,
        @Nullable String cert,
        @Nullable String key,
        @Nullable String serverName,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("") String zone,
        @DefaultValue("") String region,
        @DefaultValue("false") boolean insecurePlaintext) {
    /** Creates a client with these properties. It connects on first use. */
    public StoreClient connect() {
        if (ca != null && ca.isBlank() && !insecurePlaintext) {
            throw new IllegalArgumentException(
                    "store.ca: empty, which would turn TLS off (expected: a file, or not set at"
                            + " all; store.insecure-plaintext=true accepts an empty value)");
        }
        StoreClientBuilder builder =
                StoreClient.builder().endpoints(endpoints).namespace(namespace).timeout(timeout);
        if (insecurePlaintext) {
            builder.insecurePlaintext();
        }
        if (username != null && !username.isEmpty() && text(token).isEmpty()) {
            builder.login(username, text(password));
        }
        // An empty value is the only way to withdraw a property that another property source sets.
        Map<String, String> variables = new HashMap<>(Map.of(
                "STORE_TOKEN", text(token),
                "STORE_CA", text(ca),
                "STORE_CERT", text(cert),
                "STORE_KEY", text(key),
                "STORE_SERVER_NAME", text(serverName)));
        variables.values().removeIf(String::isBlank);
        return builder.environment(variables).build();
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return "StoreProperties[" + endpoints + "]";
    }
}
