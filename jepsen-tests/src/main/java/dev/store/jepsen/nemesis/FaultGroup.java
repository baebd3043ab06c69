package dev.store.jepsen.nemesis;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The values of {@code --fault}: groups of faults that the nemesis injects during one run. */
public enum FaultGroup {
    /** No faults. */
    NONE,
    /** Processes are killed. */
    KILL(Fault.KILL_LEADER, Fault.KILL_ONE, Fault.KILL_MAJORITY, Fault.KILL_ALL),
    /** Processes are paused and resumed. */
    PAUSE(Fault.PAUSE_LEADER, Fault.PAUSE_ONE, Fault.PAUSE_MAJORITY, Fault.PAUSE_ALL),
    /** Network partitions. */
    PARTITION(Fault.CUT_LEADER, Fault.CUT_ONE, Fault.CUT_HALVES, Fault.CUT_RING, Fault.CUT_ONE_WAY),
    /** One member reaches only its clients, for longer than their sessions last. */
    CUT_OFF(Fault.CUT_OFF_LEADER, Fault.CUT_OFF_FOLLOWER),
    /** Two members consider themselves the leader. */
    STALE_LEADER(Fault.STALE_LEADER),
    /** Partitions that come and go in quick succession, and packet loss. */
    FLAPPING(Fault.CUT_FLAPPING, Fault.LOSE_PACKETS),
    /** Slow, reset and blackholed connections. */
    SLOW_NET(Fault.SLOW_LINKS, Fault.NARROW_LINKS, Fault.RESET_LINKS, Fault.DEAD_LINKS),
    /** One port of one node is blocked. */
    BLOCKED_PORT(Fault.BLOCK_CLIENT_PORT, Fault.BLOCK_RAFT_PORT, Fault.BLOCK_FOLLOWER_PORT),
    /** A member delays heartbeats, so the leader must extend leases. */
    HEARTBEATS(Fault.DELAY_HEARTBEATS),
    /** Wall clocks jump. */
    CLOCK(Fault.JUMP_CLOCKS, Fault.STROBE_CLOCK, Fault.START_WITH_WRONG_CLOCK),
    /** Syncs are slow or fail. */
    SYNC(Fault.SLOW_SYNCS, Fault.FAIL_SYNC),
    /** The disk of the leader or of a follower hangs. */
    HUNG_DISK(Fault.HANG_LEADER_DISK, Fault.HANG_FOLLOWER_DISK),
    /** A disk is full. */
    DISK_FULL(Fault.FILL_DISK),
    /** Power loss. */
    POWER(Fault.POWER_LOSS_ONE, Fault.POWER_LOSS_ALL),
    /** Files of one node are corrupted. */
    CORRUPTION(Fault.FLIP_BYTES, Fault.ZERO_BLOCK, Fault.TRUNCATE_FILE),
    /** A file of the running leader is damaged. */
    DAMAGED_FILE(Fault.DAMAGE_TABLE_FILE),
    /** A majority returns with empty disks. */
    EMPTY_DISKS(Fault.EMPTY_DISKS),
    /** A torn write at the end of a Raft log. */
    TORN_TAIL(Fault.TEAR_LOG),
    /** Members are added, removed and replaced. */
    MEMBERSHIP(Fault.REPLACE_MEMBER, Fault.ADD_AND_REMOVE_MEMBER, Fault.OLD_DISK),
    /** Leadership transfers. */
    TRANSFER(Fault.TRANSFER_LEADER),
    /** Rolling restarts. */
    ROLLING(Fault.ROLLING_RESTART),
    /** A follower is killed while it catches up from a snapshot. */
    SNAPSHOT(Fault.KILL_IN_SNAPSHOT),
    /** Data directories are moved, and addresses change. */
    MOVE(Fault.MOVE_FOLDER, Fault.MOVE_ADDRESS, Fault.MOVE_ALL_ADDRESSES),
    /** Copies of data directories run next to their originals. */
    COPY(Fault.COPY_ONE, Fault.COPY_ALL),
    /** Faults that are hard with a large state: members that need a full snapshot, and bulk deletions. */
    LARGE(Fault.REPLACE_MEMBER, Fault.KILL_IN_SNAPSHOT, Fault.DELETE_MUCH, Fault.EXPIRE_MUCH),
    /** Clients are killed, are paused, or exceed the connection limit. */
    CLIENTS(Fault.KILL_CLIENT, Fault.STALL_CLIENT, Fault.CROWD),
    /** Two or three faults at the same time, including faults of single connections. */
    COMBINED(Fault.OVERLAP_TWO, Fault.OVERLAP_THREE, Fault.RESEND_TO_STALLED_DISK),
    /**
     * The cluster is restored from a snapshot. Only for workloads whose checkers know which writes a restore may lose.
     */
    RESTORE(Fault.RESTORE_SNAPSHOT),
    /** Only the leader is killed. For campaigns. */
    KILL_LEADER(Fault.KILL_LEADER),
    /** Only power loss on all nodes at once. For campaigns. */
    POWER_ALL(Fault.POWER_LOSS_ALL),
    /** Every fault that this machine supports, except a restore, which loses writes. */
    ALL(Arrays.stream(Fault.values())
            .filter(fault -> fault != Fault.RESTORE_SNAPSHOT)
            .toArray(Fault[]::new));

    @SuppressWarnings("ImmutableEnumChecker") // immutable
    private final List<Fault> faults;

    FaultGroup(Fault... faults) {
        this.faults = List.of(faults);
    }

    /** The faults that this machine supports. {@link #ALL} may get a subset; any other group gets all or none. */
    public List<Fault> faults() {
        Set<Capability> missing = missing();
        return faults.stream()
                .filter(fault -> fault.capabilities().stream().noneMatch(missing::contains))
                .toList();
    }

    /**
     * Whether the test matrix includes this group. It omits the single-fault groups for campaigns, which other groups
     * cover.
     */
    public boolean inMatrix() {
        return switch (this) {
            case KILL_LEADER, POWER_ALL -> false;
            default -> true;
        };
    }

    /** The capabilities that the cluster needs for these faults. */
    public Set<Capability> capabilities() {
        return faults().stream()
                .flatMap(fault -> fault.capabilities().stream())
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Capability.class)));
    }

    /** The reason why this machine cannot inject some of these faults, or an empty string if it can inject all. */
    public String unavailableReason() {
        return missing().stream().map(Capability::unavailableReason).sorted().collect(Collectors.joining("; "));
    }

    /** The name on the command line. */
    public String cliName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses a name. Throws IllegalArgumentException with the list of valid names. */
    public static FaultGroup of(String cliName) {
        return Arrays.stream(values())
                .filter(group -> group.cliName().equals(cliName))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("fault: " + cliName + " (expected: one of "
                        + Arrays.stream(values()).map(FaultGroup::cliName).collect(Collectors.joining(", ")) + ")"));
    }

    private Set<Capability> missing() {
        return faults.stream()
                .flatMap(fault -> fault.capabilities().stream())
                .distinct()
                .filter(need -> !need.unavailableReason().isEmpty())
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Capability.class)));
    }
}
