package dev.store.cli.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A process that runs one instance of the demo service {@code payments}. It serves HTTP, keeps itself registered, and
 * charges the fee from its version of the configuration.
 */
public final class PaymentsProcess {
    static final String SERVICE = "payments";
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

    private PaymentsProcess() {}

    /**
     * Runs until standard input is closed or the process is killed.
     *
     * @param arguments the cluster's endpoints, the namespace, the instance name, the zone and the configuration entry
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        String name = arguments[2];
        String zone = arguments[3];
        String entry = arguments[4];
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        try (StoreClient store = StoreClient.builder()
                        .environment(System.getenv())
                        .endpoints(arguments[0])
                        .namespace(arguments[1])
                        .build();
                LiveConfig config = store.config()
                        .follow()
                        .entry(entry)
                        .as(Identity.of(name).label("zone", zone))
                        .open()) {
            if (!config.await(Duration.ofSeconds(30))) {
                throw new IllegalStateException(
                        "configuration: " + entry + " was not received within 30 s (expected: a reachable cluster)");
            }
            http.createContext("/charge", exchange -> charge(exchange, name, config, entry));
            http.start();
            RegisteredInstance registered = store.services()
                    .register(Registration.of(SERVICE, "host-" + name, name)
                            .address("127.0.0.1")
                            .port("http", http.getAddress().getPort())
                            .zone(zone)
                            .ttl(TIME_TO_LIVE)
                            .deregisterAfter(Duration.ofSeconds(10)))
                    .join();
            System.out.println("ready " + name + " " + http.getAddress().getPort());
            // The pipe closes when the demo exits or is killed, and this process then exits too.
            while (System.in.read() >= 0) {
                // The demo writes nothing to the pipe.
            }
            registered.close();
        } finally {
            http.stop(0);
        }
    }

    private static void charge(HttpExchange exchange, String name, LiveConfig config, String entry) throws IOException {
        String fee = config.values(entry).string("fee", "unknown");
        byte[] response = (name + " charged a fee of " + fee).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, response.length);
        exchange.getResponseBody().write(response);
        exchange.close();
    }
}
