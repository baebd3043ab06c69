package dev.store.cli.members;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store member} command group: list, add, promote and remove members; transfer leadership. */
@Command(
        name = "member",
        header = "List, add, promote and remove members; transfer leadership.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store member list",
            "  store member add node4 --client 127.0.0.1:7430 --raft 127.0.0.1:7431",
            "  store member promote node4",
            "  store member transfer-leader node2",
            "  store member remove node4"
        })
public final class MemberCommands extends GroupCommand {
    private MemberCommands(Context context) {
        super(context);
    }

    /** Builds {@code store member} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new MemberCommands(context))
                .add("list", MemberList::new)
                .add("add", MemberAdd::new)
                .add("promote", MemberPromote::new)
                .add("remove", MemberRemove::new)
                .add("transfer-leader", MemberTransferLeader::new);
    }
}
