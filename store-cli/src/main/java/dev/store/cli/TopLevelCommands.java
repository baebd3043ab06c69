package dev.store.cli;

import dev.store.cli.access.AccessCommands;
import dev.store.cli.access.LoginCommand;
import dev.store.cli.access.LogoutCommand;
import dev.store.cli.access.PasswdCommand;
import dev.store.cli.access.RoleCommands;
import dev.store.cli.access.TokenCommands;
import dev.store.cli.access.UserCommands;
import dev.store.cli.access.WhoAmI;
import dev.store.cli.certificates.CertCommands;
import dev.store.cli.cluster.ClusterCommands;
import dev.store.cli.command.Context;
import dev.store.cli.command.ServerCommand;
import dev.store.cli.configuration.ConfigCommands;
import dev.store.cli.contexts.ContextCommands;
import dev.store.cli.demo.DemoCommand;
import dev.store.cli.events.EventsCommand;
import dev.store.cli.keys.CompactCommand;
import dev.store.cli.keys.DelCommand;
import dev.store.cli.keys.GetCommand;
import dev.store.cli.keys.PutCommand;
import dev.store.cli.keys.RangeCommand;
import dev.store.cli.keys.WatchCommand;
import dev.store.cli.leases.LeaseCommands;
import dev.store.cli.locks.ElectCommand;
import dev.store.cli.locks.LockCommand;
import dev.store.cli.locks.SemaphoreCommand;
import dev.store.cli.members.DoctorCommand;
import dev.store.cli.members.MemberCommands;
import dev.store.cli.members.StatusCommand;
import dev.store.cli.migration.MigrateCommands;
import dev.store.cli.namespaces.NamespaceCommands;
import dev.store.cli.programs.ExecCommand;
import dev.store.cli.programs.RenderCommand;
import dev.store.cli.regions.RegionCommands;
import dev.store.cli.services.ServiceCommands;
import dev.store.cli.setup.SetupCommands;
import dev.store.cli.snapshots.BackupCommands;
import dev.store.cli.snapshots.SnapshotCommands;
import dev.store.cli.traffic.GatewayCommands;
import dev.store.cli.traffic.TrafficCommands;
import dev.store.cli.txn.TxnCommand;
import dev.store.cli.xds.XdsCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;

/** The top-level commands, grouped by task in the order in which the help lists them. */
final class TopLevelCommands {
    private static final int NAME_COLUMNS = 15;

    /** A command's name, and the factory of the command or of its tree of subcommands. */
    record Entry(String name, Function<Context, Object> factory) {}

    private record Group(String heading, List<Entry> entries) {
        Group(String heading, Entry... entries) {
            this(heading, List.of(entries));
        }
    }

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Keys",
                    new Entry("get", GetCommand::new),
                    new Entry("put", PutCommand::new),
                    new Entry("del", DelCommand::new),
                    new Entry("range", RangeCommand::new),
                    new Entry("watch", WatchCommand::new),
                    new Entry("txn", TxnCommand::new),
                    new Entry("lease", LeaseCommands::tree)),
            new Group(
                    "Configuration",
                    new Entry("config", ConfigCommands::tree),
                    new Entry("render", RenderCommand::new),
                    new Entry("exec", ExecCommand::new)),
            new Group(
                    "Services and traffic",
                    new Entry("service", ServiceCommands::tree),
                    new Entry("traffic", TrafficCommands::tree),
                    new Entry("gateway", GatewayCommands::tree),
                    new Entry("xds", XdsCommands::tree)),
            new Group(
                    "Coordination",
                    new Entry("lock", LockCommand::tree),
                    new Entry("semaphore", SemaphoreCommand::new),
                    new Entry("elect", ElectCommand::new)),
            new Group(
                    "Try it locally",
                    new Entry("cluster", ClusterCommands::tree),
                    new Entry("demo", DemoCommand::tree)),
            new Group(
                    "Operate a cluster",
                    new Entry("status", StatusCommand::new),
                    new Entry("events", EventsCommand::new),
                    new Entry("doctor", DoctorCommand::new),
                    new Entry("member", MemberCommands::tree),
                    new Entry("namespace", NamespaceCommands::tree),
                    new Entry("setup", SetupCommands::tree),
                    new Entry("region", RegionCommands::tree),
                    new Entry("compact", CompactCommand::new),
                    new Entry("server", ServerCommand::new),
                    new Entry("kubernetes", KubernetesCommands::tree)),
            new Group(
                    "Security",
                    new Entry("login", LoginCommand::new),
                    new Entry("logout", LogoutCommand::new),
                    new Entry("whoami", WhoAmI::new),
                    new Entry("passwd", PasswdCommand::new),
                    new Entry("user", UserCommands::tree),
                    new Entry("role", RoleCommands::tree),
                    new Entry("token", TokenCommands::tree),
                    new Entry("access", AccessCommands::tree),
                    new Entry("cert", CertCommands::tree)),
            new Group(
                    "Backup and migration",
                    new Entry("backup", BackupCommands::tree),
                    new Entry("snapshot", SnapshotCommands::tree),
                    new Entry("migrate", MigrateCommands::tree)),
            new Group(
                    "Other",
                    new Entry("context", ContextCommands::tree),
                    new Entry("version", VersionCommand::new),
                    new Entry("completion", CompletionCommand::new)));

    private TopLevelCommands() {}

    static List<Entry> all() {
        List<Entry> all = new ArrayList<>();
        for (Group group : GROUPS) {
            all.addAll(group.entries());
        }
        return all;
    }

    /** Renders the list of commands for the help of the root command. */
    static String render(Help help) {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            TextTable table = TextTable.forColumns(
                    help.colorScheme(),
                    new Column(NAME_COLUMNS, 2, Column.Overflow.SPAN),
                    new Column(help.commandSpec().usageMessage().width() - NAME_COLUMNS, 0, Column.Overflow.WRAP));
            for (Entry entry : group.entries()) {
                CommandLine command = help.commandSpec().subcommands().get(entry.name());
                if (command != null) {
                    CommandSpec spec = command.getCommandSpec();
                    table.addRowValues(
                            help.colorScheme().commandText(String.join(", ", spec.names())),
                            help.colorScheme().text(spec.usageMessage().header()[0]));
                }
            }
            text.append(String.format("%n%s:%n", group.heading())).append(table);
        }
        return text.toString();
    }
}
