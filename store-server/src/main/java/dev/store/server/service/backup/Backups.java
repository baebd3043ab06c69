package dev.store.server.service.backup;

import dev.store.api.text.PrintableText;
import dev.store.raft.FoundingId;
import dev.store.server.settings.BackupSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Reads a backup target, which it never changes. It needs no cluster. */
public final class Backups {

    private static final int MAX_DIRECTORIES = 1_000;
    private static final int SHOWN_WINDOWS = 10;

    private final String location;
    private final Target target;
    private final Envelope envelope;

    /** One recovery window, for a listing. */
    public record Summary(
            String history, long fromMs, long toMs, long fromRevision, long toRevision, int snapshots, long bytes) {}

    public Backups(BackupSettings settings) {
        if (!settings.isEnabled()) {
            throw new IllegalArgumentException(
                    "backup.target: not set (expected: --config with the settings file of a node, or --set backup.target=TARGET)");
        }
        this.location = settings.target();
        this.target = Target.of(settings);
        this.envelope = new Envelope(settings.keyFile());
    }

    /** Lists the recovery windows of all clusters, oldest first. It reads only the names of objects. */
    public List<Summary> list(Consumer<String> warnings) throws IOException {
        List<Summary> summaries = new ArrayList<>();
        for (String cluster : directories("")) {
            try {
                for (Archive archive : archives(cluster)) {
                    Catalog catalog = archive.catalog();
                    catalog.problems().forEach(problem -> warnings.accept(archive.history() + ": " + problem));
                    catalog.windows().forEach(window -> summaries.add(summary(archive, catalog, window)));
                }
            } catch (AccessDeniedException e) {
                warnings.accept(Failures.describe(e));
            }
        }
        summaries.sort(Comparator.comparingLong(Summary::fromMs));
        return summaries;
    }

    private static Summary summary(Archive archive, Catalog catalog, Window window) {
        return new Summary(
                archive.history(),
                window.oldest().timeMs(),
                window.lastTimeMs(),
                window.oldest().revision(),
                window.lastRevision(),
                window.snapshots().size(),
                window.snapshots().stream().mapToLong(catalog::bytes).sum()
                        + window.changes().stream()
                                .mapToLong(ChangesName::bytes)
                                .sum());
    }

    /**
     * Finds the one history that covers a moment.
     *
     * @param from the name of a cluster, optionally followed by a slash and the start of a founding id
     */
    public Replay find(String from, Moment moment) throws IOException {
        List<Replay> found = new ArrayList<>();
        List<String> contents = new ArrayList<>();
        for (Archive archive : select(from)) {
            Catalog catalog = archive.catalog();
            List<Window> windows = catalog.windows();
            windows.stream()
                    .skip(Math.max(0, windows.size() - SHOWN_WINDOWS))
                    .forEach(window -> contents.add(archive.history() + ": " + window.describe()));
            catalog.problems().forEach(problem -> contents.add(archive.history() + ": " + problem));
            if (moment.isLatest() && catalog.brokenEnd().isPresent()) {
                throw BackupException.damaged(
                        "the newest changes cannot be restored; give --at a revision:" + lines(contents));
            }
            windows.stream()
                    .filter(moment::isIn)
                    .reduce((older, newer) -> newer)
                    .ifPresent(window -> found.add(new Replay(
                            archive, window, moment.isLatest() ? Moment.ofRevision(window.lastRevision()) : moment)));
        }
        if (found.isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.BACKUP_NOT_FOUND,
                    "the backup does not cover " + moment.describe() + "; it has"
                            + (contents.isEmpty() ? " no complete snapshot" : ":" + lines(contents)));
        }
        if (found.size() > 1) {
            throw new BackupException(
                    BackupException.Kind.BACKUP_AMBIGUOUS,
                    "several histories match " + moment.describe() + "; choose one with --from:" + lines(contents));
        }
        return found.get(0);
    }

    private static String lines(List<String> lines) {
        return "\n  " + String.join("\n  ", lines);
    }

    private List<Archive> select(String from) throws IOException {
        List<String> clusters = directories("");
        String cluster = from.split("/", 2)[0];
        List<Archive> all = clusters.contains(cluster) ? archives(cluster) : List.of();
        List<Archive> selected = all.stream()
                .filter(archive -> archive.history().startsWith(from))
                .toList();
        if (selected.isEmpty()) {
            List<String> others = all.isEmpty()
                    ? clusters
                    : all.stream().map(Archive::history).toList();
            throw new BackupException(
                    BackupException.Kind.BACKUP_NOT_FOUND,
                    location + " has no backup of cluster " + PrintableText.of(from)
                            + (others.isEmpty()
                                    ? ""
                                    : "; to restore that of another cluster, name it with --from:" + lines(others)));
        }
        return selected;
    }

    private List<Archive> archives(String cluster) throws IOException {
        return directories(cluster + "/").stream()
                .filter(founding -> FoundingId.parse(founding).isFinal())
                .map(founding -> new Archive(target, envelope, cluster + "/" + founding))
                .toList();
    }

    private List<String> directories(String parent) throws IOException {
        List<String> names = new ArrayList<>();
        target.list(parent, (name, bytes) -> {
            if (name.matches("[\\w.-]+/")) {
                names.add(name.substring(0, name.length() - 1));
            }
            if (names.size() > MAX_DIRECTORIES) {
                throw new IllegalArgumentException("backup.target: " + location + " has more than " + MAX_DIRECTORIES
                        + " directories (expected: a place only for backups)");
            }
        });
        names.sort(null);
        return names;
    }
}
