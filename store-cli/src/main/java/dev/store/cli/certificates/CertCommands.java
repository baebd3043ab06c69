package dev.store.cli.certificates;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store cert} command group: issue, renew and show certificates with a small built-in CA. */
@Command(
        name = "cert",
        header = "Issue, renew and show certificates with a small built-in CA.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store cert ca",
            "  store cert node n1 --address 10.0.0.1 --address store-1.example.com",
            "  store cert client alice",
            "  store cert service payments",
            "  store cert renew n1.pem",
            "  store cert show *.pem"
        })
public final class CertCommands extends GroupCommand {
    private CertCommands(Context context) {
        super(context);
    }

    /** Builds {@code store cert} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new CertCommands(context))
                .add("ca", CertCa::new)
                .add("node", CertNode::new)
                .add("client", CertClient::new)
                .add("service", CertService::new)
                .add("renew", CertRenew::new)
                .add("show", CertShow::new);
    }
}
