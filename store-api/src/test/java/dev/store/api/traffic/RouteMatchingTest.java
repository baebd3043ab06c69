package dev.store.api.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficStep;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficValueMatch;
import dev.store.seeds.Cases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests route matching, weighted targets, subsets and effective rules. */
class RouteMatchingTest {
    private record TestCall(String method, String host, String path, Map<String, String> headers)
            implements TrafficCall {
        @Override
        public @Nullable String header(String name) {
            return headers.get(name);
        }
    }

    private static TestCall get(String path) {
        return new TestCall("GET", "shop.example.com:8443", path, Map.of("x-canary", "yes"));
    }

    private static boolean matches(TrafficMatch.Builder match, TestCall call) {
        TrafficRoute route = TrafficRoute.newBuilder().addMatches(match).build();
        return new RouteMatching(TrafficPolicy.newBuilder().addRoutes(route).build())
                .route(call)
                .isPresent();
    }

    private static TrafficMatch.Builder match() {
        return TrafficMatch.newBuilder();
    }

    private static TrafficValueMatch.Builder canary() {
        return TrafficValueMatch.newBuilder().setName("X-Canary");
    }

    @Test
    void pathsMatchWholeByPrefixOrByExpressionAndNeverWithTheQuery() {
        assertThat(matches(match().setPath("/pay"), get("/pay?now=1"))).isTrue();
        assertThat(matches(match().setPath("/pay"), get("/pay/1"))).isFalse();
        assertThat(matches(match().setPathPrefix("/pay"), get("/pay/1"))).isTrue();
        assertThat(matches(match().setPathRegex("/pay/[0-9]+"), get("/pay/17"))).isTrue();
        assertThat(matches(match().setPathRegex("/pay"), get("/pay/17"))).isFalse();
    }

    @Test
    void hostsMatchWithoutPortAndWhateverTheirCase() {
        assertThat(matches(match().addHosts("SHOP.example.com"), get("/"))).isTrue();
        assertThat(matches(match().addHosts("*.example.com"), get("/"))).isTrue();
        assertThat(matches(match().addHosts("example.com"), get("/"))).isFalse();
        assertThat(matches(match().addHosts("*.shop.example.com"), get("/"))).isFalse();
    }

    @Test
    void headersMatchByValueAndOneThatIsAbsentMatchesOnlyWhereItMayBe() {
        TestCall without = new TestCall("GET", "", "/", Map.of());

        assertThat(matches(match().addHeaders(canary().setExact("yes")), get("/")))
                .isTrue();
        assertThat(matches(match().addHeaders(canary().setExact("yes").setInvert(true)), get("/")))
                .isFalse();
        assertThat(matches(match().addHeaders(canary().setExact("no").setInvert(true)), get("/")))
                .isTrue();
        assertThat(matches(match().addHeaders(canary().setExact("no").setInvert(true)), without))
                .isFalse();
        assertThat(matches(match().addHeaders(canary()), without)).isFalse();
        assertThat(matches(match().addHeaders(canary().setPresent(false)), without))
                .isTrue();
    }

    @Test
    void parametersOfTheQueryMatchAsTheyAreWritten() {
        TrafficValueMatch.Builder beta = TrafficValueMatch.newBuilder().setName("beta");

        assertThat(matches(match().addQuery(beta.setExact("1")), get("/?a=b&beta=1")))
                .isTrue();
        assertThat(matches(match().addQuery(beta.setExact("1")), get("/?beta=11")))
                .isFalse();
        assertThat(matches(match().addQuery(beta.setExact("1")), get("/"))).isFalse();
    }

