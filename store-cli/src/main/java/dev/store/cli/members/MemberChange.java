package dev.store.cli.members;

import dev.store.cli.call.Calls;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;

/** A change of the members, which waits for them: it has more time than other commands if the user names none. */
abstract class MemberChange extends CallCommand {
    private static final long USUAL_TIMEOUT_MILLIS = 30_000;

    MemberChange(Context context) {
        super(context);
    }

    @Override
    protected Calls calls() {
        return calls(cluster.endpoints(context.environment()), cluster.timeoutMillis(USUAL_TIMEOUT_MILLIS));
    }
}
