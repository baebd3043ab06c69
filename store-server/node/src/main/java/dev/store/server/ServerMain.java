package dev.store.server;

import dev.store.server.backup.restore.RestoreCommand;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StartFailure;
import dev.store.server.kernel.settings.ServerArguments;
import dev.store.server.kernel.settings.ServerArguments.Action;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsPrinter;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.node.Features;
import dev.store.server.node.NodeProcess;
import dev.store.server.node.ServerHelp;
import dev.store.server.node.runtime.DnsCache;
import dev.store.server.node.runtime.ServerVersion;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** The entry point of the commands {@code store server} and {@code store snapshot restore}. */
public final class ServerMain {
    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> environment;

    public ServerMain(PrintStream out, PrintStream err, Map<String, String> environment) {
        this.out = out;
        this.err = err;
        this.environment = environment;
    }

    /** Runs the command. A started node keeps the process alive until it is stopped. */
    public static void main(String[] arguments) {
        launch(List.of(arguments), System.getenv());
    }

    /**
     * Like {@link #main}, with the given environment. Start-up training uses this so that it ignores the settings of
     * the user's node.
     */
    public static void launch(List<String> arguments, Map<String, String> environment) {
        DnsCache.shorten();
        ExitCode code = new ServerMain(System.out, System.err, environment).run(arguments);
        System.out.flush();
        if (code != ExitCode.OK) {
            System.exit(code.code());
        }
    }

    public ExitCode run(List<String> arguments) {
        boolean restore = arguments.size() >= 2
                && arguments.get(0).equals("snapshot")
                && arguments.get(1).equals("restore");
        String name = restore ? "store snapshot restore: " : "store server: ";
        try {
            if (restore) {
                return new RestoreCommand(Features.ALL.catalog(), out, environment)
                        .run(arguments.subList(2, arguments.size()));
            }
            List<String> rest = arguments.isEmpty() || !arguments.get(0).equals("server")
                    ? arguments
                    : arguments.subList(1, arguments.size());
            return run(ServerArguments.parse(Features.ALL.catalog(), rest));
        } catch (SettingsException e) {
            e.problems().forEach(problem -> err.println(name + problem));
            err.println(name + "see --help");
            return ExitCode.BAD_SETTINGS;
        } catch (StartFailure e) {
            err.println(name + e.getMessage());
            return e.exitCode();
        }
    }

    private ExitCode run(ServerArguments command) {
        if (command.action() == Action.HELP) {
            out.print(ServerHelp.text());
            return ExitCode.OK;
        }
        if (command.action() == Action.VERSION) {
            out.println("store " + ServerVersion.current() + " (Java " + Runtime.version() + ") commit "
                    + ServerVersion.commit());
            return ExitCode.OK;
        }
        ServerSettings settings =
                Features.ALL.settings(new SettingsSources(command.fileOr(environment), environment, command.flags()));
        Features.ALL.checkBeforeStart(settings);
        if (command.action() == Action.PRINT_SETTINGS) {
            out.print(command.json() ? SettingsPrinter.json(settings) : SettingsPrinter.yaml(settings));
            return ExitCode.OK;
        }
        NodeProcess.start(settings, out);
        return ExitCode.OK;
    }
}
