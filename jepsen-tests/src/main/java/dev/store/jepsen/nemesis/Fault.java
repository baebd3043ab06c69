package dev.store.jepsen.nemesis;

import java.util.Locale;
import java.util.Set;

/** The faults that the nemesis can inject. */
public enum Fault {
    /** Kills the leader with SIGKILL and restarts it. */
    KILL_LEADER(ProcessFaults::killLeader),
    /** Kills a random node with SIGKILL and restarts it. */
    KILL_ONE(ProcessFaults::killOne),
    /** Kills a majority of the nodes at once with SIGKILL and restarts them. */
    KILL_MAJORITY(ProcessFaults::killMajority),
    /** Kills all nodes at once with SIGKILL and restarts them. */
    KILL_ALL(ProcessFaults::killAll),
    /** Pauses the leader with SIGSTOP until another leader is elected. */
    PAUSE_LEADER(ProcessFaults::pauseLeader),
    /** Pauses a random node with SIGSTOP. */
    PAUSE_ONE(ProcessFaults::pauseOne),
    /** Pauses a majority of the nodes with SIGSTOP. */
    PAUSE_MAJORITY(ProcessFaults::pauseMajority),
    /** Pauses all nodes with SIGSTOP. */
    PAUSE_ALL(ProcessFaults::pauseAll),
    /** Gracefully restarts the nodes, one at a time. */
    ROLLING_RESTART(ProcessFaults::rollingRestart),
    /** Transfers leadership to another node. */
    TRANSFER_LEADER(MembershipFaults::transfer),
    /** Removes a member, deletes its data and adds it again. */
    REPLACE_MEMBER(MembershipFaults::replace),
    /** Replaces a member, and then starts it on the disk that it had before the replacement. */
    OLD_DISK(OldDiskFault::restartOnOldDisk),
    /** Adds an extra node, promotes it to voter and removes it. */
    ADD_AND_REMOVE_MEMBER(MembershipFaults::addAndRemove),
    /** Kills a follower while it catches up from a snapshot. */
    KILL_IN_SNAPSHOT(SnapshotTransferFault::killInTheMiddle),
    /** Isolates the leader from all other nodes. */
    CUT_LEADER(PartitionFaults::leader, Capability.NAMESPACES),
    /** Isolates a random node from all other nodes. */
    CUT_ONE(PartitionFaults::one, Capability.NAMESPACES),
    /** Splits the cluster in two, with the leader in the minority. */
    CUT_HALVES(PartitionFaults::halves, Capability.NAMESPACES),
    /** Partitions the network so that each node reaches a majority, but no two reach the same one. */
    CUT_RING(PartitionFaults::ring, Capability.NAMESPACES),
    /** An asymmetric partition: drops the packets that the leader sends, but not those that it receives. */
    CUT_ONE_WAY(PartitionFaults::oneWay, Capability.NAMESPACES),
    /** Isolates the leader from all other nodes, but not from its clients, for longer than a session lasts. */
    CUT_OFF_LEADER(PartitionFaults::cutOffLeader, Capability.NAMESPACES),
    /** Like {@link #CUT_OFF_LEADER}, for a follower. */
    CUT_OFF_FOLLOWER(PartitionFaults::cutOffFollower, Capability.NAMESPACES),
    /** Isolates a leader that steps down only seconds after the others have elected a new one. */
    STALE_LEADER(StaleLeaderFault::isolate, Capability.NAMESPACES),
    /** Isolates and reconnects the leader in quick succession. */
    CUT_FLAPPING(PartitionFaults::flapping, Capability.NAMESPACES),
    /** Drops a percentage of all packets between nodes. */
    LOSE_PACKETS(PartitionFaults::lossy, Capability.NAMESPACES),
    /** Drops the packets to the leader's client port. */
    BLOCK_CLIENT_PORT(BlockedPortFaults::leaderClientPort, Capability.NAMESPACES),
    /** Drops the packets to the leader's Raft port. */
    BLOCK_RAFT_PORT(BlockedPortFaults::leaderRaftPort, Capability.NAMESPACES),
    /** Drops the packets to one of a follower's two ports. */
    BLOCK_FOLLOWER_PORT(BlockedPortFaults::followerPort, Capability.NAMESPACES),
    /** Keeps a follower from forwarding heartbeats to the leader, for longer than a TTL. */
    DELAY_HEARTBEATS(DelayedHeartbeatsFault::delay, Capability.NAMESPACES),
    /** Adds delay and jitter to all traffic between nodes. */
    SLOW_LINKS(ProxyFaults::slow, Capability.PROXIES),
    /** Limits the bandwidth of connections to the leader. */
    NARROW_LINKS(ProxyFaults::narrow, Capability.PROXIES),
    /** Repeatedly resets all connections between nodes. */
    RESET_LINKS(ProxyFaults::reset, Capability.PROXIES),
    /** Blackholes the connections to one node: they stay open but deliver nothing. */
    DEAD_LINKS(ProxyFaults::dead, Capability.PROXIES),
    /** Two randomly chosen faults overlap. */
    OVERLAP_TWO(CombinedFaults::two, Capability.values()),
    /** Three randomly chosen faults overlap. */
    OVERLAP_THREE(CombinedFaults::three, Capability.values()),
    /** Entries are sent twice to the only follower while its disk stalls; then it and the leader lose power. */
    RESEND_TO_STALLED_DISK(CombinedFaults::resendToStalledDisk, Capability.PROXIES, Capability.SHIMS, Capability.DISKS),
    /** Shifts each node's wall clock by up to an hour in either direction. */
    JUMP_CLOCKS(ClockAndSyncFaults::jump, Capability.SHIMS),
    /** Makes the leader's wall clock jump by an hour and back once per second. */
    STROBE_CLOCK(ClockAndSyncFaults::strobe, Capability.SHIMS),
    /** Starts a node with a wrong date, and then restarts it with the correct date. */
    START_WITH_WRONG_CLOCK(ClockAndSyncFaults::startWrong, Capability.SHIMS),
    /** Delays the syncs of the leader or of all nodes. */
    SLOW_SYNCS(ClockAndSyncFaults::slowSyncs, Capability.SHIMS),
    /** Makes one sync of a node fail. */
    FAIL_SYNC(ClockAndSyncFaults::failSync, Capability.SHIMS),
    /** Blocks all syncs of the leader. */
    HANG_LEADER_DISK(HungDiskFaults::leader, Capability.SHIMS),
    /** Blocks all syncs of a follower. */
    HANG_FOLLOWER_DISK(HungDiskFaults::follower, Capability.SHIMS),
    /** Fills the disk of one node for a few seconds. */
    FILL_DISK(DiskFaults::fill, Capability.DISKS),
    /** One node loses power. */
    POWER_LOSS_ONE(DiskFaults::powerLossOfOne, Capability.DISKS),
    /** All nodes lose power at once. */
    POWER_LOSS_ALL(DiskFaults::powerLossOfAll, Capability.DISKS),
    /** Simulates a torn write at the end of one node's Raft log. */
    TEAR_LOG(CorruptionFaults::tearLog),
    /** Corrupts a few bytes in a file of one node. */
    FLIP_BYTES(CorruptionFaults::flip),
    /** Zeroes one block in a file of one node. */
    ZERO_BLOCK(CorruptionFaults::zero),
    /** Truncates a file of one node. */
    TRUNCATE_FILE(CorruptionFaults::truncate),
    /** Flips one bit in a table file of the running leader, and takes a backup from that node. */
    DAMAGE_TABLE_FILE(DamagedFileFault::flipBit),
    /** A majority returns with empty disks, and meets the members that still have the data. */
    EMPTY_DISKS(EmptyDisksFault::returnEmpty),
    /** Moves a node's data directory, and restarts the node from the new path. */
    MOVE_FOLDER(RelocationFaults::directory),
    /** Changes the address of one node. */
    MOVE_ADDRESS(RelocationFaults::oneAddress),
    /** Changes the addresses of all nodes at once. */
    MOVE_ALL_ADDRESSES(RelocationFaults::allAddresses),
    /** Copies one node's data directory, and runs the copy next to the original at another address. */
    COPY_ONE(CloneFaults::one),
    /** Like {@link #COPY_ONE}, for all nodes. */
    COPY_ALL(CloneFaults::all),
    /** Restores the cluster from a snapshot while its clients keep running. Writes after the snapshot are lost. */
    RESTORE_SNAPSHOT(RestoreFault::restore),
    /** Deletes very many keys with one request. */
    DELETE_MUCH(BulkDeleteFaults::delete),
    /** Lets a lease with very many keys expire. */
    EXPIRE_MUCH(BulkDeleteFaults::expire),
    /** Opens more client connections than a node allows, and then closes them. */
    CROWD(ConnectionFloodFault::flood),
    /** Kills a lock holder and a watcher with SIGKILL. */
    KILL_CLIENT(ClientFaults::kill),
    /** Pauses a watcher with SIGSTOP for longer than the buffers can absorb. */
    STALL_CLIENT(ClientFaults::stall);

