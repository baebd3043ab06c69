package dev.store.cli.members;

import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.api.v1.TransferLeadershipResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store member transfer-leader} command: transfer leadership to another voter. */
@Command(name = "transfer-leader", header = "Transfer leadership to another voter.")
final class MemberTransferLeader extends MemberChange {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The new leader. Default: the most up-to-date voter.")
    @Nullable
    String name;

    MemberTransferLeader(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        TransferLeadershipResponse response = client.unary(
                ClusterGrpc.getTransferLeadershipMethod(),
                TransferLeadershipRequest.newBuilder()
                        .setName(name == null ? "" : name)
                        .build());
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("leader", response.getLeader())
                    .endObject()
                    .take());
        } else {
            context.println("leader " + response.getLeader());
        }
        return ExitCode.OK;
    }
}
