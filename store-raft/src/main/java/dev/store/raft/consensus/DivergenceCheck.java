package dev.store.raft.consensus;

import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.Keyspace.IndexHash;
import dev.store.raft.v1.StateHash;
import dev.store.raft.v1.StateHashes;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this member's state has diverged, by comparing its rolling state hashes with those of the other voters.
 * If a majority of the voters agree on a different hash at the same index, this member has computed a different state
 * from the same log. It then shuts down instead of serving that state.
 */
final class DivergenceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);
    private static final long TIMEOUT_MS = 2_000;

    private final ReplicaCore core;
    private final AtomicBoolean inFlight = new AtomicBoolean();

    DivergenceCheck(ReplicaCore core) {
        this.core = core;
    }

    /** A log index at which a majority of the voters agree on a hash that differs from this member's. */
    record Difference(long index, long ours, long theirs, int voters) {}

    /**
     * Fetches and compares the voters' hashes; called every few seconds. A voter that does not respond in time is
     * ignored.
     */
    void check() {
        Collection<RaftPeer> voters = core.raft.division().getRaftConf().getCurrentPeers();
        List<CompletableFuture<StateHashes>> responses = voters.stream()
                .filter(voter -> !voter.getId().equals(core.raft.self()))
                .filter(voter -> voter.getClientAddress() != null)
                .map(voter -> core.raft
                        .endpoints()
                        .at(voter.getClientAddress())
                        .stateHashes()
                        .completeOnTimeout(StateHashes.getDefaultInstance(), TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .exceptionally(failure -> StateHashes.getDefaultInstance()))
                .toList();
        if (responses.isEmpty()) {
            core.disk.updateVoters(voters.size(), 0);
            return;
        }
        if (!inFlight.compareAndSet(false, true)) {
            return;
        }
        var _ = CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> {
                    inFlight.set(false);
                    if (!core.closed.get()) {
                        List<StateHashes> others =
                                responses.stream().map(CompletableFuture::join).toList();
                        long full = others.stream()
                                .filter(StateHashes::getDiskShort)
                                .count();
                        core.disk.updateVoters(voters.size(), full);
                        compare(others, voters.size());
                    }
                });
    }

    private void compare(List<StateHashes> others, int voters) {
        Difference difference = difference(core.holder.with(Keyspace::recentHashes), others, voters);
        if (difference == null) {
            return;
        }
        String details = "at log index " + difference.index() + " this member has hash "
                + Long.toHexString(difference.ours()) + ", " + difference.voters() + " of " + voters + " voters have "
                + Long.toHexString(difference.theirs());
        try {
            DataDirectory.markDiverged(core.options.dataDirectory(), details);
        } catch (IOException e) {
            LOG.error("cannot write the marker file {}", DataDirectory.DIVERGED, e);
        }
        core.events.fatal(
                "the state of member \"" + core.options.self().name() + "\" differs from the others': " + details + ". "
                        + DataDirectory.REPLACEMENT_ADVICE,
                null);
    }

    /**
     * Returns the latest index at which a majority of all voters agree on a hash other than this member's; null if
     * there is none.
     */
    static @Nullable Difference difference(List<IndexHash> ours, List<StateHashes> others, int allVoters) {
        Map<Long, Long> mine = new HashMap<>();
        ours.forEach(hash -> mine.put(hash.index(), hash.hash()));
        Map<StateHash, Integer> votes = new HashMap<>();
        Difference found = null;
        for (StateHashes other : others) {
            for (StateHash theirs : other.getHashesList()) {
                Long here = mine.get(theirs.getIndex());
                if (here == null || here == theirs.getHash()) {
                    continue;
                }
                int voters = votes.merge(theirs, 1, Integer::sum);
                if (2 * voters > allVoters && (found == null || found.index() <= theirs.getIndex())) {
                    found = new Difference(theirs.getIndex(), here, theirs.getHash(), voters);
                }
            }
        }
        return found;
    }
}
