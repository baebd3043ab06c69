package dev.store.server.mesh.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.server.configuration.ConfigModule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a traffic policy is parsed on publication and when it is loaded from storage. */
class PolicyDraftTest {
    private final PolicyParser parser = new PolicyParser(ConfigModule.trees());
    private final List<String> notes = new ArrayList<>();

    private TrafficPolicy draft(String yaml) {
        return parser.readDraft("shop", ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(yaml), notes::add);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/files(/[a-z0-9]{1,64}){1,20}", "((a{10}){10}|b){11,}", "(a{40})(?i){40}", "\\pL{1000}"})
    void anExpressionThatProxiesRejectIsRefusedButStillReadFromStorage(String regex) {
        String yaml = "routes: [{match: {headers: [{name: a, regex: '" + regex + "'}]}}]";

        assertThatThrownBy(() -> draft(yaml)).hasMessageContaining("routes[0].matches[0].headers[0].regex");
        assertThat(PolicyWarnings.of(parser.read("shop", ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(yaml))))
                .singleElement()
                .asString()
                .startsWith("routes[0].matches[0] is left out for proxies");
    }

    @ParameterizedTest
    @ValueSource(strings = {"(a{31}){32}", "a{1000}b{1000}", "(\\x{100}[{50}]\\Q{50}\\E){50}", "/u/\\pL{1,255}"})
    void anExpressionWithinTheLimitsOfProxiesIsAccepted(String regex) {
        assertThat(ProxyRegex.problem(regex)).isNull();
    }

    @Test
    void expressionsThatAreTooMuchWorkTogetherAreRefused() {
        String routes = IntStream.range(0, 200)
                .mapToObj(i -> "{match: {pathRegex: '/(a{1000}){19}" + i + "'}}")
                .collect(Collectors.joining(", "));

        assertThatThrownBy(() -> draft("routes: [" + routes + "]"))
                .hasMessageContaining("checking the traffic policy of shop needs more than");
    }

    @Test
    void aStoredExpressionWhoseSizeEarlierReleasesMissedIsStillRead() {
        String yaml = "routes: [{match: {pathRegex: '/\\Q[\\E" + "a{1000}".repeat(21) + "'}}]";

        assertThatThrownBy(() -> draft(yaml)).hasMessageContaining("more than 20000 parts");
        assertThat(parser.read("shop", ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(yaml))
                        .getRoutesCount())
                .isEqualTo(1);
    }

    @Test
    void textFieldsKeepWhatWasWrittenWhileNumbersAreStillRead() {
        TrafficRoute route = draft("""
                routes:
                  - match: {headers: [{name: x-bank, exact: 0042, invert: True}]}
                    requestHeaders: {set: {a: True, b: +49301234, c: 0x1F, d: .5}}
                    target: {weight: 0x64}
                """).getRoutes(0);

        assertThat(route.getMatches(0).getHeaders(0).getExact()).isEqualTo("0042");
        assertThat(route.getMatches(0).getHeaders(0).getInvert()).isTrue();
        assertThat(route.getRequestHeaders().getSetMap())
                .isEqualTo(Map.of("a", "True", "b", "+49301234", "c", "0x1F", "d", ".5"));
        assertThat(route.getTargets(0).getWeight()).isEqualTo(100);
    }

    @Test
    void aStoredPolicyThatReliesOnTheOldReadingOfNumbersIsStillRead() {
        String yaml = "{subsets: [{name: 01, version: 1}], routes: [{target: {subset: 1}}]}";

        assertThatThrownBy(() -> draft(yaml)).hasMessageContaining("routes[0].targets[0].subset");
        assertThat(parser.read("shop", ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(yaml))
                        .getSubsets(0)
                        .getName())
                .isEqualTo("1");
    }

    @Test
    void zeroPercentTurnsOffAndOtherZerosAreNoted() {
        TrafficPolicy policy = draft("""
                ejection: {maxPercent: 0}
                retry: {attempts: 2, budgetPercent: 0}
                routes: [{match: {path: /a}, mirror: {service: copy, percent: 0%}}, {mirror: {service: copy}}]
                """);

        assertThat(policy.getRoutesList()).extracting(TrafficRoute::hasMirror).containsExactly(false, true);
        assertThat(policy.getEjection().getAfterFailures()).isNegative();
        assertThat(notes).singleElement().asString().startsWith("retry.budgetPercent: 0 selects the default");
    }

    @Test
    void aPolicyThatWouldExhaustTheClustersOrTheMemoryOfAProxyIsRefused() {
        String regexes = items(30, i -> "{match: {pathRegex: '/" + i + "\\pL{250}'}}");
        String targets = items(
                40,
                i -> "{match: {path: /" + i + "}, targets: [{weight: 100}, "
                        + items(30, j -> "{service: s" + i + "-" + j + ", weight: 0}") + "]}");

        assertThatThrownBy(() -> draft("routes: [" + regexes + "]"))
                .hasMessageContaining("instructions (expected: at most");
        assertThatThrownBy(() -> draft("routes: [" + targets + "]")).hasMessageContaining("1201 distinct targets");
    }

    private static String items(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(", "));
    }

    @Test
    void aPolicyThatWouldFloodTheSharedRouteTableIsRefused() {
        String hosts = items(1_000, i -> "h" + i);
        String routes = IntStream.range(0, 200)
                .mapToObj(i -> "{match: {path: /some/long/path/" + i + "}}")
                .collect(Collectors.joining(", "));

        assertThatThrownBy(() -> draft("routes: [" + routes + ", {match: {hosts: [" + hosts + "]}}]"))
                .hasMessageContaining("expected: fewer hosts or routes");
    }
}
