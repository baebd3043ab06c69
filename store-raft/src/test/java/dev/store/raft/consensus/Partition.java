package dev.store.raft.consensus;

import dev.store.raft.consensus.datadir.RaftIds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/**
 * Partitions members in this process, through Ratis' own test hooks: a message that arrives over a cut link is dropped.
 * The hooks are global, so tests with clusters run one at a time.
 */
final class Partition {
    private static final List<String> HOOKS = List.of(
            "RaftServerImpl.appendEntries",
            "RaftServerImpl.requestVote",
            "RaftServerImpl.installSnapshot",
            "RaftServerImpl.startLeaderElection");

    private static final Set<String> CUT = ConcurrentHashMap.newKeySet();
    /** For each starved member, the index after which it receives no entries. */
    private static final Map<String, Long> STARVED = new ConcurrentHashMap<>();

    private static final Set<String> MUTED = ConcurrentHashMap.newKeySet();

    static {
        HOOKS.forEach(hook -> CodeInjectionForTesting.put(hook, Partition::drop));
    }

    Partition() {
        heal();
    }

    private static boolean drop(Object local, @Nullable Object remote, Object... arguments) {
        String self = RaftIds.name("" + local);
        if (remote != null && CUT.contains(RaftIds.name("" + remote) + ">" + self)) {
            throw new java.util.concurrent.CompletionException(new IOException("cut: " + remote + " > " + local));
        }
        if (MUTED.contains(self)) {
            throw new java.util.concurrent.CompletionException(new IOException("muted: " + local));
        }
        long last = STARVED.getOrDefault(self, Long.MAX_VALUE);
        if (Stream.of(arguments)
                .anyMatch(argument -> argument instanceof AppendEntriesRequestProto append
                        && append.getEntriesList().stream().anyMatch(entry -> entry.getIndex() > last))) {
            throw new java.util.concurrent.CompletionException(new IOException("starved: " + local));
        }
        return false;
    }

    /** Lets a member receive heartbeats, but no more entries. */
    void starve(String member) {
        starve(member, -1);
    }

    /** Lets a member receive heartbeats, but no entries past an index. */
    void starve(String member, long lastIndex) {
        STARVED.put(member, lastIndex);
    }

    /** Lets a member respond to RPCs, but not to Raft messages. */
    void mute(String member) {
        MUTED.add(member);
    }

    /** Isolates one member from all others, in both directions. */
    void isolate(String member, Iterable<String> others) {
        for (String other : others) {
            if (!other.equals(member)) {
                CUT.add(member + ">" + other);
                CUT.add(other + ">" + member);
            }
        }
    }

    boolean cut(String from, String to) {
        return CUT.contains(from + ">" + to);
    }

    void heal() {
        CUT.clear();
        STARVED.clear();
        MUTED.clear();
    }
}
