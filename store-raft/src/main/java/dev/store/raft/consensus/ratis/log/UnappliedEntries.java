package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.ratis.RatisInternals;
import java.io.IOException;
import java.util.Map;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap used by entries that a follower has written but not yet applied. Ratis 3.3.1 holds each such entry in
 * memory, in an object that it calls a transaction context, although it can recreate a missing context
 * (RaftServerImpl.getTransactionContext). While a follower installs a large snapshot, the leader sends more entries
 * than fit on the heap. This class keeps only the next few contexts. The other entries are read from the log when they
 * are applied, as after a restart.
 */
public final class UnappliedEntries {
    /** The number of entries that stay in memory. Each has at most 4 MiB. */
    static final int HELD = 8;

    private final DivisionSource source;
    private @Nullable Map<TermIndex, ?> contexts;

    /** Supplies the Ratis division, which does not exist yet when the state machine starts. */
    public interface DivisionSource {
        RaftServer.Division division() throws IOException;
    }

    public UnappliedEntries(DivisionSource source) {
        this.source = source;
    }

    /** Drops the contexts of entries that are in the log file. Called by the log writer thread. */
    public void written(long index, long applied) throws IOException {
        Map<TermIndex, ?> all = contexts;
        if (all == null) {
            all = contexts(source.division());
            contexts = all;
        }
        if (all.size() > HELD) {
            all.keySet().removeIf(entry -> entry.getIndex() > applied + HELD && entry.getIndex() <= index);
        }
    }

    /** The number of transaction contexts that a member holds. */
    public static int held(RaftServer.Division division) {
        return contexts(division).size();
    }

    @SuppressWarnings("unchecked") // as it is declared in Ratis
    private static Map<TermIndex, ?> contexts(RaftServer.Division division) {
        Object manager = RatisInternals.read(division, division.getClass(), "transactionManager");
        return (Map<TermIndex, ?>) RatisInternals.read(manager, manager.getClass(), "contexts");
    }
}
