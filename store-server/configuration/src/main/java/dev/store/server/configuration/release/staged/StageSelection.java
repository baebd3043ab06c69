package dev.store.server.configuration.release.staged;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.store.api.Limits;
import dev.store.api.plan.HealthGate;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReleaseInstance;
import dev.store.api.v1.ConfigStage;
import dev.store.server.peer.v1.ReleaseSubscriber;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Chooses the instances of a stage. A count applies to each changed entry, so that no entry reaches a later stage untested. A percentage
 * applies to each service's subscribers of each entry, so that every service tries the release before all its instances get it.
 *
 * <p>A count is also an upper limit for an entry that no instance has tried. If instances share an entry, and each has another one of its
 * own, the stage therefore takes several <em>rounds</em>.
 */
final class StageSelection {
    /** All subscriptions of one instance. */
    private record Candidate(ConfigReleaseInstance state, BitSet entries) {
        Candidate merge(Candidate other) {
            BitSet both = (BitSet) entries.clone();
            both.or(other.entries);
            return new Candidate(
                    state.toBuilder()
                            .setReady(state.getReady() && other.state.getReady())
                            .build(),
                    both);
        }
    }

    /** A failure shows best on an instance that is in order now, whose health Store knows, and that has many of the entries. */
    private static final Comparator<Candidate> PREFERRED = Comparator.comparing(
                    (Candidate one) -> !one.state.getReady())
            .thenComparing(one -> one.state.getHealth() != ConfigHealth.CONFIG_HEALTH_HEALTHY)
            .thenComparingInt(one -> -one.entries.cardinality())
            .thenComparing(one -> one.state.getId());

    private final List<Candidate> candidates;

    StageSelection(List<ReleaseSubscriber> subscribers) {
        Map<String, Candidate> byId = new HashMap<>();
        for (ReleaseSubscriber subscriber : subscribers) {
            ConfigReceipt status = subscriber.getStatus();
            ConfigReleaseInstance state = ConfigReleaseInstance.newBuilder()
                    .setId(status.getInstance().getId())
                    .setHealth(status.getHealth())
                    .setReady(HealthGate.hasTarget(status) && status.getHealth() != ConfigHealth.CONFIG_HEALTH_CRITICAL)
                    .build();
            byId.merge(
                    state.getId(),
                    new Candidate(state, BitSet.valueOf(subscriber.getEntries().asReadOnlyByteBuffer())),
                    Candidate::merge);
        }
        candidates = byId.values().stream().sorted(PREFERRED).toList();
    }

    /** The number of entries that any instance subscribes to. */
    int coveredEntries() {
        BitSet all = new BitSet();
        candidates.forEach(one -> all.or(one.entries));
        return all.cardinality();
    }

    /** Whether an instance subscribes that is not among these. */
    boolean hasOthers(List<ConfigReleaseInstance> instances) {
        Set<String> ids = instances.stream().map(ConfigReleaseInstance::getId).collect(Collectors.toSet());
        return !candidates.stream().allMatch(one -> ids.contains(one.state.getId()));
    }

    /** The instances that must pass the next round of a stage. They include those of the earlier rounds and stages. */
    List<ConfigReleaseInstance> of(ConfigStage stage, List<ConfigReleaseInstance> earlier) {
        Map<String, ConfigReleaseInstance> chosen = new LinkedHashMap<>();
        earlier.forEach(instance -> chosen.put(instance.getId(), instance));
        Collection<List<Candidate>> pools = stage.hasPercent()
                ? candidates.stream()
                        .collect(Collectors.groupingBy(one -> HealthGate.service(one.state.getId())))
                        .values()
                : List.of(candidates);
        pools.forEach(pool -> choose(stage, pool, chosen));
        // An instance that has passed a stage is in order now, whatever it was before.
        candidates.forEach(one -> chosen.computeIfPresent(one.state.getId(), (_, _) -> one.state));
        return chosen.values().stream().limit(Limits.CONFIG_STAGE_INSTANCES).toList();
    }

    /** An instance that is not in order would hold the stage, so it is chosen only for an entry that no instance has tested. */
    private void choose(ConfigStage stage, List<Candidate> pool, Map<String, ConfigReleaseInstance> chosen) {
        Multiset<Integer> subscribers = HashMultiset.create();
        Multiset<Integer> selected = HashMultiset.create();
        BitSet tested = new BitSet();
        for (Candidate one : candidates) {
            if (one.state.getReady() || chosen.containsKey(one.state.getId())) {
                tested.or(one.entries);
            }
        }
        pool.forEach(one -> one.entries.stream().forEach(subscribers::add));
        pool.stream()
                .filter(one -> chosen.containsKey(one.state.getId()))
                .forEach(one -> one.entries.stream().forEach(selected::add));
        Set<Integer> tried = Set.copyOf(selected.elementSet());
        IntPredicate full =
                entry -> !stage.hasPercent() && !tried.contains(entry) && selected.count(entry) >= stage.getInstances();
        for (Candidate one : pool) {
            IntPredicate needed = entry -> one.state.getReady()
                    ? selected.count(entry)
                            < (stage.hasPercent()
                                    ? Math.ceilDiv(subscribers.count(entry) * stage.getPercent(), 100)
                                    : stage.getInstances())
                    : !tested.get(entry);
            if (!chosen.containsKey(one.state.getId())
                    && one.entries.stream().anyMatch(needed)
                    && one.entries.stream().noneMatch(full)) {
                chosen.put(one.state.getId(), one.state);
                one.entries.stream().forEach(selected::add);
                tested.or(one.entries);
            }
        }
    }
}
