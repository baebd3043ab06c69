package dev.store.raft.consensus.leadership;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The voters of a configuration, and the test for a quorum. During a membership change (joint consensus), a quorum
 * needs a majority of both the old and the new voters (Raft dissertation, section 4.3).
 *
 * @param voters the current voters
 * @param previous the old voters while a change is in progress; otherwise empty
 */
public record Quorum(Set<String> voters, Set<String> previous) {
    public Quorum {
        voters = Set.copyOf(voters);
        previous = Set.copyOf(previous);
    }

    public static Quorum of(RaftConfiguration configuration) {
        return new Quorum(names(configuration.getCurrentPeers()), names(configuration.getPreviousPeers()));
    }

    /** The union of the old and the new voters. */
    public Set<String> all() {
        Set<String> all = new HashSet<>(voters);
        all.addAll(previous);
        return all;
    }

    public boolean reachedBy(Collection<String> members) {
        return majority(voters, members) && (previous.isEmpty() || majority(previous, members));
    }

    private static boolean majority(Set<String> set, Collection<String> members) {
        return 2 * set.stream().filter(members::contains).count() > set.size();
    }

    private static Set<String> names(@Nullable Collection<RaftPeer> peers) {
        return peers == null
                ? Set.of()
                : peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet());
    }
}
