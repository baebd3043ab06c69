package dev.store.jepsen.nemesis;

import java.util.Locale;
import java.util.Set;

/** The faults that the nemesis can inject. */
public enum Fault {
    /** Kills the leader with SIGKILL and restarts it. */
    KILL_LEADER(ProcessHarm::killLeader),
    /** Kills a random node with SIGKILL and restarts it. */
    KILL_ONE(ProcessHarm::killOne),
    /** Kills a majority of the nodes at once with SIGKILL and restarts them. */
    KILL_MAJORITY(ProcessHarm::killMajority),
    /** Kills all nodes at once with SIGKILL and restarts them. */
    KILL_ALL(ProcessHarm::killAll),
    /** Pauses the leader with SIGSTOP until another leader is elected. */
    PAUSE_LEADER(ProcessHarm::pauseLeader),
    /** Pauses a random node with SIGSTOP. */
    PAUSE_ONE(ProcessHarm::pauseOne),
    /** Pauses a majority of the nodes with SIGSTOP. */
    PAUSE_MAJORITY(ProcessHarm::pauseMajority),
    /** Pauses all nodes with SIGSTOP. */
    PAUSE_ALL(ProcessHarm::pauseAll),
    /** Gracefully restarts the nodes, one at a time. */
    ROLLING_RESTART(ProcessHarm::rollingRestart),
    /** Transfers leadership to another node. */
    TRANSFER_LEADER(MemberHarm::transfer),
    /** Removes a member, deletes its data and adds it again. */
    REPLACE_MEMBER(MemberHarm::replace),
    /** Replaces a member, and then starts it on the disk that it had before the replacement. */
    OLD_DISK(OldDiskHarm::comesBack),
    /** Adds an extra node, promotes it to voter and removes it. */
    ADD_AND_REMOVE_MEMBER(MemberHarm::addAndRemove),
    /** Kills a follower while it catches up from a snapshot. */
    KILL_IN_SNAPSHOT(SnapshotHarm::killInTheMiddle),
    /** Isolates the leader from all other nodes. */
    CUT_LEADER(CutHarm::leader, Need.NAMESPACES),
    /** Isolates a random node from all other nodes. */
    CUT_ONE(CutHarm::one, Need.NAMESPACES),
    /** Splits the cluster in two, with the leader in the minority. */
    CUT_HALVES(CutHarm::halves, Need.NAMESPACES),
    /** Partitions the network so that each node reaches a majority, but no two reach the same one. */
    CUT_RING(CutHarm::ring, Need.NAMESPACES),
    /** An asymmetric partition: drops the packets that the leader sends, but not those that it receives. */
    CUT_ONE_WAY(CutHarm::oneWay, Need.NAMESPACES),
    /** Isolates and reconnects the leader in quick succession. */
    CUT_FLAPPING(CutHarm::flapping, Need.NAMESPACES),
    /** Drops a percentage of all packets between nodes. */
    LOSE_PACKETS(CutHarm::lossy, Need.NAMESPACES),
    /** Adds delay and jitter to all traffic between nodes. */
    SLOW_LINKS(LinkHarm::slow, Need.LINKS),
    /** Limits the bandwidth of connections to the leader. */
    NARROW_LINKS(LinkHarm::narrow, Need.LINKS),
    /** Repeatedly resets all connections between nodes. */
    RESET_LINKS(LinkHarm::reset, Need.LINKS),
    /** Blackholes the connections to one node: they stay open but deliver nothing. */
    DEAD_LINKS(LinkHarm::dead, Need.LINKS),
    /** Two randomly chosen faults overlap. */
    OVERLAP_TWO(CombinedFaults::two, Need.values()),
    /** Three randomly chosen faults overlap. */
    OVERLAP_THREE(CombinedFaults::three, Need.values()),
    /** Entries are sent twice to the only follower while its disk stalls; then it and the leader lose power. */
    RESEND_TO_STALLED_DISK(CombinedFaults::resendToStalledDisk, Need.LINKS, Need.SHIMS, Need.DISKS),
    /** Shifts each node's wall clock by up to an hour in either direction. */
    JUMP_CLOCKS(ShimHarm::jump, Need.SHIMS),
    /** Makes the leader's wall clock jump by an hour and back once per second. */
    STROBE_CLOCK(ShimHarm::strobe, Need.SHIMS),
    /** Starts a node with a wrong date, and then restarts it with the correct date. */
    START_WITH_WRONG_CLOCK(ShimHarm::startWrong, Need.SHIMS),
    /** Delays the syncs of the leader or of all nodes. */
    SLOW_SYNCS(ShimHarm::slowSyncs, Need.SHIMS),
    /** Makes one sync of a node fail. */
    FAIL_SYNC(ShimHarm::failSync, Need.SHIMS),
    /** Fills the disk of one node for a few seconds. */
    FILL_DISK(DiskHarm::fill, Need.DISKS),
    /** One node loses power. */
    POWER_LOSS_ONE(DiskHarm::powerLossOfOne, Need.DISKS),
    /** All nodes lose power at once. */
    POWER_LOSS_ALL(DiskHarm::powerLossOfAll, Need.DISKS),
    /** Simulates a torn write at the end of one node's Raft log. */
    TEAR_LOG(FileHarm::tearLog),
    /** Corrupts a few bytes in a file of one node. */
    FLIP_BYTES(FileHarm::flip),
    /** Zeroes one block in a file of one node. */
    ZERO_BLOCK(FileHarm::zero),
    /** Truncates a file of one node. */
    TRUNCATE_FILE(FileHarm::truncate),
    /** Moves a node's data directory, and restarts the node from the new path. */
    MOVE_FOLDER(MoveHarm::folder),
    /** Changes the address of one node. */
    MOVE_ADDRESS(MoveHarm::oneAddress),
    /** Changes the addresses of all nodes at once. */
    MOVE_ALL_ADDRESSES(MoveHarm::allAddresses),
    /** Copies one node's data directory, and runs the copy next to the original at another address. */
    COPY_ONE(CopyHarm::one),
    /** Like {@link #COPY_ONE}, for all nodes. */
    COPY_ALL(CopyHarm::all),
    /** Restores the cluster from a snapshot while its clients keep running. Writes after the snapshot are lost. */
    RESTORE_SNAPSHOT(RestoreHarm::restore),
    /** Deletes very many keys with one request. */
    DELETE_MUCH(BulkHarm::delete),
    /** Lets a lease with very many keys expire. */
    EXPIRE_MUCH(BulkHarm::expire),
    /** Opens more client connections than a node allows, and then closes them. */
    CROWD(CrowdHarm::gather),
    /** Kills a lock holder and a watcher with SIGKILL. */
    KILL_CLIENT(ClientHarm::kill),
    /** Pauses a watcher with SIGSTOP for longer than the buffers can absorb. */
    STALL_CLIENT(ClientHarm::stall);

    @SuppressWarnings("ImmutableEnumChecker") // stateless
    private final Harm harm;

    @SuppressWarnings("ImmutableEnumChecker") // immutable
    private final Set<Need> needs;

    Fault(Harm harm, Need... needs) {
        this.harm = harm;
        this.needs = Set.of(needs);
    }

    /** The capabilities that this fault requires. */
    public Set<Need> needs() {
        return needs;
    }

    /** Whether nodes may shut themselves down after this fault, and stay down until the nemesis restarts them. */
    boolean mayStopNodes() {
        return switch (this) {
            case FAIL_SYNC, FILL_DISK, TEAR_LOG, FLIP_BYTES, ZERO_BLOCK, TRUNCATE_FILE -> true;
            default -> false;
        };
    }

    /** The name in histories, logs and reports, such as {@code kill-leader}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Harm harm() {
        return harm;
    }
}
