package dev.store.harness;

import dev.store.api.client.StoreClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration with which clients verify the nodes' certificates. The expected server name is fixed, because
 * each run creates a new network with new addresses.
 *
 * @param caBundle the CA bundle
 */
public record TlsConfig(Path caBundle) {
    static final String SERVER_NAME = "localhost";
    /** The number of node names in the certificate. No run has more nodes, including those that join later. */
    private static final int NODES = 20;

    /** The TLS configuration for connecting to a node, or null if the node has TLS turned off. */
    static @Nullable TlsConfig of(Node node) {
        return List.of("", "off").contains(node.setting("tls.mode"))
                ? null
                : new TlsConfig(Path.of(node.setting("tls.authorities")));
    }

    /** Creates certificates in a new directory with {@code store cert}, and returns node settings that require TLS. */
    public static Map<String, String> settings() {
        try {
            Path directory = Files.createTempDirectory("store-jepsen-certificates-");
            directory.toFile().deleteOnExit();
            StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of());
            String names = String.join(
                    ",",
                    IntStream.rangeClosed(1, NODES)
                            .mapToObj(i -> "n" + i + ".member.store")
                            .toList());
            run(store, "cert", "ca", "--dir", directory.toString());
            run(store, "cert", "node", "n1", "--address", names, "--dir", directory.toString());
            return Map.of(
                    "tls.mode", "require",
                    "tls.certificate", directory.resolve("n1.pem").toString(),
                    "tls.key", directory.resolve("n1-key.pem").toString(),
                    "tls.authorities", directory.resolve("ca.pem").toString());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create certificates", e);
        }
    }

    private static void run(StoreCommand store, String... arguments) {
        StoreCommand.Result result = store.run(arguments);
        if (result.exitCode() != 0) {
            throw new HarnessException("store " + List.of(arguments) + ": " + result.output());
        }
    }

    /** The environment variables that configure the {@code store} command with these endpoints and TLS settings. */
    static Map<String, String> environment(@Nullable TlsConfig tls, String endpoints) {
        Map<String, String> environment = new TreeMap<>(Map.of("STORE_ENDPOINTS", endpoints));
        if (tls != null) {
            environment.put("STORE_CA", tls.caBundle.toString());
            environment.put("STORE_SERVER_NAME", SERVER_NAME);
        }
        return environment;
    }

    /** Configures a Java client with these TLS settings. */
    static StoreClientBuilder apply(@Nullable TlsConfig tls, StoreClientBuilder builder) {
        return tls == null ? builder : builder.authorities(tls.caBundle).serverName(SERVER_NAME);
    }
}
