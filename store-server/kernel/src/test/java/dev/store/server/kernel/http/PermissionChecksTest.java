package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpResponse;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.settings.ClientSettings;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.testing.EventLoops;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests that an HTTP route that checks no permission is denied, unless it is declared public. */
class PermissionChecksTest extends OneNode {
    private static final Endpoint ANY = new Endpoint("127.0.0.1", 0);

    @Test
    void aRouteThatChecksNothingIsDenied() throws Exception {
        TestAccessControl.enforce(node());
        Authorizer authorizer = Authorizer.of(node().server().replica());
        List<String> denials = new CopyOnWriteArrayList<>();
        authorizer.add((caller, method, reason, enforced) -> denials.add(caller.principal() + " " + method));
        Duration keepalive = Duration.ofSeconds(30);
        ClientSettings settings = new ClientSettings(ANY, ANY, 10, 10, keepalive, keepalive, keepalive);

        try (EventLoops loops = new EventLoops();
                HttpServer server = new HttpPort(new GrpcPort(settings, loops.group(), 1 << 20, authorizer), () -> true)
                        .add((routes, store) -> routes.add("/forgotten", (context, request) -> HttpResponse.of("data"))
                                .addPublic("/public", (context, request) -> HttpResponse.of("data")))
                        .start(ANY)) {
            assertThat(get(server, "/forgotten")).startsWith("403 ").contains("names nothing");
            assertThat(get(server, "/public")).isEqualTo("200 data");
            TestCluster.await("the report of the denial", () -> !denials.isEmpty());
            assertThat(denials).containsExactly("token:root GET /forgotten");
        }
    }

    private static String get(HttpServer server, String path) throws Exception {
        var response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                                .header("Authorization", "Bearer " + TestAccessControl.secret("root"))
                                .build(),
                        BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
