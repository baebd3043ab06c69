package dev.store.cli.members;

import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MemberChangeResponse;
import dev.store.api.v1.RemoveRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store member remove} command: remove a member. */
@Command(
        name = "remove",
        header = "Remove a member.",
        description = "The request is rejected if the remaining voters that respond would not form a quorum.")
final class MemberRemove extends MemberChange {
    @Parameters(index = "0", paramLabel = "NAME", description = "Member name.")
    String name = "";

    MemberRemove(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        MemberChangeResponse response = client.unary(
                ClusterGrpc.getRemoveMethod(),
                RemoveRequest.newBuilder().setName(name).build());
        return MemberTable.print(context, json(), response.getMembersList());
    }
}
