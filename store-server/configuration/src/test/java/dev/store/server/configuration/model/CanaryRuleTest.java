package dev.store.server.configuration.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigGrayRule;
import dev.store.server.configuration.model.names.CanaryAddresses;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which instances a canary rule selects. */
class CanaryRuleTest {
    private static final String ENTRY = "g/n";

    private static boolean chooses(ConfigGrayRule.Builder rule, CanaryCandidate instance) {
        return new CanaryRule("default", ENTRY, rule.build()).selects(instance);
    }

    private static CanaryCandidate at(String address) {
        return new CanaryCandidate("i", CanaryAddresses.address("address", address), Map.of());
    }

    private static long chosen(String entry, int percent) {
        CanaryRule rule = new CanaryRule(
                "default",
                entry,
                ConfigGrayRule.newBuilder().setPercent(percent).build());
        return IntStream.range(0, 10_000)
                .filter(i -> rule.selects(new CanaryCandidate("instance-" + i, null, Map.of())))
                .count();
    }

    @Test
    void aPercentageIsAccurateAndAHigherOneIncludesIt() {
        assertThat(chosen(ENTRY, 100)).isEqualTo(10_000);
        assertThat(chosen(ENTRY, 10)).isBetween(900L, 1_100L);
        CanaryRule ten = new CanaryRule(
                "default", ENTRY, ConfigGrayRule.newBuilder().setPercent(10).build());
        CanaryRule twenty = new CanaryRule(
                "default", ENTRY, ConfigGrayRule.newBuilder().setPercent(20).build());
        for (int i = 0; i < 1_000; i++) {
            CanaryCandidate instance = new CanaryCandidate("i" + i, null, Map.of());
            assertThat(!ten.selects(instance) || twenty.selects(instance)).isTrue();
        }
    }

    @Test
    void theHashStaysAsItIs() {
        // Later releases must select the same instances. The values come from an independent implementation.
        assertThat(CanaryRule.bucket("")).isEqualTo(42);
        assertThat(CanaryRule.bucket("default/g/n/a")).isEqualTo(91);
        assertThat(CanaryRule.bucket("default/g/n/instance-1")).isEqualTo(25);
    }

    @Test
    void addressesAreChosenByRange() {
        ConfigGrayRule.Builder rule =
                ConfigGrayRule.newBuilder().addCidrs("10.1.0.0/16").addCidrs("fd00::/8");

        assertThat(chooses(rule, at("10.1.255.1"))).isTrue();
        assertThat(chooses(rule, at("10.2.0.1"))).isFalse();
        assertThat(chooses(rule, at("fd12::1"))).isTrue();
        assertThat(chooses(rule, at("fe80::1"))).isFalse();
        assertThat(chooses(rule, CanaryCandidate.UNKNOWN)).isFalse();
        assertThat(chooses(ConfigGrayRule.newBuilder().addCidrs("10.1.2.3"), at("10.1.2.3")))
                .isTrue();
        assertThat(chooses(ConfigGrayRule.newBuilder().addCidrs("10.1.2.3/31"), at("10.1.2.2")))
                .isTrue();
        assertThat(chooses(ConfigGrayRule.newBuilder().addCidrs("0.0.0.0/0"), at("10.1.2.2")))
                .isTrue();
    }

    @Test
    void allPartsOfARuleMustMatch() {
        ConfigGrayRule.Builder rule =
                ConfigGrayRule.newBuilder().addInstances("a").addInstances("b").putLabels("zone", "1");

        assertThat(chooses(rule, new CanaryCandidate("a", null, Map.of("zone", "1", "x", "y"))))
                .isTrue();
        assertThat(chooses(rule, new CanaryCandidate("a", null, Map.of("zone", "2"))))
                .isFalse();
        assertThat(chooses(rule, new CanaryCandidate("c", null, Map.of("zone", "1"))))
                .isFalse();
    }

    @Test
    void anInstanceWithoutAnIdIsNeverSelectedByPercentage() {
        assertThat(chooses(ConfigGrayRule.newBuilder().setPercent(100), CanaryCandidate.UNKNOWN))
                .isFalse();
    }
}