    @Test
    void eachStepSaysWhyItsRouteDecidesOrDoesNot() {
        TrafficPolicy policy = TrafficPolicy.newBuilder()
                .addRoutes(TrafficRoute.newBuilder().setName("beta").addMatches(match().setPathPrefix("/v2")))
                .addRoutes(TrafficRoute.newBuilder().addMatches(match().addMethods("GET")))
                .addRoutes(TrafficRoute.newBuilder())
                .build();

        List<TrafficStep> steps = new RouteMatching(policy).steps(get("/v1/a"));

        assertThat(steps)
                .extracting(TrafficStep::getRoute, TrafficStep::getMatched, TrafficStep::getReason)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(
                                "beta", false, "path is \"/v1/a\" (expected: begins with \"/v2\")"),
                        org.assertj.core.groups.Tuple.tuple("routes[1]", true, "method is GET"));
    }

    private static TrafficMatch randomMatch(Random random) {
        return match().setPathPrefix(Cases.oneOf(random, List.of("", "/a", "/b", "/a/b")))
                .addAllMethods(Cases.oneOf(random, List.of(List.<String>of(), List.of("GET"), List.of("POST"))))
                .build();
    }

    private static TrafficPolicy policyOf(List<List<TrafficMatch>> routes) {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder();
        routes.forEach(matches -> policy.addRoutesBuilder().addAllMatches(matches));
        return policy.build();
    }

    @Test
    void theFirstRouteThatMatchesAloneDecides() {
        List<TrafficPolicy> edges = new ArrayList<>(List.of(policyOf(List.of()), policyOf(List.of(List.of()))));
        for (String prefix : List.of("", "/a/b")) {
            TrafficMatch.Builder match = match().setPathPrefix(prefix);
            edges.add(policyOf(List.of(List.of(match.build()))));
            edges.add(policyOf(List.of(List.of(match.addMethods("POST").build()))));
        }

        Cases.check(
                300,
                edges,
                random -> policyOf(Cases.listOf(random, 5, () -> Cases.listOf(random, 3, () -> randomMatch(random)))),
                RouteMatchingTest::checkFirstMatchDecides);
    }

    private static void checkFirstMatchDecides(TrafficPolicy policy) {
        for (String path : List.of("/", "/a", "/a/b/c", "/b")) {
            TestCall call = get(path);
            TrafficRoute expected = policy.getRoutesList().stream()
                    .filter(route -> new RouteMatching(
                                    TrafficPolicy.newBuilder().addRoutes(route).build())
                            .route(call)
                            .isPresent())
                    .findFirst()
                    .orElse(null);
            RouteMatching matching = new RouteMatching(policy);

            assertThat(matching.route(call).orElse(null)).isEqualTo(expected);
            List<TrafficStep> steps = matching.steps(call);
            assertThat(steps.stream().filter(TrafficStep::getMatched)).hasSize(expected == null ? 0 : 1);
            assertThat(steps.stream().limit(Math.max(0, steps.size() - 1))).noneMatch(TrafficStep::getMatched);
        }
    }

    @Test
    void eachTargetGetsItsShareOfAHundredCalls() {
        IntStream.rangeClosed(0, 100).forEach(RouteMatchingTest::checkShare);
    }

    private static void checkShare(int first) {
        TrafficRoute route = TrafficRoute.newBuilder()
                .addTargets(TrafficTarget.newBuilder().setSubset("new").setWeight(first))
                .addTargets(TrafficTarget.newBuilder().setSubset("old").setWeight(100 - first))
                .build();

        long toNew = IntStream.range(0, TrafficShares.WHOLE)
                .filter(point -> TrafficShares.target(route, point)
                        .orElseThrow()
                        .getSubset()
                        .equals("new"))
                .count();

        assertThat(toNew).isEqualTo(first);
    }

    @Test
    void anInstanceIsInASubsetIfItMatchesEveryField() {
        TrafficSubset subset = TrafficSubset.newBuilder()
                .setVersion("2.0")
                .addTags("fast")
                .putMetadata("team", "pay")
                .build();

        assertThat(TrafficShares.isIn(subset, "2.0", Set.of("fast", "eu"), Map.of("team", "pay", "a", "b")))
                .isTrue();
        assertThat(TrafficShares.isIn(subset, "2.1", Set.of("fast"), Map.of("team", "pay")))
                .isFalse();
        assertThat(TrafficShares.isIn(subset, "2.0", Set.of(), Map.of("team", "pay")))
                .isFalse();
        assertThat(TrafficShares.isIn(subset, "2.0", Set.of("fast"), Map.of())).isFalse();
    }

    @Test
    void aRouteKeepsTheRulesOfThePolicyThatItDoesNotReplace() {
        TrafficRules rules = TrafficRules.newBuilder()
                .setTimeoutMs(500)
                .setRetry(TrafficRetry.newBuilder().setAttempts(3))
                .build();
        TrafficPolicy policy = TrafficPolicy.newBuilder().setRules(rules).build();
        TrafficRoute streaming = TrafficRoute.newBuilder()
                .setRules(TrafficRules.newBuilder().setTimeoutMs(0))
                .build();

        assertThat(RouteRules.of(policy, null)).isEqualTo(rules);
        assertThat(RouteRules.of(policy, streaming))
                .isEqualTo(rules.toBuilder().setTimeoutMs(0).build());
    }
}
