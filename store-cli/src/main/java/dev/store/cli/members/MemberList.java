package dev.store.cli.members;

import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.MembersResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store member list} command: list the members with their state. */
@Command(name = "list", header = "List the members with their state.")
final class MemberList extends CallCommand {
    MemberList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        MembersResponse response = client.unary(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance());
        return MemberTable.print(context, json(), response.getMembersList());
    }
}
