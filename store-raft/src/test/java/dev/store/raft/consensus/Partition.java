package dev.store.raft.consensus;

import dev.store.raft.consensus.datadir.RaftIds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;

/**
 * Partitions the members of one cluster in this process, through Ratis' own test hooks: a message over a cut link fails.
 * The hooks are global, so this class owns them, and finds a message's cluster by its group id.
 */
final class Partition {
    private static final Map<RaftGroupId, Partition> BY_GROUP = new ConcurrentHashMap<>();

    static {
        for (String call : List.of("appendEntries", "installSnapshot", "startLeaderElection")) {
            hook("RaftServerImpl." + call, Partition::failIfBlocked);
        }
        hook(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (partition, request) -> {
            // The receiver's hook for votes does not name the group.
            if (request instanceof RequestVoteRequestProto) {
                partition.failIfBlocked(request);
            }
            partition.beforeSending.accept(request);
        });
    }

    private final Set<String> cut = ConcurrentHashMap.newKeySet();
    /** For each starved member, the index after which it receives no entries. */
    private final Map<String, Long> starved = new ConcurrentHashMap<>();

    private final Set<String> muted = ConcurrentHashMap.newKeySet();
    private volatile Consumer<Message> beforeSending = request -> {};

    private static void hook(String name, BiConsumer<Partition, Message> action) {
        CodeInjectionForTesting.put(name, (local, remote, arguments) -> {
            Message request = (Message) arguments[arguments.length - 1];
            Partition partition =
                    BY_GROUP.get(ProtoUtils.toRaftGroupId(header(request).getRaftGroupId()));
            if (partition != null) {
                action.accept(partition, request);
            }
            return false;
        });
    }

    private static RaftRpcRequestProto header(Message request) {
        return (RaftRpcRequestProto)
                request.getField(request.getDescriptorForType().findFieldByName("serverRequest"));
    }

    private void failIfBlocked(Message request) {
        RaftRpcRequestProto header = header(request);
        String from = RaftIds.name(header.getRequestorId().toStringUtf8());
        String to = RaftIds.name(header.getReplyId().toStringUtf8());
        long last = starved.getOrDefault(to, Long.MAX_VALUE);
        boolean starves = request instanceof AppendEntriesRequestProto append
                && append.getEntriesList().stream().anyMatch(entry -> entry.getIndex() > last);
        if (cut(from, to) || muted.contains(to) || starves) {
            throw new CompletionException(new IOException("blocked: " + from + " > " + to));
        }
    }

    /** Starts to apply this partition to the messages of a Raft group. */
    void attach(UUID groupId) {
        BY_GROUP.put(RaftGroupId.valueOf(groupId), this);
    }

    void detach() {
        BY_GROUP.values().removeIf(this::equals);
    }

    /** Runs an action on the sender's thread before each request over gRPC. If it throws, the request fails. */
    void beforeSending(Consumer<Message> action) {
        beforeSending = action;
    }

    /** Lets a member receive heartbeats, but no more entries. */
    void starve(String member) {
        starve(member, -1);
    }

    /** Lets a member receive heartbeats, but no entries past an index. */
    void starve(String member, long lastIndex) {
        starved.put(member, lastIndex);
    }

    /** Lets a member respond to RPCs, but not to Raft messages. */
    void mute(String member) {
        muted.add(member);
    }

    /** Isolates one member from all others, in both directions. */
    void isolate(String member, Iterable<String> others) {
        for (String other : others) {
            if (!other.equals(member)) {
                cut.add(member + ">" + other);
                cut.add(other + ">" + member);
            }
        }
    }

    boolean cut(String from, String to) {
        return cut.contains(from + ">" + to);
    }

    void heal() {
        cut.clear();
        starved.clear();
        muted.clear();
    }
}
