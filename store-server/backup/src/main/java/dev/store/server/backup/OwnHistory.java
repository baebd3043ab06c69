package dev.store.server.backup;

import dev.store.raft.v1.BackupLedger;
import dev.store.raft.v1.BackupPosition;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The history that the leader writes to: it chooses that history, and keeps its ledger. Only the backup thread uses it. */
final class OwnHistory {

    private static final Logger LOG = LoggerFactory.getLogger(OwnHistory.class);

    /** The leader holds all names in memory. Only a backup in which nothing is deleted has this many. */
    private static final int MAX_CHANGES = 300_000;

    private final BackupContext context;
    private final LeaderTerm term;
    private final String trunk;
    private final Continuity continuity;

    /** The last listing, with the ledger as it should be; null before the first. */
    private @Nullable Coverage coverage;

    /** The ledger as the target has it. */
    private Optional<BackupLedger> savedLedger = Optional.empty();

    /** The number of the last ledger that this leader tried to write. */
    private long ledgerNumber;

    OwnHistory(BackupContext context, LeaderTerm term) {
        this.context = context;
        this.term = term;
        this.trunk = context.node().cluster().name() + "/" + term.source().founding();
        this.continuity = new Continuity(term.source());
    }

    Coverage coverage() {
        return Objects.requireNonNull(coverage);
    }

    Archive archive() {
        return coverage().archive();
    }

    BackupPosition position() {
        return context.position().get(trunk);
    }

    /** Lists the history. Returns false if it is not the backup that this member last saw, so that nothing in it is checked. */
    boolean reload() throws IOException {
        BackupPosition known = position();
        Archive archive = coverage == null ? choose(known) : archive();
        Catalog catalog = list(archive);
        Optional<String> obstacle = switch (continuity.check(archive, catalog, known)) {
            case FORKED -> Optional.of("has writes that this cluster lacks, as after a start on old disks");
            case UNKNOWN ->
                Optional.of("may have writes that this cluster lacks, and the log to compare it with is gone");
            case CONTINUES, PLAUSIBLE ->
                catalog.changes().size() > MAX_CHANGES && !context.settings().delete()
                        ? Optional.of("has too many objects, because no lifecycle rule deletes any")
                        : Optional.empty();
        };
        if (obstacle.isPresent()) {
            recordMix(archive, catalog);
            branch(archive.history(), obstacle.get());
            return false;
        }
        savedLedger = archive.ledger(catalog, warning -> LOG.warn("backup: replacing {}", warning));
        boolean same = catalog.contains(known.getNewest());
        // The target may have lost its newest ledger, so this leader's own is the better one.
        BackupLedger.Builder ledger = (same && coverage != null
                        ? coverage.ledger()
                        : savedLedger
                                .filter(saved -> saved.getBeganMs() != 0
                                        || known.getLedger().getBeganMs() == 0)
                                .orElse(known.getLedger()))
                .toBuilder();
        if (!known.getNewest().isEmpty()
                && !same
                && catalog.ledgers().isEmpty()
                && catalog.snapshots().isEmpty()) {
            notice(
                    ledger,
                    archive.history() + " vanished from " + context.settings().target()
                            + ", so the leader began it anew; check that the target is mounted, and that all voters share it");
        }
        Map<String, String> damaged = new HashMap<>(ledger.getDamagedMap());
        damaged.keySet().removeIf(name -> !catalog.contains(name));
        adopt(archive, catalog, ledger.clearDamaged().putAllDamaged(damaged), same ? known.getNewest() : "");
        return same;
    }

    /** Another leader may have begun a branch. But a copy of this cluster may have done so too, so that needs a proof. */
    private Archive choose(BackupPosition known) throws IOException {
        for (String history : branches()) {
            Archive archive = context.archive(history);
            if (known.getHistory().isEmpty()
                    || (Histories.branch(history) > Histories.branch(known.getHistory())
                            && continuity.check(archive, list(archive), known) == Continuity.Verdict.CONTINUES)) {
                return archive;
            }
        }
        return context.archive(known.getHistory().isEmpty() ? trunk : known.getHistory());
    }

    /** Newest first. */
    private List<String> branches() throws IOException {
        return Histories.of(context.target(), Histories.cluster(trunk)).stream()
                .filter(history -> Histories.trunk(history).equals(trunk))
                .sorted(Comparator.comparingInt(Histories::branch).reversed())
                .toList();
    }

