package dev.store.kubernetes;

import dev.store.api.client.StoreClient;
import dev.store.api.text.TimeText;
import dev.store.api.tls.Plaintext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options for the connection to Store. They have the same names and environment variables as in the CLI. */
final class StoreOptions {
    private static final String LOCAL_CLUSTER = "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420";

    private final Map<String, String> overrides = new HashMap<>();

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT,...",
            description = "Store members. Default: $STORE_ENDPOINTS, else " + LOCAL_CLUSTER + ".")
    void endpoints(String value) {
        overrides.put("STORE_ENDPOINTS", value);
    }

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "Store namespace. Default: $STORE_NAMESPACE, else `default`.")
    void namespace(String value) {
        overrides.put("STORE_NAMESPACE", value);
    }

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Timeout of each request to Store. Default: $STORE_TIMEOUT, else 5s.")
    void timeout(String value) {
        overrides.put("STORE_TIMEOUT", value);
    }

    @Option(names = "--ca", paramLabel = "FILE", description = "Use TLS, and trust these CAs. Default: $STORE_CA.")
    void ca(String value) {
        overrides.put("STORE_CA", value);
    }

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate. Default: $STORE_CERT.")
    void cert(String value) {
        overrides.put("STORE_CERT", value);
    }

    @Option(names = "--key", paramLabel = "FILE", description = "Key of the client certificate. Default: $STORE_KEY.")
    void key(String value) {
        overrides.put("STORE_KEY", value);
    }

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            description = "Name to expect in the members' certificates. Default: $STORE_SERVER_NAME.")
    void serverName(String value) {
        overrides.put("STORE_SERVER_NAME", value);
    }

    @Option(
            names = "--token",
            paramLabel = "TOKEN|@FILE",
            description = "Authentication token. A file is read again when it changes. Default: $STORE_TOKEN.")
    void token(String value) {
        overrides.put("STORE_TOKEN", value);
    }

    @Option(
            names = "--insecure-plaintext",
            description = "Send the token without TLS, although others on the network can read it."
                    + " Default: $STORE_INSECURE_PLAINTEXT.")
    void insecurePlaintext(boolean value) {
        overrides.put(Plaintext.VARIABLE, Boolean.toString(value));
    }

    StoreClient connect(Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(overrides);
        variables.putIfAbsent("STORE_ENDPOINTS", LOCAL_CLUSTER);
        var builder = StoreClient.builder().environment(variables);
        String timeoutText = variables.getOrDefault("STORE_TIMEOUT", "");
        if (!timeoutText.isEmpty()) {
            Duration timeout = TimeText.parse(timeoutText);
            if (timeout == null) {
                throw new IllegalArgumentException(
                        "--timeout: " + timeoutText + " (expected: " + TimeText.EXPECTED + ")");
            }
            builder.timeout(timeout);
        }
        return builder.build();
    }
}
