package dev.store.server.keys.maintenance;

import dev.store.raft.ReplicaInfo;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.memory.MemoryUse;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.peer.v1.LocalLoadRequest;
import dev.store.server.peer.v1.LocalLoadResponse;
import dev.store.server.peer.v1.MaintenancePeerGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when the clients of the cluster would not fit on the remaining members if one failed. With three members that happens at
 * two thirds of a limit, before any member is nearly full. Only a member with a notable load asks the others for theirs.
 */
final class FailoverHeadroom {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Logger LOG = LoggerFactory.getLogger(FailoverHeadroom.class);

    private final ServerContext context;
    private final GrpcPort port;
    private volatile List<String> problems = List.of();

    FailoverHeadroom(ServerContext context, GrpcPort port) {
        this.context = context;
        this.port = port;
    }

    /** The load of this member. */
    LocalLoadResponse local() {
        MemoryUse calls = port.calls().memory();
        return LocalLoadResponse.newBuilder()
                .setConnections(port.connectionTable().size())
                .setMaxConnections(Math.min(
                        port.connectionTable().capacity(),
                        context.settings().client().maxConnections()))
                .setCallBytes(calls.heldBytes())
                .setMaxCallBytes(calls.maxBytes())
                .build();
    }

    /** The warnings of the last check. */
    List<String> problems() {
        return problems;
    }

    /** Starts a check. The timer calls it periodically. */
    void check() {
        if (!isNotable(local())) {
            problems = List.of();
            return;
        }
        ReplicaInfo info = context.replica().info();
        boolean learner = info.members().stream()
                .anyMatch(member -> member.learner() && member.name().equals(info.name()));
        var _ = ClusterSurvey.all(
                        info,
                        this::local,
                        member -> MaintenancePeerGrpc.newFutureStub(
                                        context.members().channel(member.clientEndpoint()))
                                .withDeadlineAfter(TIMEOUT)
                                .localLoad(LocalLoadRequest.getDefaultInstance()))
                .thenAccept(results -> {
                    List<String> found = overflows(results, learner);
                    if (problems.isEmpty()) {
                        found.forEach(problem -> LOG.warn("{}", problem));
                    }
                    problems = found;
                });
    }

    private static boolean isNotable(LocalLoadResponse load) {
        return load.getConnections() * 10 > load.getMaxConnections()
                || load.getCallBytes() * 10 > load.getMaxCallBytes();
    }

    /**
     * Describes each limit that the loss of the largest member would exceed. A member that does not respond offers no room.
     *
     * @param learner whether this member is a learner. Idle members of the other role offer no room either, because clients
     *     may know only the voters or only the learners.
     */
    static List<String> overflows(List<ClusterSurvey.Result<LocalLoadResponse>> results, boolean learner) {
        List<LocalLoadResponse> loads = new ArrayList<>();
        for (ClusterSurvey.Result<LocalLoadResponse> result : results) {
            LocalLoadResponse load = result.response();

            if (load != null && (result.member().learner() == learner || isNotable(load))) {
                loads.add(load);
            }
        }
        List<String> found = new ArrayList<>();
        if (loads.size() > 1
                && overflows(loads, LocalLoadResponse::getConnections, LocalLoadResponse::getMaxConnections)) {
            found.add(
                    "if one member fails, the others cannot hold all client connections; add a member, or raise the heap,"
                            + " client.max-connections or the file limit");
        }
        if (loads.size() > 1 && overflows(loads, LocalLoadResponse::getCallBytes, LocalLoadResponse::getMaxCallBytes)) {
            found.add(
                    "if one member fails, the others lack the memory for all open calls and streams; add a member, or raise the heap");
        }
        return Collections.unmodifiableList(found);
    }

    private static boolean overflows(
            List<LocalLoadResponse> loads,
            ToLongFunction<LocalLoadResponse> used,
            ToLongFunction<LocalLoadResponse> limit) {
        var limits = loads.stream().mapToLong(limit).summaryStatistics();
        return loads.stream().mapToLong(used).sum() > limits.getSum() - limits.getMax();
    }
}
