package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.CallerKinds;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.PermissionMatrix;
import dev.store.server.testing.RawHttp;
import dev.store.server.testing.TestAccessControl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that each HTTP route allows exactly the callers that {@link PermissionMatrix} lists, however its path is spelled. */
class HttpPermissionMatrixTest extends OneNode {
    private final PermissionMatrix table = new PermissionMatrix();
    private final RawHttp http = new RawHttp(node());

    @Test
    void eachRouteAllowsTheCallersInTheTable() throws IOException {
        CallerKinds callers = new CallerKinds(TestAccessControl.enforce(node()));
        List<String> wrong = new ArrayList<>();

        for (String path : paths()) {
            if (table.isTestedElsewhere(path)) {
                continue;
            }
            String query = path.equals("/autoscaling") ? "?service=web" : "";
            callers.grantAndRevoke();
            List<Boolean> passed = new ArrayList<>();
            for (String caller : CallerKinds.ALL) {
                passed.add(RawHttp.isAllowed(http.send("GET", path + query, caller, "")));
            }
            wrong.add(table.compare(path, passed));
        }

        assertThat(wrong).hasSizeGreaterThan(2);
        assertThat(wrong.stream().filter(line -> !line.isEmpty())).isEmpty();
    }

    @Test
    void noOtherSpellingOfAPathBypassesAuthorization() throws IOException {
        TestAccessControl permissions = TestAccessControl.enforce(node());
        assertThat(permissions).isNotNull();
        String range = "{\"key\":\"" + "YQ==" + "\"}";

        for (String path : List.of(
                "//metrics",
                "/metrics/",
                "/metrics;a=b",
                "/%6detrics",
                "/METRICS",
                "/health/../metrics",
                "/health/%2e%2e/metrics",
                "/health%2f..%2fmetrics",
                "/v3/../metrics",
                "/metrics?x=/health",
                "http://other/metrics")) {
            assertThat(http.send("GET", path, CallerKinds.ANONYMOUS, ""))
                    .as(path)
                    .doesNotContain(" 200 ", "etcd_server");
        }
        for (String path : List.of(
                "//v3/kv/range",
                "/v3//kv/range",
                "/v3/kv/range/",
                "/v3/kv;a=b/range",
                "/v3/kv%2frange",
                "/V3/KV/range",
                "/v3/auth/../kv/range",
                "/v3beta/kv/range")) {
            assertThat(http.send("POST", path, CallerKinds.ANONYMOUS, range))
                    .as(path)
                    .doesNotContain(" 200 ");
        }
    }

    /** The routes that the port itself lists in its 404 response. */
    private List<String> paths() throws IOException {
        Matcher expected = Pattern.compile("expected: one of ([^)]*)\\)")
                .matcher(http.send("GET", "/none-such", CallerKinds.ANONYMOUS, ""));
        assertThat(expected.find()).isTrue();
        return List.of(expected.group(1).split(", "));
    }
}
