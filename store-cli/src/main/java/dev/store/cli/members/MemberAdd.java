package dev.store.cli.members;

import dev.store.api.v1.AddLearnerRequest;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MemberChangeResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Endpoint;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store member add} command: add a member as a learner. */
@Command(
        name = "add",
        header = "Add a member as a learner.",
        description = {
            "A learner replicates the log and serves reads, but does not vote. Promote it when it has" + " caught up.",
            "The node must already be running, with an empty data directory and cluster.join: true.",
            "The default timeout is 30 s, as for all membership changes."
        },
        footer = {"", "Examples:", "  store member add node4 --client 127.0.0.1:7430 --raft 127.0.0.1:7431"})
final class MemberAdd extends MemberChange {
    @Parameters(index = "0", paramLabel = "NAME", description = "Node name, as in the setting node.name.")
    String name = "";

    @Option(
            names = "--client",
            required = true,
            paramLabel = "HOST:PORT",
            order = 1,
            description = "Client address of the node.")
    String client = "";

    @Option(
            names = "--raft",
            required = true,
            paramLabel = "HOST:PORT",
            order = 2,
            description = "Raft address of the node, for other members.")
    String raft = "";

    MemberAdd(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient grpcClient) throws IOException {
        MemberChangeResponse response = grpcClient.unary(
                ClusterGrpc.getAddLearnerMethod(),
                AddLearnerRequest.newBuilder()
                        .setName(name)
                        .setClientEndpoint(Endpoint.parse(client).toString())
                        .setRaftEndpoint(Endpoint.parse(raft).toString())
                        .build());
        return MemberTable.print(context, json(), response.getMembersList());
    }
}
