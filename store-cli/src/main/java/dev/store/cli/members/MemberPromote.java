package dev.store.cli.members;

import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MemberChangeResponse;
import dev.store.api.v1.PromoteRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store member promote} command: promote a learner to a voting member. */
@Command(name = "promote", header = "Promote a learner to a voting member.")
final class MemberPromote extends MemberChange {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the learner.")
    String name = "";

    MemberPromote(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        MemberChangeResponse response = client.unary(
                ClusterGrpc.getPromoteMethod(),
                PromoteRequest.newBuilder().setName(name).build());
        return MemberTable.print(context, json(), response.getMembersList());
    }
}
