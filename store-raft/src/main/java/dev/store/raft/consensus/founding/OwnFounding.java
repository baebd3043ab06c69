package dev.store.raft.consensus.founding;

import dev.store.raft.FoundingCheck;
import dev.store.raft.FoundingId;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.FoundingFile;
import dev.store.raft.consensus.datadir.RaftIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks this member's {@link FoundingId}, and refuses members that have another one.
 *
 * <p>The id is part of the Raft configuration, in each peer's data stream address, which Store does not otherwise use.
 * Every founder starts with its own random id. A leader's first entry is its configuration, so Raft chooses one id,
 * whichever elections fail. Older versions replicate the field without reading it.
 *
 * <p>The id is final once that entry is committed. A leader accepts no write before that, and a follower stores its
 * leader's final id before it handles the request. A member with a proposed id therefore has no write to lose.
 */
public final class OwnFounding implements FoundingCheck {
    private static final Logger LOG = LoggerFactory.getLogger(OwnFounding.class);

    private final Path directory;
    private final OtherHistories others = new OtherHistories();

    /** What is known without the running log. Written under this object's lock, and never after it is final. */
    private volatile FoundingId stored;

    private volatile RaftServer.@Nullable Division division;
    private volatile boolean logOpened;

    /** The history that this member belonged to before it was restored, once a leader has shown that. */
    private volatile @Nullable FoundingId former;

    OwnFounding(Path directory, FoundingId stored) {
        this.directory = directory;
        this.stored = stored;
    }

    /**
     * Reads the id of a data directory, before Ratis starts.
     *
     * @param snapshot the position of the latest snapshot; null if there is none
     */
    public static OwnFounding open(ReplicaOptions options, @Nullable TermIndex snapshot) throws IOException {
        OwnFounding own = new OwnFounding(options.dataDirectory(), FoundingFile.read(options.dataDirectory()));
        List<RaftPeerProto> applied =
                DataDirectory.appliedConfiguration(options).getPeersList();
        if (!applied.isEmpty()) {
            FoundingId id = first(applied.stream().map(RaftPeerProto::getDataStreamAddress));
            // A snapshot comes with its sender's latest configuration, in which an upgrade's id may be uncommitted.
            own.adopt(id.isKnown() && !id.isUpgraded() ? id : FoundingId.UPGRADED);
        } else if (snapshot != null) {
            own.adopt(FoundingId.restored(snapshot.getIndex()));
        }
        return own;
    }

    /** Reads the configurations of this division from now on. */
    public void follow(RaftServer.Division started) {
        division = started;
    }

    /** Records that Ratis has opened the log. */
    public void started() {
        logOpened = true;
    }

    /** Returns a copy of a peer that carries an id in a configuration. */
    public static RaftPeer with(FoundingId id, RaftPeer peer) {
        return RaftPeer.newBuilder(peer).setDataStreamAddress(id.toString()).build();
    }

    /** The id that the peers of a configuration carry. A peer that an older version has added carries none. */
    public static FoundingId idOf(Collection<RaftPeer> peers) {
        return first(peers.stream().map(RaftPeer::getDataStreamAddress));
    }

    private static FoundingId first(Stream<String> fields) {
        return fields.map(FoundingId::parse)
                .filter(FoundingId::isFinal)
                .findFirst()
                .orElse(FoundingId.UNKNOWN);
    }

    /** The id for the configuration that follows one with these peers. It is drawn now if the cluster has none. */
    public FoundingId idAfter(Collection<RaftPeer> peers) {
        FoundingId own = id();
        if (own.isFinal()) {
            return own;
        }
        FoundingId proposed = idOf(peers);
        return proposed.isKnown() ? proposed : own.draw();
    }

