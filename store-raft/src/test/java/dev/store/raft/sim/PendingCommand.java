package dev.store.raft.sim;

import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import java.util.function.Consumer;

/** A command that was submitted to a member, with the callbacks for its outcome. */
record PendingCommand(Command command, Consumer<CommandResult> onResult, Runnable onUnknown) {
    void done(CommandResult result) {
        onResult.accept(result);
    }

    void fail() {
        onUnknown.run();
    }
}
