package dev.store.server.discovery.regions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import dev.store.api.v1.GroupHome;
import dev.store.seeds.Cases;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that regions agree on a group's home, in whichever order they learn of its moves. */
class GroupHomesTest {
    private static final List<String> REGIONS = List.of("ap", "eu", "us");

    @Test
    void allOrdersOfMergingGiveTheSameHomeAndEveryOtherClaimantIsNamed() {
        Cases.run(300, random -> {
            Map<String, GroupHome> known = new TreeMap<>(Maps.toMap(REGIONS, _ -> GroupHome.getDefaultInstance()));
            Set<String> claimants = new HashSet<>();
            for (int step = 0; step < 8; step++) {
                String own = Cases.oneOf(random, REGIONS);
                String other = Cases.oneOf(random, REGIONS);
                if (step > 0 && random.nextBoolean()) {
                    known.merge(own, Objects.requireNonNull(known.get(other)), GroupHomes::merge);
                } else {
                    claimants.add(own);
                    known.put(
                            own,
                            GroupHomes.move(Objects.requireNonNull(known.get(own)), other, own, random.nextInt(3)));
                }
            }
            List<GroupHome> results = Collections2.permutations(known.values()).stream()
                    .map(order -> order.stream().reduce(GroupHomes::merge).orElseThrow())
                    .distinct()
                    .toList();
            assertThat(results).hasSize(1);
            GroupHome agreed = results.getFirst();
            assertThat(GroupHomes.merge(agreed, agreed)).isEqualTo(agreed);
            assertThat(claimants).allMatch(region -> GroupHomes.names(agreed, region));
            assertThat(REGIONS)
                    .filteredOn(region -> !GroupHomes.excludes(agreed, region))
                    .hasSize(1);
        });
    }

    @Test
    void ofTwoDetachesFromTheSameHomeTheEarlierOneWins() {
        GroupHome none = GroupHome.getDefaultInstance();
        assertThat(GroupHomes.merge(GroupHomes.move(none, "eu", "ap", 2), GroupHomes.move(none, "eu", "us", 1))
                        .getHome())
                .isEqualTo("us");
    }
}
