package dev.store.server.consul;

import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.Member;
import dev.store.api.v1.MembersRequest;
import dev.store.raft.ReplicaInfo;
import dev.store.server.consul.model.Nodes;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.consul.request.LocalLockState;
import dev.store.server.kernel.admission.WorkClass;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * The routes that describe the cluster and the emulated agent: status, members, datacenters, Raft configuration and
 * events.
 */
final class StatusRoutes {
    /** The Consul version that Store reports. Some clients use it to decide which features to use. */
    private static final String VERSION = "1.15.0";

    /** Finding out which members are reachable takes a call to each. Consul's gossip needs longer than this to notice a failure. */
    private static final Duration MEMBERS_LIFETIME = Duration.ofSeconds(1);

    private record KnownMembers(List<ReplicaInfo.MemberAddress> addresses, List<Member> members, long atNanos) {}

    private volatile @Nullable KnownMembers known;

    void add(ConsulRoutes routes) {
        routes.get("status/leader", request -> cluster(request).thenApply(StatusRoutes::leader))
                .as(WorkClass.ADMINISTRATION)
                .get(
                        "status/peers",
                        request -> cluster(request)
                                .thenApply(info -> ConsulResponse.json(ConsulJson.array(info.members().stream()
                                        .filter(member -> !member.learner())
                                        .map(ReplicaInfo.MemberAddress::raftEndpoint)
                                        .toList()))))
                .as(WorkClass.ADMINISTRATION)
                .getPublic("agent/self", StatusRoutes::self)
                .get("agent/members", request -> members(request).thenApply(members -> list(request, members)))
                .getPublic(
                        "catalog/datacenters",
                        request -> ConsulResponse.json(ConsulJson.array(Stream.concat(
                                                Stream.of(request.datacenter()),
                                                request.backend().linkedRegions().stream())
                                        .toList()))
                                .completed())
                .get("operator/raft/configuration", StatusRoutes::raftConfiguration)
                .put("event/fire/", request -> {
                    throw new ConsulException(501, "Store does not offer events: write a key and watch it instead");
                })
                .getPublic("event/list", StatusRoutes::events);
    }

    /** There are no events, so the index stays 1, and a blocking query lasts until its timeout. */
    private static CompletableFuture<ConsulResponse> events(ConsulRequest request) {
        BlockingQueries.Watch never = (index, changed) -> {
            if (index != 1) {
                changed.complete(0L);
            }
            var _ = request.context().log().whenComplete().thenRun(() -> changed.complete(0L));
        };
        return BlockingQueries.executeLocally(
                request,
                never,
                (read, known) ->
                        ConsulResponse.json(ConsulJson.array()).withIndex(1).completed());
    }

    /** As in Consul, the member answers from its own Raft state, so a frozen one delays nobody else. */
    private static CompletableFuture<ReplicaInfo> cluster(ConsulRequest request) {
        return request.backend()
                .requireAny(request)
                .thenApply(_ -> request.backend().replicaInfo());
    }

    private static CompletableFuture<ConsulResponse> raftConfiguration(ConsulRequest request) {
        return cluster(request).thenApply(info -> {
            ObjectNode json = ConsulJson.object();
            ArrayNode servers = json.putArray("Servers");
            for (ReplicaInfo.MemberAddress member : info.members()) {
                servers.addObject()
                        .put("ID", Nodes.id(member.name()))
                        .put("Node", member.name())
                        .put("Address", member.raftEndpoint())
                        .put("Leader", member.name().equals(info.leader()))
                        .put("ProtocolVersion", "3")
                        .put("Voter", !member.learner());
            }
            return ConsulResponse.json(json.put("Index", info.revision()));
        });
    }

    private CompletableFuture<List<Member>> members(ConsulRequest request) {
        return cluster(request).thenCompose(info -> {
            KnownMembers last = known;
            if (last != null
                    && last.addresses.equals(info.members())
                    && System.nanoTime() - last.atNanos < MEMBERS_LIFETIME.toNanos()) {
                return CompletableFuture.completedFuture(last.members);
            }
            return request.call(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                    .thenApply(response -> {
                        known = new KnownMembers(info.members(), response.getMembersList(), System.nanoTime());
                        return response.getMembersList();
                    });
        });
    }

    private static ConsulResponse leader(ReplicaInfo info) {
        return ConsulResponse.json(StringNode.valueOf(info.members().stream()
                .filter(member -> member.name().equals(info.leader()))
                .map(ReplicaInfo.MemberAddress::raftEndpoint)
                .findFirst()
                .orElse("")));
    }

    private static ConsulResponse list(ConsulRequest request, List<Member> members) {
        var list = ConsulJson.array();
        for (Member member : members) {
            int colon = member.getRaftEndpoint().lastIndexOf(':');
            ObjectNode json = list.addObject()
                    .put("Name", member.getName())
                    .put("Addr", member.getRaftEndpoint().substring(0, Math.max(0, colon)))
                    .put("Port", Integer.parseInt(member.getRaftEndpoint().substring(colon + 1)));
            json.putObject("Tags")
                    .put("role", "consul")
                    .put("dc", request.datacenter())
                    .put("build", VERSION);
            // Serf's member status: 1 is alive, 4 is failed.
            json.put("Status", member.getReachable() ? 1 : 4);
        }
        return ConsulResponse.json(list);
    }

    /** Every calling host is shown as a separate node, as if an agent ran there. */
    private static CompletableFuture<ConsulResponse> self(ConsulRequest request) {
        ObjectNode json = ConsulJson.object();
        json.putObject("Config")
                .put("Datacenter", request.datacenter())
                .put("PrimaryDatacenter", request.datacenter())
                .put("NodeName", request.callerAddress())
                .put("NodeID", Nodes.id(request.callerAddress()))
                .put("Revision", "")
                .put("Server", true)
                .put("Version", VERSION);
        json.putObject("DebugConfig").put("Datacenter", request.datacenter()).put("NodeName", request.callerAddress());
        ObjectNode member = json.putObject("Member")
                .put("Name", request.callerAddress())
                .put("Addr", request.callerAddress())
                .put("Port", 8301)
                .put("Status", 1);
        member.putObject("Tags").put("role", "node").put("dc", request.datacenter());
        json.putObject("Meta");
        ObjectNode stats = json.putObject("Stats");
        stats.putObject("build").put("version", VERSION);
        stats.putObject("consul").put("server", "true").put("known_datacenters", "1");
        // The route is public, so a caller without a valid credential gets the response without the Raft state.
        return request.backend().permissions(request).handle((permissions, failure) -> {
            if (failure == null && LocalLockState.maySeeCluster(permissions)) {
                request.lockState()
                        .stats()
                        .forEach((section, values) ->
                                stats.withObjectProperty(section).setAll(ConsulJson.object(new TreeMap<>(values))));
            }
            return ConsulResponse.json(json);
        });
    }
}
