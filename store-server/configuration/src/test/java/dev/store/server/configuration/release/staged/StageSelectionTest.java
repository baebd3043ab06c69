package dev.store.server.configuration.release.staged;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReleaseInstance;
import dev.store.api.v1.ConfigStage;
import dev.store.server.peer.v1.ReleaseSubscriber;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which instances a stage selects. */
class StageSelectionTest {
    private static final ConfigStage ONE =
            ConfigStage.newBuilder().setInstances(1).build();

    private static ReleaseSubscriber subscriber(String id, ConfigHealth health, int... entries) {
        BitSet bits = new BitSet();
        IntStream.of(entries).forEach(bits::set);
        return ReleaseSubscriber.newBuilder()
                .setStatus(ConfigReceipt.newBuilder()
                        .setInstance(ConfigInstance.newBuilder().setId(id))
                        .setHealth(health))
                .setEntries(ByteString.copyFrom(bits.toByteArray()))
                .build();
    }

    private static ReleaseSubscriber healthy(String id, int... entries) {
        return subscriber(id, ConfigHealth.CONFIG_HEALTH_HEALTHY, entries);
    }

    private static List<String> ids(List<ConfigReleaseInstance> instances) {
        return Lists.transform(instances, ConfigReleaseInstance::getId);
    }

    private static ConfigStage percent(int percent) {
        return ConfigStage.newBuilder().setPercent(percent).build();
    }

    @Test
    void aCountTestsEveryEntryOnThatManyInstances() {
        assertThat(ids(new StageSelection(List.of(healthy("a/h/1", 0), healthy("b/h/1", 0), healthy("b/h/2", 0)))
                        .of(ONE, List.of())))
                .containsExactly("a/h/1");
        assertThat(ids(new StageSelection(List.of(healthy("a/h/1", 0), healthy("b/h/1", 0, 1), healthy("c/h/1", 2)))
                        .of(ONE, List.of())))
                .containsExactly("b/h/1", "c/h/1");
    }

    @Test
void anEntryThatNoInstanceHasTriedReachesNoMoreThanTheCount() {
StageSelection selection = new StageSelection(List.of(healthy("a/h/1", 0, 1), healthy("b/h/1", 0, 2), healthy("b/h/2", 0, 2), healthy("c/h/1", 0, 3)));
List<ConfigReleaseInstance> first = selection.of(ONE, List.of());
List<ConfigReleaseInstance> second = selection.of(ONE, first);

assertThat(ids(first)).containsExactly("a/h/1");
assertThat(ids(second)).containsExactly("a/h/1", "b/h/1", "c/h/1");
assertThat(selection.of(ONE, second)).isEqualTo(second);
}

@Test
    void aPercentageIsRoundedUpForEachServiceAndKeepsTheEarlierInstances() {
        StageSelection selection = new StageSelection(Stream.concat(
                        IntStream.range(10, 31).mapToObj(i -> healthy("a/h/" + i, 0)),
                        Stream.of(healthy("b/h/1", 0), healthy("b/h/2", 0)))
                .toList());

        assertThat(ids(selection.of(
                        percent(10),
                        List.of(ConfigReleaseInstance.newBuilder()
                                .setId("a/h/30")
                                .build()))))
                .containsExactlyInAnyOrder("a/h/30", "a/h/10", "a/h/11", "b/h/1");
    }

    @Test
    void aCriticalInstanceIsChosenOnlyForAnEntryThatNoOtherOneHas() {
        ReleaseSubscriber critical = subscriber("a/h/1", ConfigHealth.CONFIG_HEALTH_CRITICAL, 0);
        ReleaseSubscriber unregistered = subscriber("a/h/2", ConfigHealth.CONFIG_HEALTH_UNSPECIFIED, 0);
        StageSelection mixed = new StageSelection(List.of(critical, unregistered, healthy("a/h/3", 0)));

        assertThat(ids(mixed.of(ONE, List.of()))).containsExactly("a/h/3");
        assertThat(ids(mixed.of(percent(100), List.of()))).containsExactly("a/h/3", "a/h/2");
        assertThat(ids(new StageSelection(List.of(critical)).of(ONE, List.of())))
                .containsExactly("a/h/1");
    }
}
