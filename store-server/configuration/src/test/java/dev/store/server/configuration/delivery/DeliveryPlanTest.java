package dev.store.server.configuration.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigChangeKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.delivery.DeliveryPlan.Trigger;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.CanaryRule;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which versions a subscriber receives. */
class DeliveryPlanTest {
    private static final EntryName ENTRY = new EntryName("default", "g", "n");
    private static final CanaryCandidate CHOSEN = new CanaryCandidate("chosen", null, Map.of());
    private static final CanaryCandidate OTHER = new CanaryCandidate("other", null, Map.of());

    private static EntryVersion version(long number) {
        return new EntryVersion(ConfigEntry.newBuilder().setVersion(number).build(), true);
    }

    private static EntryState state(long newest, long gray, long firstKept) {
        ConfigGrayRule rule = ConfigGrayRule.newBuilder().addInstances("chosen").build();
        return new EntryState(
                ENTRY,
                ConfigRecord.newBuilder()
                        .setLastVersion(Math.max(newest, gray))
                        .setNewestVersion(newest)
                        .setGrayVersion(gray)
                        .setFirstKept(firstKept)
                        .build(),
                1,
                newest == 0 ? null : version(newest),
                gray == 0 ? null : version(gray),
                gray == 0
                        ? null
                        : ConfigGrayRecord.newBuilder().setVersion(gray).build(),
                gray == 0 ? 0 : 1,
                gray == 0 ? null : CanaryRule.of(ENTRY, rule),
                1);
    }

    private static String plan(EntryState state, CanaryCandidate instance, @Nullable Long known, Trigger occasion) {
        DeliveryPlan plan = DeliveryPlan.of(state, instance, known, occasion);
        ConfigChangeKind kind = plan.kind();
        if (kind == null) {
            return "nothing";
        }
        String history = plan.from() == 0 ? "" : plan.from() + ".." + plan.to() + " then ";
        return history + plan.number() + " " + kind.name().substring("CONFIG_CHANGE_KIND_".length());
    }

    @Test
    void aNewSubscriberGetsItsTargetVersion() {
        assertThat(plan(state(3, 0, 1), OTHER, null, Trigger.BEGIN)).isEqualTo("3 PRESENT");
        assertThat(plan(state(3, 4, 1), CHOSEN, null, Trigger.BEGIN)).isEqualTo("4 PRESENT");
        assertThat(plan(state(0, 1, 1), OTHER, null, Trigger.BEGIN)).isEqualTo("nothing");
        assertThat(plan(state(3, 0, 1), OTHER, null, Trigger.CHANGED)).isEqualTo("3 NEXT");
    }

    @Test
    void aResumingSubscriberGetsTheMissedVersionsInOrder() {
        assertThat(plan(state(5, 0, 1), OTHER, 5L, Trigger.BEGIN)).isEqualTo("nothing");
        assertThat(plan(state(5, 0, 1), OTHER, 4L, Trigger.BEGIN)).isEqualTo("5 NEXT");
        assertThat(plan(state(5, 0, 1), OTHER, 2L, Trigger.BEGIN)).isEqualTo("3..4 then 5 NEXT");
        assertThat(plan(state(5, 0, 3), OTHER, 2L, Trigger.BEGIN)).isEqualTo("3..4 then 5 NEXT");
        assertThat(plan(state(5, 0, 4), OTHER, 2L, Trigger.BEGIN)).isEqualTo("5 GAP");
        assertThat(plan(state(5, 8, 1), CHOSEN, 3L, Trigger.BEGIN)).isEqualTo("4..5 then 8 NEXT");
        assertThat(plan(state(5, 8, 1), OTHER, 3L, Trigger.BEGIN)).isEqualTo("4..4 then 5 NEXT");
    }

    @Test
    void anOlderVersionIsMarkedAsReverted() {
        assertThat(plan(state(3, 0, 1), CHOSEN, 4L, Trigger.CHANGED)).isEqualTo("3 REVERTED");
        assertThat(plan(state(3, 0, 1), CHOSEN, 4L, Trigger.BEGIN)).isEqualTo("3 REVERTED");
        assertThat(plan(state(0, 0, 1), CHOSEN, 1L, Trigger.CHANGED)).isEqualTo("0 REVERTED");
    }

    @Test
    void aPromotionSendsNothingToCanarySubscribers() {
        assertThat(plan(state(4, 0, 1), CHOSEN, 4L, Trigger.CHANGED)).isEqualTo("nothing");
        assertThat(plan(state(4, 0, 1), OTHER, 3L, Trigger.CHANGED)).isEqualTo("4 NEXT");
    }

    @Test
    void aLaggingSubscriberGetsTheCurrentStateOnce() {
        assertThat(plan(state(9, 0, 1), OTHER, 3L, Trigger.LAGGED)).isEqualTo("9 LAGGED");
        assertThat(plan(state(9, 0, 1), OTHER, 9L, Trigger.LAGGED)).isEqualTo("nothing");
        assertThat(plan(state(9, 0, 1), OTHER, null, Trigger.LAGGED)).isEqualTo("9 LAGGED");
    }
}
