package dev.store.server.backup;

import com.google.common.base.Throwables;
import dev.store.api.text.PrintableText;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads a backup target, which it never changes. It needs no cluster. */
public final class Backups {

    private final BackupSettings settings;
    private final Target target;
    private final Envelope envelope;
    private final BackupClock clock;
    private final Progress progress;

    /** Until the target has responded once, an address that cannot be reached is more likely a mistake than an outage. */
    private boolean reached;

    /** One recovery window, for a listing. */
    public record Summary(
            String history,
            long fromMs,
            long toMs,
            long fromRevision,
            long toRevision,
            int snapshots,
            long bytes,
            String parent) {}

    /** Opens the target. With a key, objects without encryption are refused unless {@code allowUnencrypted} is set. */
    public static Backups open(BackupSettings settings, boolean allowUnencrypted, Progress progress) {
        if (!settings.isEnabled()) {
            throw new IllegalArgumentException(
                    "backup.target: not set (expected: --config with the settings file of a node, or --set backup.target=TARGET)");
        }
        return new Backups(
                settings,
                Target.of(settings),
                new Envelope(settings.keyFile(), allowUnencrypted),
                BackupClock.SYSTEM,
                progress);
    }

    /** Says why a cluster of this name is not new, if its backup shows that. A target that cannot be read shows nothing. */
    public static Optional<String> evidenceOf(String cluster, BackupSettings settings) {
        try {
            return !settings.isEnabled()
                            || Histories.of(Target.of(settings), cluster).isEmpty()
                    ? Optional.empty()
                    : Optional.of("backup.target has a backup of a cluster named \"" + cluster
                            + "\" (a new cluster needs another cluster.name or backup.target)");
        } catch (BackupException | IOException e) {
            // The backup reports the failure once the cluster runs.
            return Optional.empty();
        }
    }

    Backups(BackupSettings settings, Target target, Envelope envelope, BackupClock clock, Progress progress) {
        this.settings = settings;
        this.envelope = envelope;
        this.clock = clock;
        this.progress = progress;
        // A network file system retries by itself.
        this.target = settings.isBucket() ? new RetryingTarget(target, clock, this::retrying) : target;
    }

    private void retrying(IOException failure) throws IOException {
        if (!reached
                && Throwables.getCausalChain(failure).stream()
                        .anyMatch(
                                cause -> cause instanceof ConnectException || cause instanceof UnknownHostException)) {
            throw failure;
        }
        progress.working("retrying: " + Failures.describe(failure));
    }

    /** Lists the recovery windows of all clusters, oldest first. It reads only names and ledgers. */
    public List<Summary> list() throws IOException {
        List<Summary> summaries = new ArrayList<>();
        for (String cluster : clusters()) {
            try {
                for (Coverage history : load(Histories.of(target, cluster))) {
                    history.problems()
                            .forEach(problem -> progress.warn(
                                    problem.startsWith(history.history())
                                            ? problem
                                            : history.history() + ": " + problem));
                    summaries.addAll(summaries(checkedPart(history)));
                }
            } catch (AccessDeniedException e) {
                progress.warn(Failures.describe(e));
            }
        }
        summaries.sort(Comparator.comparingLong(Summary::fromMs));
        return summaries;
    }

    /** Leaves out the moments that need an object which the leader no longer rereads. */
    private Coverage checkedPart(Coverage history) {
        Map<String, String> unusable = new HashMap<>(history.ledger().getDamagedMap());
        unchecked(history).forEach(name -> unusable.put(name, "expired"));
        Coverage checked = history.withDamaged(unusable);
        if (!summaries(checked).equals(summaries(history))) {
            progress.warn(history.history()
                    + ": expired moments are not listed, because the leader no longer checks them;"
                    + " `store backup verify` shows those that can still be restored");
        }
        return checked;
    }

    /** The expired objects that stay because of {@code backup.delete: false}. */
    private Set<String> unchecked(Coverage history) {
        return settings.delete()
                ? Set.of()
                : Set.copyOf(Retention.of(history, settings, Duration.ZERO).obsolete());
    }

    static List<Summary> summaries(Coverage history) {
        return history.windows().stream()
                .map(window -> new Summary(
                        history.history(),
                        window.firstTimeMs(),
                        window.lastTimeMs(),
                        window.oldest().revision(),
                        window.lastRevision(),
                        window.snapshots().size(),
                        window.snapshots().stream()
                                        .mapToLong(history.catalog()::bytes)
                                        .sum()
                                + window.changes().stream()
                                        .mapToLong(ChangesName::bytes)
                                        .sum(),
                        history.ledger().getParent()))
                .toList();
    }

