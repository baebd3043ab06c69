package dev.store.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.CallerKinds;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.PermissionMatrix;
import dev.store.server.testing.TestAccessControl;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that each Eureka route requires the same permissions as the calls behind it. */
class EurekaPermissionsTest extends OneNode {
    private static final List<String> REQUESTS = List.of(
            "/eureka/apps:GET",
            "/eureka/apps/delta:GET",
            "/eureka/apps/web:GET",
            "/eureka/apps/web:POST",
            "/eureka/apps/web/i:GET",
            "/eureka/apps/web/i:PUT",
            "/eureka/apps/web/i:DELETE",
            "/eureka/instances/i:GET",
            "/eureka/vips/web:GET");

    private static final String FORM = """
            {"instance":{"instanceId":"other","hostName":"h","app":"web","ipAddr":"10.0.0.1",
            "dataCenterInfo":{"name":"MyOwn"}}}""";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void eachRouteRequiresThePermissionsOfItsCalls() throws IOException, InterruptedException {
        CallerKinds callers = new CallerKinds(TestAccessControl.enforce(node()));
        PermissionMatrix table = new PermissionMatrix();
        List<String> wrong = new ArrayList<>();

        callers.grantAndRevoke();
        for (String request : REQUESTS) {
            String[] parts = request.split(":", -1);
            List<Boolean> passed = new ArrayList<>();
            for (String caller : CallerKinds.ALL) {
                passed.add(passes(parts[1], parts[0], caller));
            }
            wrong.add(table.compare(request, passed));
        }

        assertThat(wrong.stream().filter(line -> !line.isEmpty())).isEmpty();
    }

    private boolean passes(String method, String path, String caller) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node().server().clientPort() + path))
                .method(method, BodyPublishers.ofString(method.equals("POST") ? FORM : ""));
        if (!caller.equals(CallerKinds.ANONYMOUS)) {
            request.header("Authorization", "Bearer " + TestAccessControl.secret(caller));
        }
        int status = client.send(request.build(), BodyHandlers.discarding()).statusCode();
        return status != 401 && status != 403;
    }
}
