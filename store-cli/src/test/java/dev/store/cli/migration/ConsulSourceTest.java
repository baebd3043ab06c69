package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/** Tests the reading of a Consul that denies every request. */
class ConsulSourceTest {

    @Test
    void aHiddenCatalogIsNotSkipped() throws IOException {
        HttpServer consul = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        consul.createContext("/", exchange -> {
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_FORBIDDEN, -1);
            exchange.close();
        });
        consul.start();
        Server server = new Server(
                "consul",
                Server.parse("source", "127.0.0.1", consul.getAddress().getPort()),
                null,
                "",
                () -> "",
                30_000);
        try (ConsulSource source = new ConsulSource(server, "")) {
            assertThatThrownBy(() -> source.includeCatalog(catalog -> fail("the catalog is hidden")))
                    .hasMessageContainingAll("ACLs hide nodes or services", "--no-catalog");
        } finally {
            consul.stop(0);
        }
    }
}
