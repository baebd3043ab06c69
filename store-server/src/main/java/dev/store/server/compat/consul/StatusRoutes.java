package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MembersRequest;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The routes that describe the cluster and the emulated agent: status, members, datacenters, Raft configuration and
 * events.
 */
final class StatusRoutes {
    /** The Consul version that Store reports. Some clients use it to decide which features to use. */
    private static final String VERSION = "1.15.0";

    void add(ConsulRoutes routes) {
        routes.get("status/leader", ask -> members(ask).thenApply(StatusRoutes::leader))
                .get("status/peers", ask -> members(ask)
                        .thenApply(members -> Answer.json(Json.array(members.stream()
                                .filter(member -> member.getRole() != MemberRole.MEMBER_ROLE_LEARNER)
                                .map(Member::getRaftEndpoint)
                                .toList()))))
                .getPublic("agent/self", StatusRoutes::self)
                .get("agent/members", ask -> members(ask).thenApply(members -> list(ask, members)))
                .getPublic("catalog/datacenters", ask -> Answer.json(Json.array(List.of(ask.datacenter())))
                        .now())
                .get("operator/raft/configuration", StatusRoutes::raftConfiguration)
                .put("event/fire/", ask -> {
                    throw new ConsulException(501, "Store does not offer events: write a key and watch it instead");
                })
                .getPublic("event/list", StatusRoutes::events);
    }

    /** There are no events, so the index stays 1, and a blocking query lasts until its timeout. */
    private static CompletableFuture<Answer> events(Ask ask) {
        Waits.Watch never = (index, changed) -> {
            if (index != 1) {
                changed.complete(0L);
            }
            var unused = ask.context().log().whenComplete().thenRun(() -> changed.complete(0L));
        };
        return Waits.answer(
                ask, never, (read, known) -> Answer.json(Json.array()).at(1).now());
    }

    private static CompletableFuture<Answer> raftConfiguration(Ask ask) {
        return ask.call(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                .thenApply(response -> {
                    ObjectNode json = Json.object();
                    ArrayNode servers = json.putArray("Servers");
                    for (Member member : response.getMembersList()) {
                        servers.addObject()
                                .put("ID", Nodes.id(member.getName()))
                                .put("Node", member.getName())
                                .put("Address", member.getRaftEndpoint())
                                .put("Leader", member.getRole() == MemberRole.MEMBER_ROLE_LEADER)
                                .put("ProtocolVersion", "3")
                                .put("Voter", member.getRole() != MemberRole.MEMBER_ROLE_LEARNER);
                    }
                    return Answer.json(json.put("Index", response.getHeader().getRevision()));
                });
    }

    private static CompletableFuture<List<Member>> members(Ask ask) {
        return ask.call(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                .thenApply(response -> response.getMembersList());
    }

    private static Answer leader(List<Member> members) {
        return Answer.json(TextNode.valueOf(members.stream()
                .filter(member -> member.getRole() == MemberRole.MEMBER_ROLE_LEADER)
                .map(Member::getRaftEndpoint)
                .findFirst()
                .orElse("")));
    }

    private static Answer list(Ask ask, List<Member> members) {
        var list = Json.array();
        for (Member member : members) {
            int colon = member.getRaftEndpoint().lastIndexOf(':');
            ObjectNode json = list.addObject()
                    .put("Name", member.getName())
                    .put("Addr", member.getRaftEndpoint().substring(0, Math.max(0, colon)))
                    .put("Port", Integer.parseInt(member.getRaftEndpoint().substring(colon + 1)));
            json.putObject("Tags")
                    .put("role", "consul")
                    .put("dc", ask.datacenter())
                    .put("build", VERSION);
            // Serf's member status: 1 is alive, 4 is failed.
            json.put("Status", member.getReachable() ? 1 : 4);
        }
        return Answer.json(list);
    }

    /** Every calling host is shown as a separate node, as if an agent ran there. */
    private static CompletableFuture<Answer> self(Ask ask) {
        ObjectNode json = Json.object();
        json.putObject("Config")
                .put("Datacenter", ask.datacenter())
                .put("PrimaryDatacenter", ask.datacenter())
                .put("NodeName", ask.from())
                .put("NodeID", Nodes.id(ask.from()))
                .put("Revision", "")
                .put("Server", true)
                .put("Version", VERSION);
        json.putObject("DebugConfig").put("Datacenter", ask.datacenter()).put("NodeName", ask.from());
        ObjectNode member = json.putObject("Member")
                .put("Name", ask.from())
                .put("Addr", ask.from())
                .put("Port", 8301)
                .put("Status", 1);
        member.putObject("Tags").put("role", "node").put("dc", ask.datacenter());
        json.putObject("Meta");
        ObjectNode stats = json.putObject("Stats");
        stats.putObject("build").put("version", VERSION);
        stats.putObject("consul").put("server", "true").put("known_datacenters", "1");
        // The route is public, so a caller without a valid credential gets the response without the Raft state.
        return ask.backend().permissions(ask).handle((permissions, failure) -> {
            if (failure == null && LocalMember.maySeeCluster(permissions)) {
                ask.member().stats().forEach((section, values) -> stats.withObjectProperty(section)
                        .setAll(Json.object(new TreeMap<>(values))));
            }
            return Answer.json(json);
        });
    }
}
