package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.testing.CallerKinds;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.PermissionMatrix;
import dev.store.server.testing.RawHttp;
import dev.store.server.testing.TestAccessControl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each Consul route requires the same permissions as the calls behind it. */
@Tag("slow")
class ConsulPermissionsTest extends OneNode {
    @Test
    void eachRouteRequiresThePermissionsOfItsCalls() throws IOException {
        CallerKinds callers = new CallerKinds(TestAccessControl.enforce(node()));
        PermissionMatrix table = new PermissionMatrix();
        RawHttp http = new RawHttp(node());
        Map<String, ConsulRoutes.Route> routes =
                new TreeMap<>(ConsulPaths.table().routes());
        List<String> wrong = new ArrayList<>();

        for (var route : routes.entrySet()) {
            for (HttpMethod method : route.getValue().methods()) {
                callers.grantAndRevoke();
                List<Boolean> passed = new ArrayList<>();
                for (String caller : CallerKinds.ALL) {
                    String path = "/v1/" + route.getKey()
                            + (route.getKey().endsWith("/") ? name(route.getKey(), caller) : "");
                    passed.add(RawHttp.isAllowed(http.send(
                            method.name(), path + "?enable=true&recurse=true", caller, body(route.getKey(), caller))));
                }
                wrong.add(table.compare("/v1/" + route.getKey() + ":" + method, passed));
            }
        }

        assertThat(wrong).isNotEmpty();
        assertThat(wrong.stream().filter(line -> !line.isEmpty())).isEmpty();
    }

    private static String name(String route, String caller) {
        if (route.equals("health/state/")) {
            return "any";
        }
        return route.startsWith("session/") && !route.equals("session/node/")
                ? SessionId.random().text()
                : caller;
    }

    private static String body(String route, String name) {
        return route.equals("txn")
                ? "[{\"KV\":{\"Verb\":\"get\",\"Key\":\"NAME\"}}]".replace("NAME", name)
                : ("{\"Name\":\"NAME\",\"ID\":\"NAME\",\"ServiceID\":\"NAME\",\"Node\":\"NAME\",\"Address\":\"10.0.0.1\","
                                + "\"Service\":{\"Service\":\"NAME\",\"ID\":\"NAME\"},\"CheckID\":\"NAME\","
                                + "\"Status\":\"passing\",\"TTL\":\"60s\"}")
                        .replace("NAME", name);
    }
}
