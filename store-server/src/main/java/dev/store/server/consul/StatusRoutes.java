package dev.store.server.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MembersRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What tells of the cluster and of the agent that a caller believes to speak to. */
final class StatusRoutes {
    /** The version of Consul whose interface this is; some clients decide by it what they may ask for. */
    private static final String VERSION = "1.15.0";

    void add(ConsulRoutes routes) {
        routes.get("status/leader", ask -> members(ask).thenApply(StatusRoutes::leader))
                .get("status/peers", ask -> members(ask)
                        .thenApply(members -> Answer.json(Json.array(members.stream()
                                .filter(member -> member.getRole() != MemberRole.MEMBER_ROLE_LEARNER)
                                .map(Member::getRaftEndpoint)
                                .toList()))))
                .getPublic("agent/self", StatusRoutes::self)
                .get("agent/members", ask -> members(ask).thenApply(StatusRoutes::list))
                .getPublic("catalog/datacenters", ask -> Answer.json(Json.array(List.of(Nodes.DATACENTER)))
                        .now())
                .put("event/fire/", ask -> {
                    throw new ConsulException(501, "events are not offered (expected: keys, which can be watched)");
                })
                .getPublic("event/list", ask -> Answer.json(Json.array()).now());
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

    private static Answer list(List<Member> members) {
        var list = Json.array();
        for (Member member : members) {
            int colon = member.getRaftEndpoint().lastIndexOf(':');
            ObjectNode json = list.addObject()
                    .put("Name", member.getName())
                    .put("Addr", member.getRaftEndpoint().substring(0, Math.max(0, colon)))
                    .put("Port", Integer.parseInt(member.getRaftEndpoint().substring(colon + 1)));
            json.putObject("Tags").put("role", "consul").put("dc", Nodes.DATACENTER);
            // 1 is alive, 4 has failed.
            json.put("Status", member.getReachable() ? 1 : 4);
        }
        return Answer.json(list);
    }

    /** Each host that calls is a node of its own, as if an agent ran there. */
    private static CompletableFuture<Answer> self(Ask ask) {
        ObjectNode json = Json.object();
        json.putObject("Config")
                .put("Datacenter", Nodes.DATACENTER)
                .put("PrimaryDatacenter", Nodes.DATACENTER)
                .put("NodeName", ask.from())
                .put("NodeID", Nodes.id(ask.from()))
                .put("Revision", "")
                .put("Server", true)
                .put("Version", VERSION);
        json.putObject("DebugConfig").put("Datacenter", Nodes.DATACENTER).put("NodeName", ask.from());
        ObjectNode member = json.putObject("Member")
                .put("Name", ask.from())
                .put("Addr", ask.from())
                .put("Port", 8301)
                .put("Status", 1);
        member.putObject("Tags").put("role", "node").put("dc", Nodes.DATACENTER);
        json.putObject("Meta");
        return Answer.json(json).now();
    }
}
