package dev.store.api.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.discovery.DescribedCall;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that requests are normalized as in Envoy before routes are matched. */
class RequestNormalizationTest {
    private static boolean matches(TrafficMatch.Builder match, DescribedCall call) {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder().setService("shop");
        policy.addRoutesBuilder().addMatches(match);
        return new RouteMatching(policy.build()).route(call).isPresent();
    }

    private static DescribedCall get(String path) {
        return DescribedCall.of("GET", path);
    }

    @Test
    void pathsAreNormalizedAsByAProxy() {
        Map.of(
                        "//admin/x",
                        "/admin/x",
                        "/x/../admin/x",
                        "/admin/x",
                        "/%61dmin/%2e/x",
                        "/admin/x",
                        "/../a/..",
                        "/",
                        "///.",
                        "//",
                        "/a%2fb/%",
                        "/a%2fb/%",
                        "/.well-known/",
                        "/.well-known/",
                        "/café",
                        "/caf%C3%A9")
                .forEach((sent, normal) ->
                        assertThat(RequestPaths.normalize(sent)).isEqualTo(normal));
    }

    @Test
    void aPrefixThatEndsInADotIsNoDotSegment() {
        assertThat(matches(TrafficMatch.newBuilder().setPathPrefix("/."), get("/.git")))
                .isTrue();
        assertThat(matches(TrafficMatch.newBuilder().setPathPrefix("/."), get("/git")))
                .isFalse();
    }

    @Test
    void pathsAndQueryValuesMatchInEncodedForm() {
        TrafficMatch.Builder match = TrafficMatch.newBuilder().setPath("/café");
        match.addQueryBuilder().setName("mail").setExact("a@b.test");

        assertThat(matches(match, get("/caf%c3%a9?mail=a%40b.test"))).isTrue();
        assertThat(matches(match, get("/caf%C3%A9?mail=a@b.test"))).isTrue();
        assertThat(matches(match, get("/caf%C3%A9?mail=a@bxtest"))).isFalse();
    }

    @Test
    void aCallWithoutAHostIsAddressedToTheService() {
        TrafficMatch.Builder match = TrafficMatch.newBuilder().addHosts("shop");
        match.addHeadersBuilder().setName("Host").setExact("shop");
        match.addHeadersBuilder().setName("x-forwarded-proto").setExact("http");

        assertThat(matches(match, get("/"))).isTrue();
        assertThat(matches(match, get("/").host("shop."))).isTrue();
        assertThat(matches(match, get("/").host("other"))).isFalse();
    }
}
