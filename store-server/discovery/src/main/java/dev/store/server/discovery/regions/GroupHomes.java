package dev.store.server.discovery.regions;

import dev.store.api.v1.FormerHome;
import dev.store.api.v1.FormerHome.State;
import dev.store.api.v1.GroupHome;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The rules for the home of a detached group. {@link #merge} is commutative, associative and idempotent, so all regions that can reach
 * each other agree on one home, in whichever order they learn of the moves.
 */
public final class GroupHomes {
    /** Two regions can detach in the same epoch. The clocks only decide which of them wins, and not whether they agree. */
    private static final Comparator<GroupHome> PRECEDENCE = Comparator.comparingLong(GroupHome::getEpoch)
            .thenComparing(Comparator.comparingLong(GroupHome::getMovedAtMs).reversed())
            .thenComparing(GroupHome::getHome);

    private static final Comparator<FormerHome> PROGRESS =
            Comparator.comparingLong(FormerHome::getEpoch).thenComparingInt(FormerHome::getStateValue);

    private GroupHomes() {}

    /** Begins a new epoch, in which the group has moved from one region to another. */
    public static GroupHome move(GroupHome before, String from, String to, long nowMs) {
        long epoch = before.getEpoch() + 1;
        return with(
                before.toBuilder()
                        .setHome(to)
                        .setEpoch(epoch)
                        .setMovedAtMs(nowMs)
                        .build(),
                Stream.concat(withHome(before), Stream.of(former(from, epoch, State.STATE_UNCONFIRMED))));
    }

    public static GroupHome merge(GroupHome one, GroupHome other) {
        return with(PRECEDENCE.compare(one, other) >= 0 ? one : other, Stream.concat(withHome(one), withHome(other)));
    }

    /** Raises the state of a former home. */
    public static GroupHome advance(GroupHome home, String region, State state) {
        long epoch = find(home, region).map(FormerHome::getEpoch).orElse(home.getEpoch());
        return with(home, Stream.concat(home.getFormerList().stream(), Stream.of(former(region, epoch, state))));
    }

    /** The state of a region that has lost the group; unspecified for any other. */
    public static State state(GroupHome home, String region) {
        return find(home, region)
                .filter(_ -> !home.getHome().equals(region))
                .map(FormerHome::getState)
                .orElse(State.STATE_UNSPECIFIED);
    }

    public static boolean names(GroupHome home, String region) {
        return home.getHome().equals(region) || find(home, region).isPresent();
    }

    /** Whether a region must leave the writes to another one. */
    public static boolean excludes(GroupHome home, String region) {
        return home.getEpoch() > 0 && !home.getHome().equals(region) && state(home, region) != State.STATE_SPLIT;
    }

    /** What a region that is neither the home nor a copy tells its users. */
    public static String refusal(GroupHome home) {
        return subject(home) + " is read-only here, because its home moved to region " + home.getHome() + " at "
                + movedAt(home) + "; to copy it from there, run "
                + command("import", home.getHome(), home, " --replace")
                + "; to take it back, run " + command("detach", home.getHome(), home, "")
                + ", with --split if each region should keep its own";
    }

    public static String subject(GroupHome home) {
        return "group " + home.getGroup() + " of namespace " + home.getNamespace();
    }

    public static Instant movedAt(GroupHome home) {
        return Instant.ofEpochMilli(home.getMovedAtMs()).truncatedTo(ChronoUnit.SECONDS);
    }

    /** A command of {@code store region} for the group, in quotes. */
    public static String command(String verb, String region, GroupHome home, String options) {
        return "\"store region " + verb + " " + region + " -n " + home.getNamespace() + " --group " + home.getGroup()
                + options + "\"";
    }

    private static Optional<FormerHome> find(GroupHome home, String region) {
        return home.getFormerList().stream()
                .filter(former -> former.getRegion().equals(region))
                .findAny();
    }

    /** A home counts as a former one too, in case its claim loses. */
    private static Stream<FormerHome> withHome(GroupHome home) {
        return Stream.concat(
                home.getFormerList().stream(),
                home.getEpoch() == 0
                        ? Stream.empty()
                        : Stream.of(former(home.getHome(), home.getEpoch(), State.STATE_UNCONFIRMED)));
    }

    private static GroupHome with(GroupHome home, Stream<FormerHome> former) {
        Map<String, FormerHome> latest = new TreeMap<>();
        former.forEach(one -> latest.merge(one.getRegion(), one, BinaryOperator.maxBy(PROGRESS)));
        return home.toBuilder().clearFormer().addAllFormer(latest.values()).build();
    }

    private static FormerHome former(String region, long epoch, State state) {
        return FormerHome.newBuilder()
                .setRegion(region)
                .setEpoch(epoch)
                .setState(state)
                .build();
    }
}
