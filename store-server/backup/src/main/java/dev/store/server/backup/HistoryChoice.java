package dev.store.server.backup;

import dev.store.raft.FoundingId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses among the histories of one cluster name, but only where a moment can mean no other history. */
record HistoryChoice(List<Coverage> histories, Moment moment) {

    private static final int SHOWN_WINDOWS = 10;

    /** Returns the history that has the moment, if no other one could have it. */
    Coverage choose() {
        if (moment.isLatest() && histories.size() > 1) {
            throw ambiguous();
        }
        // A restore tries the objects that are recorded as damaged too, because they may have been repaired since.
        List<Coverage> covering = histories.stream()
                .filter(history -> history.withDamaged(Map.of()).find(moment).isPresent())
                .toList();
        if (covering.isEmpty()) {
            throw notCovered();
        }
        Coverage found = covering.get(0);
        if (covering.size() > 1
                || histories.stream().anyMatch(other -> !other.equals(found) && isRival(other, found))) {
            throw ambiguous();
        }
        return found;
    }

    /** Whether the user may mean a history whose backup lacks the moment, as it always lacks the moment of its cluster's crash. */
    private boolean isRival(Coverage other, Coverage found) {
        if (mayDescend(other, found) && moment.isBefore(other)) {
            return false;
        }
        boolean sideBySide = other.beganMs() <= found.endedMs() && found.beganMs() <= other.endedMs();
        FoundingId ours = Histories.founding(found.history());
        FoundingId theirs = Histories.founding(other.history());
        // Only a restore moves a cluster to revisions that no other one has used.
        boolean sameRevisions = ours.equals(theirs) || (!ours.isRestored() && !theirs.isRestored());
        // A cluster whose uploads have stopped may still have run at any later time.
        return sideBySide || (moment.isTime() ? !moment.isBefore(other) : sameRevisions);
    }

    /** Whether one history was restored from another, perhaps in several steps. Earlier versions recorded no parent. */
    private boolean mayDescend(Coverage child, Coverage ancestor) {
        Coverage step = child;
        for (int i = 0; i < histories.size() && !step.equals(ancestor); i++) {
            String parent = step.ledger().getParent();
            Optional<Coverage> listed = histories.stream()
                    .filter(history -> history.history().equals(parent))
                    .findFirst();
            if (listed.isEmpty()) {
                return Histories.founding(step.history()).isRestored();
            }
            step = listed.get();
        }
        return step.equals(ancestor);
    }

    private BackupException ambiguous() {
        return new BackupException(
                BackupException.Kind.BACKUP_AMBIGUOUS,
                "several histories match " + moment.describe() + "; choose one with --from:" + contents());
    }

    private BackupException notCovered() {
        if (histories.isEmpty()) {
            return new BackupException(
                    BackupException.Kind.BACKUP_NOT_FOUND,
                    "the backup does not cover " + moment.describe() + "; it has no complete snapshot");
        }
        return moment.isLatest()
                ? BackupException.damaged("the newest changes cannot be restored; give --at a revision:" + contents())
                : new BackupException(
                        BackupException.Kind.BACKUP_NOT_FOUND,
                        "the backup does not cover " + moment.describe() + "; it has:" + contents() + parentAdvice());
    }

    /** A revision does not lead from a branch to its parent, as a time does. */
    private String parentAdvice() {
        Coverage history = histories.get(0);
        String parent = history.ledger().getParent();
        boolean beforeBranch = histories.size() == 1
                && !moment.isTime()
                && Histories.branch(history.history()) > 1
                && !parent.isEmpty()
                && history.windows().stream()
                        .allMatch(window -> moment.revision() < window.oldest().revision());
        return beforeBranch
                ? "\nIts parent can have other writes at that revision. To restore from the parent, pass --from "
                        + parent + ". A partial restore also finds it if --at is a time."
                : "";
    }

    /** Describes the histories, each line after a line break. */
    String contents() {
        List<String> lines = new ArrayList<>();
        for (Coverage history : histories) {
            List<Window> windows = history.windows();
            String parent = history.ledger().getParent().isEmpty()
                    ? ""
                    : " (parent: " + history.ledger().getParent() + ")";
            windows.stream()
                    .skip(Math.max(0, windows.size() - SHOWN_WINDOWS))
                    .forEach(window -> lines.add(history.history() + ": " + window.describe() + parent));
            history.problems().forEach(problem -> lines.add(history.history() + ": " + problem));
        }
        return Failures.lines(lines);
    }
}
