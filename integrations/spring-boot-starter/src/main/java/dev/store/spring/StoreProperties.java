package dev.store.spring;

import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How to reach the cluster, and as whom. The variables of the command line, such as {@code STORE_ENDPOINTS}, set these too.
 *
 * @param endpoints HOST:PORT of some or all members, with commas between.
 * @param namespace Namespace of configuration, services and locks.
 * @param token Token that proves who the application is, or @FILE with one.
 * @param username User, where there is no token.
 * @param password Password of the user.
 * @param ca File with the authorities that may have signed the members' certificates, or "system"; encrypts.
 * @param cert File with the application's own certificate.
 * @param key File with the key of that certificate.
 * @param serverName Name that the members' certificates must have, rather than the host that is dialed.
 * @param timeout Longest time of a call.
 * @param zone Zone in which the application runs: it is registered with it, and calls instances there first.
 * @param region Region of the zone.
 */
@ConfigurationProperties("store")
public record StoreProperties(
        @DefaultValue("127.0.0.1:7400") String endpoints,
        @DefaultValue("") String namespace,
        @Nullable String token,
        @Nullable String username,
        @Nullable String password,
        @Nullable String ca,
        @Nullable String cert,
        @Nullable String key,
        @Nullable String serverName,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("") String zone,
        @DefaultValue("") String region) {
    /** A client for these settings; it dials when it is first used. */
    public StoreClient connect() {
        StoreClientBuilder builder = StoreClient.builder().timeout(timeout);
        if (!namespace.isEmpty()) {
            builder.namespace(namespace);
        }
        if (username != null && !username.isEmpty() && text(token).isEmpty()) {
            builder.login(username, password == null ? "" : password);
        }
        return builder.environment(Map.of(
                        "STORE_ENDPOINTS", endpoints,
                        "STORE_TOKEN", text(token),
                        "STORE_CA", text(ca),
                        "STORE_CERT", text(cert),
                        "STORE_KEY", text(key),
                        "STORE_SERVER_NAME", text(serverName)))
                .build();
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    /** Nobody's secrets are shown to who prints this. */
    @Override
    public String toString() {
        return "StoreProperties[" + endpoints + "]";
    }
}
