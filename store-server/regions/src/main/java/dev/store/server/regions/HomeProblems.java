package dev.store.server.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.FormerHome;
import dev.store.api.v1.FormerHome.State;
import dev.store.api.v1.GroupHome;
import dev.store.api.v1.HomeProblem;
import dev.store.server.discovery.regions.GroupHomes;
import dev.store.server.discovery.regions.RegionView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says what an operator must reconcile after the home of a group has moved.
 *
 * @param failures why the last exchange with a region failed, by region
 */
record HomeProblems(RegionView regions, Map<String, StoreException> failures) {
    private static final int MAX_LISTED = 1_000;

    List<HomeProblem> all() {
        return Stream.concat(
                        regions.links().keySet().stream().flatMap(this::ofLink),
                        regions.moved().stream()
                                .sorted(Comparator.comparing(GroupHome::getNamespace)
                                        .thenComparing(GroupHome::getGroup))
                                .flatMap(this::ofGroup))
                .limit(MAX_LISTED)
                .toList();
    }

    private Stream<HomeProblem> ofLink(String region) {
        StoreException failure = failures.get(region);
        boolean copiesGroups = regions.imports().entrySet().stream()
                .anyMatch(one -> one.getKey().region().equals(region)
                        && one.getValue().value().getSelection().getGroupsCount() > 0);
        return failure != null && failure.code() == ErrorCode.PERMISSION_DENIED && copiesGroups
                ? Stream.of(HomeProblem.newBuilder()
                        .setText("region " + region + " would not learn of a detach here: " + cause(region, failure))
                        .build())
                : Stream.empty();
    }

    private Stream<HomeProblem> ofGroup(GroupHome home) {
        Optional<String> source = regions.home(home.getNamespace(), home.getGroup());
        if (source.isPresent()) {
            return source.stream()
                    .filter(region -> GroupHomes.excludes(home, region))
                    .map(region -> problem(home, outdatedSource(home, region))
                            .setRegion(home.getHome())
                            .build());
        } else if (GroupHomes.excludes(home, regions.own())) {
            return Stream.of(problem(home, GroupHomes.refusal(home)).build());
        }
        // Removing the link says that a former home is gone for good.
        return home.getFormerList().stream()
                .map(FormerHome::getRegion)
                .filter(region ->
                        home.getHome().equals(regions.own()) && regions.links().containsKey(region))
                .flatMap(region -> ofFormerHome(home, region));
    }

    private String outdatedSource(GroupHome home, String source) {
        return GroupHomes.subject(home) + " is copied from region " + source + ", but its home moved to region "
                + home.getHome()
                + " at " + GroupHomes.movedAt(home) + "; run " + GroupHomes.command("detach", source, home, "")
                + (home.getHome().equals(regions.own())
                        ? ""
                        : " and " + GroupHomes.command("import", home.getHome(), home, " --replace"));
    }

    private Stream<HomeProblem> ofFormerHome(GroupHome home, String region) {
        State state = GroupHomes.state(home, region);
        if (state != State.STATE_UNCONFIRMED && state != State.STATE_READ_ONLY) {
            return Stream.empty();
        }
        StoreException failure = failures.get(region);
        String there = state == State.STATE_READ_ONLY
                ? " has confirmed that it refuses writes, but not that it copies the group"
                : " has not confirmed that, and may still accept writes"
                        + (failure == null ? "" : " (" + cause(region, failure) + ")");
        String text = "the home of " + GroupHomes.subject(home) + " moved here at " + GroupHomes.movedAt(home)
                + "; region " + region + there
                + "; run " + GroupHomes.command("import", regions.own(), home, " --replace")
                + " there, or give the group back with "
                + GroupHomes.command("import", region, home, " --replace") + " here";
        return Stream.of(problem(home, text)
                .setUnconfirmed(state == State.STATE_UNCONFIRMED)
                .setRegion(region)
                .build());
    }

    private String cause(String region, StoreException failure) {
        return failure.code() == ErrorCode.PERMISSION_DENIED
                ? "the link's credential needs a role named " + RegionExchanges.role(regions.own()) + " in " + region
                : SourceClients.explain(region, failure);
    }

    private static HomeProblem.Builder problem(GroupHome home, String text) {
        return HomeProblem.newBuilder()
                .setNamespace(home.getNamespace())
                .setGroup(home.getGroup())
                .setText(text);
    }
}