    @Override
    public FoundingId id() {
        RaftServer.Division raft = division;
        if (stored.isFinal() || raft == null || !hasOpenedLog(raft)) {
            return stored;
        }
        // In this order: a configuration that was read first might be truncated before its index is committed.
        long committed = raft.getRaftLog().getLastCommittedIndex();
        RaftConfiguration configuration = raft.getRaftConf();
        long index = configuration.getLogEntryIndex();
        // A first leader writes its initial configuration to the log a moment before Ratis gives it an index.
        if (index < 0 && !raft.getInfo().isLeader()) {
            return stored;
        }
        FoundingId logged = idOf(configuration.getCurrentPeers());
        if (index >= 0 && index <= committed) {
            adopt(logged.isKnown() ? logged : FoundingId.UPGRADED);
        }
        return stored.committed() || !logged.isKnown() ? stored : logged.proposed();
    }

    /** Stays true during a shutdown, in which a log without an id would look like an existing cluster to other founders. */
    private boolean hasOpenedLog(RaftServer.Division raft) {
        return logOpened || raft.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    /** Takes the id of a leader whose request is admitted. An empty member also reports that its leader's cluster is forming. */
    void followLeader(FoundingId leader) {
        if (leader.committed() || (leader.isForming() && !stored.isKnown())) {
            adopt(leader);
        }
    }

    /** Stores an id, unless this member has a final one. */
    private void adopt(FoundingId id) {
        if (stored.isFinal() || stored.equals(id)) {
            return;
        }
        synchronized (this) {
            if (stored.isFinal()) {
                return;
            }
            if (id.isFinal()) {
                save(id);
            }
            stored = id;
        }
    }

    private void save(FoundingId id) {
        try {
            FoundingFile.write(directory, id);
            LOG.info("founding id: {}", id);
        } catch (IOException e) {
            // The configuration has the id too, so the next start tries again.
            LOG.warn("cannot write {}: {}", directory.resolve(FoundingFile.NAME), e.toString());
        }
    }

    @Override
    public @Nullable String refusal(String member, FoundingId theirs) {
        FoundingId ours = id();
        if (!theirs.equals(former) && (!ours.differsFrom(theirs) || ours.yieldsTo(theirs) || theirs.yieldsTo(ours))) {
            return null;
        }
        others.met(member, theirs, ours);
        return difference(ours, theirs);
    }

    /**
     * Returns why a Raft request is refused; null if it is admitted. The loser of a first election is not reported as
     * another history, but it exchanges no votes with the winner's members until a leader has replaced its log.
     */
    @Nullable
    String raftRefusal(RaftRpcRequestProto header, FoundingId theirs, boolean fromLeader) {
        FoundingId ours = id();
        // Two restores of one state have the same origin. A member that is left from the first has the longer log, and
        // would win the votes of the second one's founders. Only a leader proves that its history has a majority.
        boolean leftover = !fromLeader && ours.isJustRestored() && theirs.isFinal();
        boolean apart = leftover || theirs.equals(former) || (!fromLeader && theirs.isJustRestored() && ours.isFinal());
        if (!apart && (!ours.differsFrom(theirs) || (fromLeader && ours.yieldsTo(theirs)))) {
            return null;
        }
        String member = RaftIds.name(header.getRequestorId().toStringUtf8());
        if (leftover) {
            others.met(member, theirs, ours);
        }
        String reported = refusal(member, theirs);
        return reported == null ? difference(ours, theirs) : reported;
    }

    /** Whether this member was restored, and does not know its cluster's final id yet. */
    boolean awaitsRestoredLeader() {
        return !stored.committed() && stored.isRestored();
    }

    /** Refuses a history from now on, because following it would undo this member's restore. */
    void wasMemberOf(FoundingId history) {
        if (history.isFinal()) {
            former = history;
        }
    }

    private static String difference(FoundingId ours, FoundingId theirs) {
        return "belongs to another history of this cluster (its founding id: " + ours.describe() + "; the caller's: "
                + theirs.describe() + ")";
    }

    @Override
    public boolean meetsAnotherHistory() {
        return !problems().isEmpty();
    }

    /** Names the members of other histories, if there are any. */
    public List<String> problems() {
        return others.problems();
    }
}