    private Catalog list(Archive archive) throws IOException {
        Catalog catalog = archive.catalog();
        term.awaitAcknowledgedWrites();
        return catalog;
    }

    /** No leader checks a history again after it was left, so this is the last chance to keep its listing true. */
    private static void recordMix(Archive archive, Catalog catalog) throws IOException {
        Optional<MixedRange> mixed = MixedRange.find(archive, catalog);
        if (mixed.isPresent() && !catalog.mixedRanges().contains(mixed.get())) {
            LOG.warn("backup: {}: {}", archive.history(), mixed.get().describe());
            archive.write(mixed.get().name(), new byte[0]);
        }
    }

    private void branch(String from, String reason) throws IOException {
        String history = trunk + "."
                + (branches().stream().mapToInt(Histories::branch).reduce(Histories.branch(from), Math::max) + 1);
        Archive left = context.archive(from);
        if (left.target().get(left.path(Catalog.FORKED)) == null) {
            left.write(Catalog.FORKED, new byte[0]);
        }
        BackupLedger.Builder ledger = BackupLedger.newBuilder().setParent(from);
        notice(ledger, from + " " + reason + "; it is kept, and the backup continues as " + history);
        savedLedger = Optional.empty();
        adopt(context.archive(history), new Catalog(), ledger, "");
    }

    private static void notice(BackupLedger.Builder ledger, String text) {
        LOG.warn("backup: {}", text);
        ledger.setNotice(text);
    }

    private void adopt(Archive archive, Catalog catalog, BackupLedger.Builder ledger, String newest) {
        Coverage listed =
                new Coverage(archive, catalog, ledger.build(), context.clock().millis());
        if (ledger.getBeganMs() == 0) {
            listed.floor().ifPresent(floor -> keepFrom(ledger.setBeganMs(listed.beganMs()), floor));
        }
        coverage = listed.with(ledger.build());
        remember(newest);
    }

    private static BackupLedger.Builder keepFrom(BackupLedger.Builder ledger, SnapshotName snapshot) {
        return ledger.setFloorIndex(snapshot.index())
                .setFloorMs(snapshot.timeMs())
                .setFromRevision(Math.max(ledger.getFromRevision(), snapshot.revision()));
    }

    /** Records the last object that was saved. Call it before an upload too, because one that seems to fail can succeed. */
    void remember(String newest) {
        context.position()
                .set(BackupPosition.newBuilder()
                        .setHistory(coverage().history())
                        .setLedger(coverage().ledger())
                        .setNewest(newest)
                        .setIndex(term.source().applied().position().index()));
    }

    void setDamaged(Map<String, String> damaged) {
        coverage = coverage().withDamaged(damaged);
    }

    /** Records that the moments before a snapshot have expired. */
    void expireBefore(SnapshotName anchor) {
        coverage = coverage()
                .with(keepFrom(coverage().ledger().toBuilder(), anchor)
                        .clearNotice()
                        .build());
    }

    /** Records that an operator knows of the moments that are lost now. */
    void acceptGaps() {
        coverage = coverage()
                .with(coverage().ledger().toBuilder()
                        .clearAcceptedGaps()
                        .putAllAcceptedGaps(coverage().lostRevisions())
                        .clearNotice()
                        .build());
    }

    /** Saves the ledger if it has changed. It gets a new name, because a target may forbid replacing an object. */
    void saveLedger() throws IOException {
        BackupLedger ledger = coverage().ledger();
        if (savedLedger.equals(Optional.of(ledger))) {
            return;
        }
        remember(position().getNewest());
        ledgerNumber = coverage().catalog().ledgers().stream().reduce(ledgerNumber, Math::max) + 1;
        archive().with(Envelope.PLAIN).write(Catalog.LEDGER + ledgerNumber, ledger.toByteArray());
        savedLedger = Optional.of(ledger);
    }

    /** The ledgers that two newer ones have replaced. A reader may have just listed the one before the newest. */
    List<String> oldLedgers() {
        return coverage().catalog().ledgers().descendingSet().stream()
                .skip(2)
                .map(number -> Catalog.LEDGER + number)
                .toList();
    }
}