    /**
     * Finds the one history that a moment can mean.
     *
     * @param from the name of a cluster, optionally followed by a slash and the start of a founding id
     */
    public Replay find(String from, Moment moment) throws IOException {
        return new Replay(new HistoryChoice(load(select(from)), moment).choose(), moment, progress);
    }

    Replay find(Coverage history, Moment moment) {
        return new Replay(new HistoryChoice(List.of(history), moment).choose(), moment, progress);
    }

    /** The histories of some clusters, including those of which only the ledger is left. */
    List<Coverage> histories(Predicate<String> clusters) throws IOException {
        List<Coverage> found = new ArrayList<>();
        for (String cluster : clusters().stream().filter(clusters).toList()) {
            for (String history : Histories.of(target, cluster)) {
                found.add(coverage(history));
            }
        }
        found.removeIf(
                history -> history.catalog().lastIndex() < 0 && history.ledger().getBeganMs() == 0);
        return found;
    }

    /**
     * Finds a moment in the past of a running cluster: in its own history, or else in the one that it was restored from.
     *
     * @param parent as the cluster reports it, because it may have no backup of its own
     * @param from the name whose histories an error offers instead
     */
    public Replay findOwn(String history, String parent, String from, Moment moment) throws IOException {
        var _ = clusters();
        List<Coverage> found = List.of();
        Set<String> visited = new HashSet<>();
        String next = history;
        while (next.matches("\\w[\\w.-]*/[\\w.-]+") && visited.add(next)) {
            List<Coverage> listed = load(List.of(next));
            found = listed.isEmpty() ? found : listed;
            if (listed.isEmpty()) {
                next = next.equals(history) && Histories.branch(next) == 1 ? parent : "";
            } else {
                next = moment.isBefore(listed.get(0)) ? listed.get(0).ledger().getParent() : "";
            }
        }
        if (found.isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.BACKUP_OTHER_CLUSTER,
                    "the backup is from another cluster than the running one, whose history is "
                            + (history.isEmpty() ? "unknown" : history)
                            + "; to copy from it, name a history with --from:"
                            + new HistoryChoice(load(select(from)), moment).contents());
        }
        return new Replay(new HistoryChoice(found, moment).choose(), moment, progress);
    }

    /** Reads every object of the history that {@link #find} chooses, and returns the restore of the moment from the intact ones. */
    public Replay verify(String from, Moment moment, Consumer<Verification> result) throws IOException {
        List<Coverage> histories = load(select(from));
        List<Coverage> verified = new ArrayList<>();
        Coverage history = histories.size() == 1 ? histories.get(0) : new HistoryChoice(histories, moment).choose();
        result.accept(Verification.of(history, unchecked(history), progress, verified::add));
        return new Replay(new HistoryChoice(verified, moment).choose(), moment, progress);
    }

    private List<String> select(String from) throws IOException {
        List<String> clusters = clusters();
        List<String> all =
                clusters.contains(Histories.cluster(from)) ? Histories.of(target, Histories.cluster(from)) : List.of();
        // The name of a history is the start of its branches' names.
        List<String> selected = all.contains(from)
                ? List.of(from)
                : all.stream().filter(history -> history.startsWith(from)).toList();
        if (selected.isEmpty()) {
            List<String> others = all.isEmpty() ? clusters : all;
            throw new BackupException(
                    BackupException.Kind.BACKUP_NOT_FOUND,
                    settings.target() + " has no backup of cluster " + PrintableText.of(from)
                            + (others.isEmpty()
                                    ? ""
                                    : "; to restore that of another cluster, name it with --from:"
                                            + Failures.lines(others)));
        }
        return selected;
    }

    private List<String> clusters() throws IOException {
        List<String> clusters = Histories.clusters(target);
        reached = true;
        return clusters;
    }

    /** Leaves out the histories that have neither a snapshot nor changes. */
    private List<Coverage> load(List<String> histories) throws IOException {
        List<Coverage> loaded = new ArrayList<>();
        for (String history : histories) {
            loaded.add(coverage(history));
        }
        loaded.removeIf(history -> history.catalog().lastIndex() < 0);
        return loaded;
    }

    private Coverage coverage(String history) throws IOException {
        progress.working("listing " + history);
        return new Archive(target, envelope, history).coverage(clock.millis(), progress::warn);
    }
}
