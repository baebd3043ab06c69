package dev.store.server.process;

import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.PrivateDirectory;
import dev.store.raft.consensus.snapshot.StateRestore;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.server.service.backup.BackupException;
import dev.store.server.service.backup.Backups;
import dev.store.server.service.backup.Failures;
import dev.store.server.service.backup.Moment;
import dev.store.server.service.backup.Replay;
import dev.store.server.settings.ServerSettings;
import dev.store.server.settings.SettingsException;
import dev.store.server.settings.SettingsLoader;
import dev.store.server.settings.SettingsSources;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * The actions of {@link SnapshotTool} for {@code store backup}: {@code list}, {@code restore} into a data directory, and {@code export}
 * for a partial restore. The request and the result are properties, in which a list has one item per line.
 */
final class BackupTool {

    private final Properties request = new Properties();
    private final Properties result;
    private final ServerSettings settings;

    /** False if {@code cluster.name} is only the default, which says nothing about the cluster that the user means. */
    private final boolean clusterNamed;

    static void run(Path requestFile, Path scratch, Properties result) {
        try {
            new BackupTool(requestFile, result).dispatch(scratch);
        } catch (BackupException e) {
            fail(result, e.kind().name(), Failures.describe(e));
        } catch (ReplicaException e) {
            fail(result, "not-empty", Failures.describe(e));
        } catch (SettingsException e) {
            fail(
                    result,
                    "invalid",
                    String.join("\n  ", e.problems())
                            .replaceAll("--(?=[a-z]+\\.)", "--set ")
                            .replace("unknown flag", "unknown setting"));
        } catch (IllegalArgumentException e) {
            fail(result, "invalid", Failures.describe(e));
        } catch (IOException e) {
            fail(result, "failed", Failures.describe(e));
        }
    }

    private static void fail(Properties result, String error, String message) {
        result.setProperty("error", error);
        result.setProperty("message", message);
    }

    private BackupTool(Path requestFile, Properties result) throws IOException {
        try (InputStream in = Files.newInputStream(requestFile)) {
            request.load(in);
        }
        ServerArguments arguments = ServerArguments.parse(list("settings"));
        Map<String, String> environment = System.getenv();
        this.settings = SettingsLoader.load(
                        new SettingsSources(arguments.fileOr(environment), environment, arguments.flags()))
                .settings();
        this.clusterNamed = arguments.fileOr(environment) != null
                || arguments.flags().containsKey("cluster.name")
                || environment.containsKey("STORE_CLUSTER_NAME");
        this.result = result;
    }

    private void dispatch(Path scratch) throws IOException {
        switch (request.getProperty("action", "")) {
            case "list" -> new Backups(settings.backup()).list(this::warn).forEach(this::addWindow);
            case "restore" -> restore();
            case "export" -> export(scratch);
            default -> throw new IllegalArgumentException("unknown action");
        }
    }

    private void addWindow(Backups.Summary window) {
        add(
                "windows",
                window.history() + " " + window.fromMs() + " " + window.toMs() + " " + window.fromRevision() + " "
                        + window.toRevision() + " " + window.snapshots() + " " + window.bytes());
    }

    private Replay find() throws IOException {
        Moment moment = Moment.parse(request.getProperty("at", ""));
        return new Backups(settings.backup())
                .find(request.getProperty("from", settings.cluster().name()), moment);
    }

    private void restore() throws IOException {
        if (settings.cluster().join()) {
            throw new IllegalArgumentException(
                    "cluster.join: true (expected: false, and the same cluster.members on all voters;"
                            + " or start this node empty, and add it to the restored cluster)");
        }
        Replay replay = find();
        Path data = settings.node().data();
        try (StateRestore directory = new StateRestore(data)) {
            directory.install(
                    rebuild(replay, directory.scratch()),
                    settings.node().name(),
                    settings.cluster().id(),
                    Clock.systemUTC());
        }
        PrivateDirectory.exposure(data).ifPresent(this::warn);
        result.setProperty("data", data.toAbsolutePath().normalize().toString());
        result.setProperty("member", settings.node().name());
        settings.cluster().members().stream()
                .filter(member -> !member.name().equals(settings.node().name()))
                .forEach(member -> add("others", member.name()));
    }

    private void export(Path scratch) throws IOException {
        try (Keyspace state = rebuild(find(), scratch);
                KeyspaceView view = state.view()) {
            NamespaceExport export = new NamespaceExport(
                    view, Scope.user(request.getProperty("namespace", "")).namespace(), scratch);
            export.write(request, settings.secrets().keyFile(), this::warn);
        }
    }

    private Keyspace rebuild(Replay replay, Path scratch) throws IOException {
        Replay.Rebuilt rebuilt = replay.run(scratch, this::warn);
        result.setProperty("history", rebuilt.history());
        boolean foreign =
                clusterNamed && !rebuilt.history().startsWith(settings.cluster().name() + "/");
        result.setProperty("foreign", Boolean.toString(foreign));
        result.setProperty("cluster", Long.toString(rebuilt.clusterId()));
        result.setProperty("revision", Long.toString(rebuilt.state().revision()));
        result.setProperty("time", Long.toString(rebuilt.state().wallTimeMs()));
        return rebuilt.state();
    }

    private List<String> list(String name) {
        return request.getProperty(name, "").lines().toList();
    }

    private void warn(String warning) {
        add("warnings", warning);
    }

    private void add(String name, String line) {
        result.setProperty(name, result.getProperty(name, "") + line + "\n");
    }
}
