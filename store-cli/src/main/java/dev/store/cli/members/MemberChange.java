package dev.store.cli.members;

import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;

/**
 * Base class of the commands that change the membership. They wait for other members, so their default timeout is
 * longer.
 */
abstract class MemberChange extends CallCommand {
    private static final long DEFAULT_TIMEOUT_MILLIS = 30_000;

    MemberChange(Context context) {
        super(context);
    }

    @Override
    protected BlockingClient blockingClient() {
        return blockingClient(cluster.endpoints(context.environment()), cluster.timeoutMillis(DEFAULT_TIMEOUT_MILLIS));
    }
}
