package dev.store.server.backup.restore;

import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.PrivateDirectory;
import dev.store.raft.consensus.snapshot.RestoredCluster;
import dev.store.raft.consensus.snapshot.StateRestore;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.server.backup.AccessRestore;
import dev.store.server.backup.BackupException;
import dev.store.server.backup.BackupSettings;
import dev.store.server.backup.Backups;
import dev.store.server.backup.Failures;
import dev.store.server.backup.Moment;
import dev.store.server.backup.PositionFile;
import dev.store.server.backup.Progress;
import dev.store.server.backup.Replay;
import dev.store.server.configuration.content.secret.OfflineSecrets;
import dev.store.server.configuration.content.secret.SecretsSettings;
import dev.store.server.events.RestoredEvents;
import dev.store.server.kernel.settings.ServerArguments;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.kernel.settings.parsing.SettingsCatalog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * The offline actions of {@code store backup}: {@code list}, {@code verify}, {@code restore} into a data directory, and {@code export}
 * for a partial restore. The request and the result are properties, in which a list has one item per line.
 */
public final class BackupTool implements Progress {

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);

    private final Properties request = new Properties();
    private final Properties result;
    private final Path scratch;
    private final ServerSettings settings;

    /** Whether the settings are all those of a node, and not only a few from the command line. */
    private final boolean hasSettingsFile;

    /** False if {@code cluster.name} is only the default, which says nothing about the cluster that the user means. */
    private final boolean clusterNamed;

    private long progressAtNanos = System.nanoTime();

    public static void run(SettingsCatalog catalog, Path requestFile, Path scratch, Properties result) {
        try {
            new BackupTool(catalog, requestFile, scratch, result).dispatch();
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

    private BackupTool(SettingsCatalog catalog, Path requestFile, Path scratch, Properties result) throws IOException {
        try (InputStream in = Files.newInputStream(requestFile)) {
            request.load(in);
        }
        ServerArguments arguments = ServerArguments.parse(catalog, list("settings"));
        Map<String, String> environment = System.getenv();
        this.settings = ServerSettings.load(
                catalog, new SettingsSources(arguments.fileOr(environment), environment, arguments.flags()));
        this.scratch = scratch;
        this.hasSettingsFile = arguments.fileOr(environment) != null;
        this.clusterNamed = hasSettingsFile
                || arguments.flags().containsKey("cluster.name")
                || environment.containsKey("STORE_CLUSTER_NAME");
        this.result = result;
    }

    private void dispatch() throws IOException {
        switch (request.getProperty("action", "")) {
            case "list" -> backups().list().forEach(this::addWindow);
            case "verify" -> verify();
            case "restore" -> restore();
            case "export" -> export();
            default -> throw new IllegalArgumentException("unknown action");
        }
    }

    private void addWindow(Backups.Summary window) {
        add(
                "windows",
                window.history() + " " + window.fromMs() + " " + window.toMs() + " " + window.fromRevision() + " "
                        + window.toRevision() + " " + window.snapshots() + " " + window.bytes() + " "
                        + window.parent().replaceAll("[^\\w./-]", "?"));
    }

    private Backups backups() {
        return Backups.open(settings.get(BackupSettings.class), request.containsKey("allow-unencrypted"), this);
    }

    private Moment moment() {
        return Moment.parse(request.getProperty("at", ""));
    }

    private String from() {
        return request.getProperty("from", settings.cluster().name());
    }

    /** A name alone never selects the history of another cluster that has the running one's name. */
    private Replay findForRunningCluster() throws IOException {
        String running = request.getProperty("history", "");
        String name = running.isEmpty() ? settings.cluster().name() : running.split("/", 2)[0];
        if (!from().equals(name) && !from().equals(name + "/")) {
            return backups().find(from(), moment());
        }
        result.setProperty("own", "true");
        return backups().findOwn(running, request.getProperty("parent", ""), from(), moment());
    }

    private void verify() throws IOException {
        List<Backups.Summary> windows = new ArrayList<>();
        Replay replay = backups().verify(from(), moment(), verification -> {
            result.setProperty("objects", Long.toString(verification.objects()));
            result.setProperty("bytes", Long.toString(verification.bytes()));
            windows.addAll(verification.windows());
            verification.problems().forEach(problem -> add("problems", problem));
        });
        windows.forEach(this::addWindow);
        try (Keyspace state = rebuild(replay, scratch);
                KeyspaceView view = state.view()) {
            checkSecrets(state, true);
            long rotated =
                    new OfflineSecrets(view, settings.get(SecretsSettings.class).keyFile()).rotationRevision();
            if (windows.stream().anyMatch(window -> window.fromRevision() < rotated)) {
                warn("the secrets before revision " + rotated + " may need an earlier master key; check them with --at "
                        + (rotated - 1));
            }
        }
    }

    /** @param required false if the node may have a master key that this command was not given */
    private void checkSecrets(Keyspace state, boolean required) throws IOException {
        try (KeyspaceView view = state.view()) {
            OfflineSecrets.Check secrets =
                    new OfflineSecrets(view, settings.get(SecretsSettings.class).keyFile()).check();
            result.setProperty("secrets", Long.toString(secrets.decrypted()));
            secrets.problem().ifPresent(problem -> add(required ? "incomplete" : "warnings", problem));
        }
    }

    private void restore() throws IOException {
        if (settings.cluster().join()) {
            throw new IllegalArgumentException(
                    "cluster.join: true (expected: false, and the same cluster.members on all voters;"
                            + " or start this node empty, and add it to the restored cluster)");
        }
        boolean drill = request.containsKey("drill");
        List<String> others = settings.cluster().members().stream()
                .map(member -> member.name())
                .filter(name -> !name.equals(settings.node().name()))
                .toList();
        if (drill && !others.isEmpty()) {
            throw new IllegalArgumentException("cluster.members: names " + String.join(", ", others)
                    + ", which the copy would call and could join (expected with --drill: no cluster.members)");
        }
        Backups backups = backups();
        Replay replay = backups.find(from(), moment());
        boolean mayRun = replay.isRecent();
        Path data = settings.node().data();
        try (StateRestore directory = new StateRestore(data)) {
            AccessRestore access = AccessRestore.read(
                    backups, replay, settings.cluster().name(), request.getProperty("access-at"), directory.scratch());
            StoredKeyspace state = rebuild(replay, directory.scratch());
            AccessRestore.Carried carried = access.writeTo(state);
            result.setProperty("access-at", carried.moment());
            result.setProperty("access-mode", RestoredAccess.mode(state.access(), settings));
            carried.changes().forEach(change -> add("access-changes", change));
            checkSecrets(
                    state,
                    drill
                            || hasSettingsFile
                            || settings.get(SecretsSettings.class).keyFile().isPresent());
            RestoredEvents.write(state.history(), data);
            RestoredCluster.beginAbove(data, replay.highestRevision());
            PositionFile.restored(data, result.getProperty("history"), drill);
            directory.install(state, settings.node().name(), settings.cluster().id(), Clock.systemUTC());
        }
        if (mayRun && !drill) {
            warn(
                    "the cluster saved changes a moment ago. If it keeps running, this is a drill: restore with --drill, or the copy uploads a second history to the same target");
        }
        PrivateDirectory.exposure(data).ifPresent(this::warn);
        result.setProperty("data", data.toAbsolutePath().normalize().toString());
        result.setProperty("member", settings.node().name());
        others.forEach(name -> add("others", name));
    }

    private void export() throws IOException {
        try (Keyspace state = rebuild(findForRunningCluster(), scratch);
                KeyspaceView view = state.view()) {
            NamespaceExport export = new NamespaceExport(
                    view, Scope.user(request.getProperty("namespace", "")).namespace(), scratch);
            export.write(request, settings.get(SecretsSettings.class).keyFile(), this::warn);
        }
    }

    private StoredKeyspace rebuild(Replay replay, Path directory) throws IOException {
        Replay.Rebuilt rebuilt = replay.run(directory);
        result.setProperty("history", rebuilt.history());
        boolean foreign =
                clusterNamed && !rebuilt.history().startsWith(settings.cluster().name() + "/");
        result.setProperty("foreign", Boolean.toString(foreign));
        result.setProperty("cluster", Long.toString(rebuilt.clusterId()));
        result.setProperty("revision", Long.toString(rebuilt.state().revision()));
        result.setProperty("end", Long.toString(replay.endMs()));
        result.setProperty("end-revision", Long.toString(replay.endRevision()));
        result.setProperty("time", Long.toString(rebuilt.timeMs()));
        return rebuilt.state();
    }

    private List<String> list(String name) {
        return request.getProperty(name, "").lines().toList();
    }

    /** The command line shows the file {@code progress} while it waits. */
    @Override
    public void working(String state) {
        if (System.nanoTime() - progressAtNanos >= 0) {
            progressAtNanos = System.nanoTime() + PROGRESS_INTERVAL.toNanos();
            try {
                Files.writeString(scratch.resolve("progress"), state + "\n");
            } catch (IOException e) {
                // The work goes on without it.
            }
        }
    }

    @Override
    public void warn(String warning) {
        add("warnings", warning);
    }

    private void add(String name, String line) {
        result.setProperty(name, result.getProperty(name, "") + line + "\n");
    }
}
