package dev.store.server.backup.restore;

import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.PrivateDirectory;
import dev.store.raft.consensus.snapshot.RestoredCluster;
import dev.store.raft.consensus.snapshot.SnapshotRestore;
import dev.store.raft.consensus.snapshot.SnapshotRestore.Restored;
import dev.store.server.configuration.content.secret.OfflineSecrets;
import dev.store.server.configuration.content.secret.SecretsSettings;
import dev.store.server.events.RestoredEvents;
import dev.store.server.kernel.node.DataDirectoryCheck;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StartFailure;
import dev.store.server.kernel.settings.ServerArguments;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.kernel.settings.parsing.SettingsCatalog;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@code store snapshot restore FILE}, which creates the data directory of the first member of a new
 * cluster. It takes the same settings as the server, so that the member accepts the restored directory.
 */
public final class RestoreCommand {
    private static final String HELP = """
            Usage: store snapshot restore FILE --cluster.name=NEW [--above-revision=N] [--access-at=snapshot]
                                          [--config FILE] [--KEY=VALUE ...]

            Creates a data directory from a file that store snapshot save wrote. The directory (node.data) must be
            empty, and the cluster name (or cluster.id) must differ from that of the old cluster. Then start the node
            with the same settings. It forms a single-node cluster; add further nodes with store member add.

            Users, roles and tokens are those of the file. If the settings have a backup.target with later changes of them,
            the command refuses. With --access-at=snapshot it continues, and revoked tokens and old passwords work again.

            If a migration after the snapshot has raised the revision, pass the old cluster's as --above-revision.

            Example:
              store snapshot restore backup.store --cluster.name=shop-2 --node.name=n1 --node.data=/var/lib/store
              store server --cluster.name=shop-2 --node.name=n1 --node.data=/var/lib/store

            See store server --help for the keys.
            """;

    private static final String ABOVE = "--above-revision=";

    static final String OLD_ACCESS = "--access-at=snapshot";

    private final SettingsCatalog catalog;
    private final PrintStream out;
    private final Map<String, String> environment;

    public RestoreCommand(SettingsCatalog catalog, PrintStream out, Map<String, String> environment) {
        this.catalog = catalog;
        this.out = out;
        this.environment = environment;
    }

    public ExitCode run(List<String> arguments) {
        List<String> flags = new ArrayList<>(arguments);
        if (flags.contains("--help") || flags.contains("-h")) {
            out.print(HELP);
            return ExitCode.OK;
        }
        if (flags.isEmpty() || flags.get(0).startsWith("-")) {
            throw new SettingsException(List.of("no file (expected: store snapshot restore FILE, see --help)"));
        }
        Path file = Path.of(flags.remove(0));
        long aboveRevision = takeAboveRevision(flags);
        boolean oldAccess = takeOldAccess(flags);
        ServerArguments command = ServerArguments.parse(catalog, flags);
        ServerSettings settings = ServerSettings.load(
                catalog, new SettingsSources(command.fileOr(environment), environment, command.flags()));
        if (!settings.cluster().members().isEmpty() || settings.cluster().join()) {
            throw new SettingsException(
                    List.of("cluster.members, cluster.join: set (expected: not set; a restored cluster starts"
                            + " with one member, and you add the others afterwards)"));
        }
        if (!Files.isReadable(file)) {
            throw new StartFailure(ExitCode.FAILED, file + ": cannot be read (expected: a snapshot file)");
        }
        DataDirectoryCheck.check(settings.node().data());
        return PipedSnapshot.asRegularFile(file, regular -> restore(regular, settings, aboveRevision, oldAccess));
    }

    private static boolean takeOldAccess(List<String> flags) {
        int at = Collections.indexOfSubList(flags, List.of(OLD_ACCESS.split("=", 2)));
        if (at >= 0) {
            flags.subList(at, at + 2).clear();
        }
        return flags.remove(OLD_ACCESS) || at >= 0;
    }

    /** Removes a flag that is not a setting, and returns its value or 0. */
    private static long takeAboveRevision(List<String> flags) {
        String flag = flags.stream()
                .filter(given -> given.startsWith(ABOVE))
                .findFirst()
                .orElse(ABOVE + 0);
        if (!flag.matches(ABOVE + "\\d{1,16}")) {
            throw new SettingsException(List.of(flag + " (expected: a revision of at most 16 digits)"));
        }
        flags.remove(flag);
        return Long.parseLong(flag.substring(ABOVE.length()));
    }

    private ExitCode restore(Path file, ServerSettings settings, long aboveRevision, boolean oldAccess) {
        try {
            Restored restored = SnapshotRestore.restore(
                    file,
                    settings.node().name(),
                    settings.cluster().id(),
                    settings.node().data(),
                    Clock.systemUTC(),
                    unpacked -> {
                        if (!oldAccess) {
                            RestoredAccess.requireCurrent(unpacked, settings);
                        }
                    });
            RestoredCluster.beginAbove(settings.node().data(), aboveRevision);
            out.println("restored revision " + restored.revision() + " of cluster " + restored.fromGroup() + " into "
                    + settings.node().data().toAbsolutePath().normalize() + " for member "
                    + settings.node().name() + " of new cluster "
                    + settings.cluster().id());
            PrivateDirectory.exposure(settings.node().data()).ifPresent(warning -> out.println("warning: " + warning));
            Optional<Path> keyFile = settings.get(SecretsSettings.class).keyFile();
            Optional<String> locked = SnapshotRestore.inspect(settings.node().data(), restored, (state, view) -> {
                RestoredEvents.write(state.history(), settings.node().data());
                describeAccess(
                        RestoredAccess.mode(state.access(), settings),
                        settings.node().data());
                return new OfflineSecrets(view, keyFile).check().problem();
            });
            if (locked.isPresent() && keyFile.isPresent()) {
                throw new StartFailure(ExitCode.RESTORE_INCOMPLETE, locked.get());
            }
            // The command usually gets only a few of the node's settings.
            locked.ifPresent(warning -> out.println("warning: " + warning));
            return ExitCode.OK;
        } catch (IOException e) {
            throw new StartFailure(ExitCode.FAILED, "the restored secrets cannot be checked: " + e, e);
        } catch (ReplicaException e) {
            throw new StartFailure(ExitCode.DATA_REFUSED, String.valueOf(e.getMessage()), e);
        }
    }

    private void describeAccess(String mode, Path data) {
        out.println("Access mode: " + mode + (mode.equals("enforce") ? "." : ", so every caller has full access."));
        out.println(
                "Users, roles and tokens are those of the backup. Tokens revoked after the backup work again, as do old passwords.");
        out.println("If no administrator can log in, start the member and run: store access recover " + data);
    }
}
