package dev.store.raft.consensus.datadir;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.imports.ImportEquivalent;
import dev.store.raft.keyspace.znode.ZnodeGrowth;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeTxn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the free space of the data directory, and rejects writes when it runs out, like etcd's NOSPACE alarm.
 *
 * <p>A member with a full disk must shut down. Members with equal disks fill up at the same time, and then have no
 * space left even to delete data. So a member warns early. The leader rejects writes that add data while there is still
 * enough space to delete and compact, both on its own disk and on the disks of a majority.
 */
public final class DiskSpace {
    /** Below this much free space, a member logs a warning. */
    static final long LOW_BYTES = 1L << 30;

    /** Below this much free space, a leader rejects writes that add data. Startup needs half of it. */
    public static final long SHORT_BYTES = 256L << 20;

    /** Record writes up to this size are always accepted, so that held locks, live services and leases are not lost. */
    private static final int SMALL_RECORD_BYTES = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    private final Path directory;
    private final Probe probe;
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile boolean refusing;
    private volatile boolean majorityAtRisk;
    /** The last level that was logged. Used only by the checking thread. */
    private Level loggedLevel = Level.ENOUGH;

    private enum Level {
        ENOUGH,
        LOW,
        SHORT
    }

    /** Queries the file system, which may block. */
    interface Probe {
        long freeBytes() throws IOException;
    }

    public DiskSpace(Path directory) {
        this(directory, () -> Files.getFileStore(directory).getUsableSpace());
    }

    public DiskSpace(Path directory, Probe probe) {
        this.directory = directory;
        this.probe = probe;
    }

    /** Checks the free space. One thread calls this about once a second. */
    public void check() {
        long free;
        try {
            free = probe.freeBytes();
        } catch (IOException e) {
            // If the disk is gone, the next write will fail and report it.
            return;
        }
        freeBytes = free;
        // Hysteresis: the next compaction may use up the space that the last one freed.
        refusing = free < (refusing ? SHORT_BYTES + SHORT_BYTES / 4 : SHORT_BYTES);
        Level level = refusing ? Level.SHORT : free < LOW_BYTES ? Level.LOW : Level.ENOUGH;
        if (level != loggedLevel && (level.compareTo(loggedLevel) > 0 || free > LOW_BYTES + LOW_BYTES / 4)) {
            loggedLevel = level;
            if (level == Level.ENOUGH) {
                LOG.info("disk: {} MiB free for {}", free >> 20, directory);
            } else {
                LOG.warn("{}", problem(free));
            }
        }
    }

    /** The free bytes at the last check; 0 before the first check. */
    public long freeBytes() {
        return freeBytes == Long.MAX_VALUE ? 0 : freeBytes;
    }

    /** The warning for the operator; empty if there is enough space. */
    public List<String> problems() {
        long free = freeBytes;
        return free < LOW_BYTES ? List.of(problem(free)) : List.of();
    }

    private String problem(long free) {
        return "disk: " + (free >> 20) + " MiB free for " + directory + " (expected: at least " + (LOW_BYTES >> 20)
                + " MiB)"
                + (refusing ? "; writes that add data are rejected unless a running majority has space" : "")
                + ": enlarge the disk, or delete keys and then run `store compact REVISION --physical`";
    }

    /** Whether this member has too little space to accept new data. */
    public boolean isNearlyFull() {
        return refusing;
    }

    /**
     * Records how many other voters last reported a nearly full disk. They may soon shut down, and the quorum may be
     * lost with them.
     */
    public void updateVoters(int voters, long othersShort) {
        long left = voters - othersShort - (refusing ? 1 : 0);
        majorityAtRisk = othersShort > 0 && 2 * left <= voters;
    }

    /** Throws {@link ErrorCode#NO_SPACE} if a command adds data and there is too little space. */
    public void requireSpace(Command command) {
        if ((refusing || majorityAtRisk) && needsSpace(ImportEquivalent.of(command))) {
            String whose = refusing ? "disk of the leader: " + (freeBytes >> 20) + " MiB free" : "disks: nearly full";
            throw new StoreException(
                    ErrorCode.NO_SPACE,
                    whose + " (expected: at least " + (SHORT_BYTES >> 20) + " MiB free on the leader and a majority);"
                            + " nothing was changed. Deletions and compactions are still possible");
        }
    }

    private static boolean needsSpace(Command command) {
        if (command.hasZnode()) {
            List<ZnodeTxn> txns = command.getZnode().getWrites().getTxnsList();
            long putBytes = txns.stream()
                    .flatMap(txn -> txn.getOpsList().stream())
                    .filter(ZnodeGrowth::isPut)
                    .mapToLong(ZnodeOp::getSerializedSize)
                    .sum();
            return putBytes > SMALL_RECORD_BYTES || txns.stream().anyMatch(DiskSpace::putsMoreThanItDeletes);
        }
        if (command.getArea() == Area.AREA_RECORDS && command.getSerializedSize() <= SMALL_RECORD_BYTES) {
            return false;
        }
        return command.hasPut() || (command.hasTxn() && puts(command.getTxn()));
    }

    /** A consumer that moves the items of a queue with a multi must be able to drain it. */
    private static boolean putsMoreThanItDeletes(ZnodeTxn txn) {
        return txn.getOpsList().stream()
                        .filter(op -> ZnodeGrowth.isPut(op) && !isPartOfLock(op))
                        .count()
                > txn.getOpsList().stream()
                        .filter(op -> op.getType() == ZnodeOp.Type.TYPE_DELETE)
                        .count();
    }

    /** ZooKeeper's clients build locks and registrations from ephemeral nodes in containers. */
    private static boolean isPartOfLock(ZnodeOp op) {
        return op.getMode() == ZnodeType.ZNODE_TYPE_EPHEMERAL || op.getMode() == ZnodeType.ZNODE_TYPE_CONTAINER;
    }

    private static boolean puts(Txn txn) {
        return txn.getThenList().stream().anyMatch(DiskSpace::puts)
                || txn.getOtherwiseList().stream().anyMatch(DiskSpace::puts);
    }

    private static boolean puts(TxnOp operation) {
        return operation.hasPut() || (operation.hasTxn() && puts(operation.getTxn()));
    }
}
