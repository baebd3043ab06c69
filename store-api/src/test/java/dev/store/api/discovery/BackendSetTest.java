package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficPolicy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the load-balancing algorithms and outlier ejection, with fixed seeds and a fake clock. */
class BackendSetTest {
    private long nowNanos = 1;

    private BackendSet set(Balancing balancing, ServicePolicy policy, ServiceInstance... instances) {
        return set(options(balancing), policy, instances);
    }

    private BalancerOptions options(Balancing balancing) {
        return new BalancerOptions(balancing, "", "", "", new SplittableRandom(42), () -> nowNanos);
    }

    private static BackendSet set(BalancerOptions options, ServicePolicy policy, ServiceInstance... instances) {
        BackendSet set = new BackendSet(options);
        set.update(state(false, instances), policy);
        return set;
    }

    private static ServiceState state(boolean isProtected, ServiceInstance... instances) {
        return new ServiceState("s", 1, true, List.of(instances), isProtected, false, 1);
    }

    private static ServiceInstance instance(String id) {
        return instance(id, 0, "", HealthStatus.HEALTH_STATUS_PASSING);
    }

    private static ServiceInstance instance(String id, int weight, String zone, HealthStatus status) {
        return new ServiceInstance(InstanceState.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setService("s")
                        .setNode("n")
                        .setId(id)
                        .setWeight(weight)
                        .setZone(zone))
                .setStatus(status)
                .build());
    }

    private String next(BackendSet set) {
        return next(set, "");
    }

    private String next(BackendSet set, String key) {
        Backend backend = Objects.requireNonNull(set.begin(key));
        set.end(backend, true, 1_000);
        return backend.instance().id();
    }

    private Map<String, Integer> spread(BackendSet set, int calls) {
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < calls; i++) {
            counts.merge(next(set), 1, Integer::sum);
        }
        return counts;
    }

    private static final ServicePolicy NONE = ServicePolicy.getDefaultInstance();

    @Test
    void roundRobinGivesEachTheSame() {
        assertThat(spread(set(Balancing.ROUND_ROBIN, NONE, instance("a"), instance("b"), instance("c")), 300))
                .isEqualTo(Map.of("a", 100, "b", 100, "c", 100));
    }

    @Test
    void randomSelectionIsUniform() {
        assertThat(spread(set(Balancing.RANDOM, NONE, instance("a"), instance("b"), instance("c")), 30_000)
                        .values())
                .allSatisfy(count -> assertThat(count).isBetween(9_700, 10_300));
    }

    @Test
    void weightsAreKeptExactlyAndSmoothly() {
        BackendSet set = set(
                Balancing.WEIGHTED,
                NONE,
                instance("a", 5, "", HealthStatus.HEALTH_STATUS_PASSING),
                instance("b", 1, "", HealthStatus.HEALTH_STATUS_PASSING),
                instance("c", 1, "", HealthStatus.HEALTH_STATUS_PASSING));
        for (int i = 0; i < 100; i++) {
            assertThat(spread(set, 7)).isEqualTo(Map.of("a", 5, "b", 1, "c", 1));
        }
    }

    @Test
    void changedWeightsApplyImmediately() {
        BackendSet set = set(
                Balancing.WEIGHTED,
                NONE,
                instance("a", 10_000, "", HealthStatus.HEALTH_STATUS_PASSING),
                instance("b", 100, "", HealthStatus.HEALTH_STATUS_PASSING));
        spread(set, 49);

        set.update(
                state(
                        false,
                        instance("a", 1, "", HealthStatus.HEALTH_STATUS_PASSING),
                        instance("b", 1, "", HealthStatus.HEALTH_STATUS_PASSING)),
                NONE);

        assertThat(spread(set, 20)).isEqualTo(Map.of("a", 10, "b", 10));
    }

    @Test
    void processesThatMakeOneCallEachSpreadToo() {
        SplittableRandom random = new SplittableRandom(3);
        for (Balancing balancing : Balancing.values()) {
            Map<String, Integer> first = new TreeMap<>();
            for (int i = 0; i < 300; i++) {
                BalancerOptions options = new BalancerOptions(balancing, "", "", "", random, () -> nowNanos);
                first.merge(next(set(options, NONE, instance("a"), instance("b"), instance("c"))), 1, Integer::sum);
            }
            assertThat(first.values())
                    .as("%s", balancing)
                    .hasSize(3)
                    .allSatisfy(count -> assertThat(count).isGreaterThan(50));
        }
    }

    @Test
    void anUnresponsiveInstanceIsCalledOnlyOccasionally() {
        BackendSet set = set(Balancing.PEAK_EWMA, NONE, instance("a"), instance("b"), instance("hangs"));
        int hanging = 0;
        for (int i = 0; i < 1_000; i++) {
            Backend backend = Objects.requireNonNull(set.begin(""));
            nowNanos += 1_000_000;
            if (backend.instance().id().equals("hangs")) {
                hanging++;
            } else {
                set.end(backend, true, 1_000_000);
            }
        }
        assertThat(hanging).isBetween(1, 10);
    }

    @Test
    void aBurstDoesNotAllGoToANewInstance() {
        BackendSet set = set(Balancing.PEAK_EWMA, NONE, instance("a"), instance("b"));
        spread(set, 20);
        set.update(state(false, instance("a"), instance("b"), instance("new")), NONE);
        Map<String, Integer> inFlight = new TreeMap<>();
        for (int i = 0; i < 300; i++) {
            inFlight.merge(Objects.requireNonNull(set.begin("")).instance().id(), 1, Integer::sum);
        }
        assertThat(inFlight.get("new")).isBetween(1, 150);
    }

    @Test
    void aStartingInstanceIsNotCalledEvenUnderProtection() {
        ServiceInstance starting =
                new ServiceInstance(instance("new", 0, "", HealthStatus.HEALTH_STATUS_CRITICAL).state().toBuilder()
                        .addChecks(CheckState.newBuilder().setName("ready").setNeverWell(true))
                        .build());
        BackendSet set = new BackendSet(options(Balancing.ROUND_ROBIN));
        set.update(state(true, instance("a", 0, "", HealthStatus.HEALTH_STATUS_CRITICAL), starting), NONE);

        assertThat(spread(set, 10)).isEqualTo(Map.of("a", 10));
    }

    @Test
    void aNewProcessDoesNotInheritAnEjection() {
        BackendSet set = set(Balancing.ROUND_ROBIN, NONE, instance("a"), instance("b"), instance("c"));
        fail(set, "a", 5);
        assertThat(spread(set, 30)).doesNotContainKey("a");

        InstanceState.Builder elsewhere = instance("a").state().toBuilder();
        elsewhere.getInstanceBuilder().setAddress("10.0.0.9");
        set.update(state(false, new ServiceInstance(elsewhere.build()), instance("b"), instance("c")), NONE);

        assertThat(spread(set, 30)).containsEntry("a", 10);
    }

    @Test
    void anInstanceWithCallsInFlightGetsFewerCalls() {
        BackendSet set = set(Balancing.LEAST_REQUESTS, NONE, instance("a"), instance("b"));
        Backend stuck = Objects.requireNonNull(set.begin(""));

        assertThat(spread(set, 100))
                .hasSize(1)
                .doesNotContainKey(stuck.instance().id());
    }

    @Test
    void slowOneGetsFewCallsAndThePeakFades() {
        BackendSet set = set(Balancing.PEAK_EWMA, NONE, instance("a"), instance("b"));
        for (int i = 0; i < 20; i++) {
            Backend backend = Objects.requireNonNull(set.begin(""));
            set.end(backend, true, backend.instance().id().equals("a") ? 500_000_000 : 1_000_000);
        }

        assertThat(spread(set, 100)).isEqualTo(Map.of("b", 100));
        nowNanos += TimeUnit.MINUTES.toNanos(5);
        assertThat(spread(set, 100)).containsKey("a");
    }

    @Test
    void equalKeysMapToTheSameInstanceAndFewMoveOnRemoval() {
        ServiceInstance[] five = {instance("a"), instance("b"), instance("c"), instance("d"), instance("e")};
        BackendSet set = set(Balancing.CONSISTENT_HASH, NONE, five);
        Map<String, String> homes = new TreeMap<>();
        for (int i = 0; i < 1_000; i++) {
            homes.put("key" + i, next(set, "key" + i));
        }
        homes.forEach((key, home) -> assertThat(next(set, key)).isEqualTo(home));
        Map<String, Integer> shares = new TreeMap<>();
        homes.values().forEach(home -> shares.merge(home, 1, Integer::sum));
        assertThat(shares.values())
                .hasSize(5)
                .allSatisfy(share -> assertThat(share).isBetween(120, 290));

        set.update(state(false, five[0], five[1], five[3], five[4]), NONE);

        homes.forEach((key, home) -> {
            if (!home.equals("c")) {
                assertThat(next(set, key)).isEqualTo(home);
            }
        });
    }

    /** The instance of each of 20,000 keys, where the instances a, b, c and so on have these weights. */
    private List<String> homes(int... weights) {
        ServiceInstance[] instances = IntStream.range(0, weights.length)
                .mapToObj(
                        i -> instance(Character.toString('a' + i), weights[i], "", HealthStatus.HEALTH_STATUS_PASSING))
                .toArray(ServiceInstance[]::new);
        BackendSet set = set(Balancing.CONSISTENT_HASH, NONE, instances);
        return IntStream.range(0, 20_000).mapToObj(i -> next(set, "key" + i)).toList();
    }

    private static double percent(List<String> homes, String id) {
        return 100.0 * homes.stream().filter(id::equals).count() / homes.size();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10, 100, 10_000})
    void equalWeightsShareKeysEvenly(int weight) {
        List<String> homes = homes(weight, weight, weight, weight);

        assertThat(List.of("a", "b", "c", "d"))
                .allSatisfy(id -> assertThat(percent(homes, id)).isBetween(20.0, 30.0));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50, 100, 3_000})
    void keysAreSharedInProportionToWeights(int weight) {
        assertThat(percent(homes(weight, 3 * weight), "b")).isBetween(69.0, 81.0);
    }

    @Test
    void addingOrReweightingAnInstanceMovesKeysOnlyToIt() {
        List<String> before = homes(1, 1, 2);

        for (int weight : new int[] {1, 5, 100, 10_000}) {
            List<String> added = homes(1, 1, 2, weight);
            List<String> raised = homes(1, 1, 2 + weight / 2);
            for (int i = 0; i < before.size(); i++) {
                assertThat(added.get(i)).isIn(before.get(i), "d");
                assertThat(raised.get(i)).isIn(before.get(i), "c");
            }
        }
    }

    /** Old and new clients of one service must agree. Released clients take the next point, with one for each unit of weight. */
    @Test
    void usualWeightsGiveTheSameInstancesAsInReleasedClients() {
        int[] weights = {100, 100, 250, 1_000};
        TreeMap<Long, String> ring = new TreeMap<>();
        for (int i = 0; i < weights.length; i++) {
            String id = Character.toString('a' + i);
            for (int point = 0; point < weights[i]; point++) {
                ring.put(Hashing.hash(instance(id).name() + "#" + point), id);
            }
        }

        assertThat(homes(weights))
                .isEqualTo(IntStream.range(0, 20_000)
                        .mapToObj(i -> Objects.requireNonNullElse(
                                        ring.ceilingEntry(Hashing.hash("key" + i)), ring.firstEntry())
                                .getValue())
                        .toList());
    }

    @Test
    void aHotKeyOverloadsNoInstance() {
        BackendSet set =
                set(Balancing.CONSISTENT_HASH, NONE, instance("a"), instance("b"), instance("c"), instance("d"));
        Map<String, Integer> inFlight = new TreeMap<>();
        List<Backend> called = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            called.add(Objects.requireNonNull(set.begin("hot")));
            inFlight.merge(called.get(i).instance().id(), 1, Integer::sum);
        }

        // A quarter above the fair share of 25, rounded up.
        assertThat(inFlight.values()).allSatisfy(count -> assertThat(count).isLessThanOrEqualTo(32));

        called.forEach(backend -> set.end(backend, true, 1));
        assertThat(set.begin("hot"))
                .as("its usual instance, which has capacity again")
                .isSameAs(called.get(0));
        assertThat(set.begin("hot"))
                .as("one of two calls is too much for one of four")
                .isNotSameAs(called.get(0));
    }

    @Test
    void theLocalZoneIsPreferredWhileItIsHealthy() {
        ServiceInstance a = instance("a", 0, "z1", HealthStatus.HEALTH_STATUS_PASSING);
        ServiceInstance b = instance("b", 0, "z2", HealthStatus.HEALTH_STATUS_PASSING);
        BackendSet set = set(options(Balancing.ROUND_ROBIN).inZone("z1", ""), NONE, a, b);
        assertThat(spread(set, 10)).isEqualTo(Map.of("a", 10));

        set.update(state(false, instance("a", 0, "z1", HealthStatus.HEALTH_STATUS_CRITICAL), b), NONE);
        assertThat(spread(set, 10)).isEqualTo(Map.of("b", 10));

        set.update(
                state(false, a, b),
                ServicePolicy.newBuilder().setNoZonePreference(true).build());
        assertThat(spread(set, 10)).isEqualTo(Map.of("a", 5, "b", 5));
    }

    @Test
    void criticalOnesAreCalledOnlyUnderProtection() {
        ServiceInstance sick = instance("a", 0, "", HealthStatus.HEALTH_STATUS_CRITICAL);
        BackendSet set = set(Balancing.ROUND_ROBIN, NONE, sick);
        assertThat(set.begin("")).isNull();

        set.update(state(true, sick), NONE);
        assertThat(next(set)).isEqualTo("a");
    }

    @Test
    void failuresInARowEjectForALongerTimeEachTime() {
        ServicePolicy policy = ServicePolicy.newBuilder()
                .setOutliers(
                        OutlierPolicy.newBuilder().setConsecutiveFailures(3).setEjectionMs(1_000))
                .build();
        BackendSet set = set(Balancing.ROUND_ROBIN, policy, instance("a"), instance("b"), instance("c"));
        for (int round = 0; round < 6; round++) {
            fail(set, "a", 3);
            assertThat(spread(set, 100)).doesNotContainKey("a");
            long ejectionMs = 1_000L << Math.min(round, 4);
            nowNanos += TimeUnit.MILLISECONDS.toNanos(ejectionMs - 1);
            assertThat(spread(set, 100)).doesNotContainKey("a");
            nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
            assertThat(spread(set, 100)).containsKey("a");
        }
    }

    private void fail(BackendSet set, String id, int times) {
        int failed = 0;
        while (failed < times) {
            Backend backend = Objects.requireNonNull(set.begin(""));
            boolean hit = backend.instance().id().equals(id);
            set.end(backend, !hit, 1_000);
            failed += hit ? 1 : 0;
        }
    }

    @Test
    void errorRateEjectsAlsoWithoutFailuresInARow() {
        BackendSet set = set(Balancing.ROUND_ROBIN, NONE, instance("a"), instance("b"));
        for (int i = 0; i < 60; i++) {
            Backend backend = Objects.requireNonNull(set.begin(""));
            boolean fails = backend.instance().id().equals("a") && i % 4 < 2;
            set.end(backend, !fails, 1_000);
        }

        assertThat(spread(set, 20)).isEqualTo(Map.of("b", 20));
    }

    @Test
    void neverMoreThanTheAllowedShareIsEjectedAndNeverAll() {
        BackendSet set = set(Balancing.ROUND_ROBIN, NONE, instance("a"), instance("b"), instance("c"), instance("d"));
        for (int i = 0; i < 100; i++) {
            Backend backend = Objects.requireNonNull(set.begin(""));
            set.end(backend, false, 1_000);
        }
        Set<String> left = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            Backend backend = Objects.requireNonNull(set.begin(""));
            left.add(backend.instance().id());
        }
        assertThat(left).hasSize(2);

        BackendSet alone = set(Balancing.ROUND_ROBIN, NONE, instance("a"));
        for (int i = 0; i < 20; i++) {
            alone.end(Objects.requireNonNull(alone.begin("")), false, 1_000);
        }
        assertThat(next(alone)).isEqualTo("a");
    }

    @Test
    void thePolicyOverridesTheCallersAlgorithm() {
        BackendSet set = set(Balancing.RANDOM, NONE, instance("a"), instance("b"));
        set.update(
                state(false, instance("a"), instance("b")),
                ServicePolicy.newBuilder()
                        .setBalancing(dev.store.api.v1.Balancing.BALANCING_ROUND_ROBIN)
                        .build());

        assertThat(spread(set, 10)).isEqualTo(Map.of("a", 5, "b", 5));
    }

    private int percentOf(String id, BackendSet set) {
        return (int) IntStream.range(0, 10_000)
                        .filter(_ -> next(set).equals(id))
                        .count()
                / 100;
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROUND_ROBIN", "RANDOM", "WEIGHTED"})
    void aNewInstanceReachesItsShareDuringTheSlowStart(Balancing balancing) {
        BackendSet set = set(balancing, NONE, instance("old"));
        nowNanos += 100_000_000_000L;
        ServiceState both = state(false, instance("new"), instance("old"));
        set.update(both, NONE);
        assertThat(percentOf("new", set)).isBetween(7, 11);
        nowNanos += 10_000_000_000L;
        assertThat(percentOf("new", set)).isBetween(48, 52);
        set.update(both, NONE, TrafficPolicy.newBuilder().setSlowStartMs(20_000).build());
        assertThat(percentOf("new", set)).isBetween(31, 35);
    }

    @Test
    void anUnreachableInstanceIsAvoidedForLongerEachTimeUnlessItRegistersAgain() {
        ServiceInstance reserve = new ServiceInstance(
                instance("far").state().toBuilder().setReserve(true).build());
        BackendSet set = set(Balancing.WEIGHTED, NONE, instance("a"), reserve);
        for (long seconds : new long[] {2, 4, 8}) {
            Backend called = Objects.requireNonNull(set.begin(""));
            assertThat(called.instance().id()).isEqualTo("a");
            set.endUnreachable(called);
            nowNanos += seconds * 1_000_000_000 - 1;
            assertThat(percentOf("far", set)).isEqualTo(100);
            nowNanos++;
        }
        set.endUnreachable(Objects.requireNonNull(set.begin("")));
        set.update(
                state(
                        false,
                        new ServiceInstance(instance("a").state().toBuilder()
                                .setModRevision(9)
                                .build()),
                        reserve),
                NONE);
        assertThat(percentOf("a", set)).isEqualTo(100);
    }
}