    @SuppressWarnings("ImmutableEnumChecker") // stateless
    private final FaultInjector injector;

    @SuppressWarnings("ImmutableEnumChecker") // immutable
    private final Set<Capability> capabilities;

    Fault(FaultInjector injector, Capability... capabilities) {
        this.injector = injector;
        this.capabilities = Set.of(capabilities);
    }

    /** The capabilities that this fault requires. */
    public Set<Capability> capabilities() {
        return capabilities;
    }

    /** Whether nodes may shut themselves down after this fault, and stay down until the nemesis restarts them. */
    boolean mayStopNodes() {
        return switch (this) {
            case FAIL_SYNC, FILL_DISK, TEAR_LOG, FLIP_BYTES, ZERO_BLOCK, TRUNCATE_FILE, DAMAGE_TABLE_FILE -> true;
            default -> false;
        };
    }

    /** Whether a majority stays healthy and connected throughout this fault, so that writes must keep succeeding. */
    boolean leavesHealthyMajority() {
        return switch (this) {
            case KILL_MAJORITY,
                    KILL_ALL,
                    PAUSE_MAJORITY,
                    PAUSE_ALL,
                    POWER_LOSS_ALL,
                    OLD_DISK,
                    EMPTY_DISKS,
                    CUT_RING,
                    LOSE_PACKETS,
                    SLOW_LINKS,
                    RESET_LINKS,
                    SLOW_SYNCS,
                    OVERLAP_TWO,
                    OVERLAP_THREE,
                    RESEND_TO_STALLED_DISK,
                    MOVE_ALL_ADDRESSES,
                    COPY_ALL,
                    RESTORE_SNAPSHOT -> false;
            default -> true;
        };
    }

    /** The name in histories, logs and reports, such as {@code kill-leader}. */
    public String cliName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    FaultInjector injector() {
        return injector;
    }
}
