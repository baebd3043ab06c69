package dev.store.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The result of reading every object of a history.
 *
 * @param problems empty if the backup is as complete and intact as its listing says
 * @param windows the moments that the intact objects can restore
 */
public record Verification(long objects, long bytes, List<String> problems, List<Backups.Summary> windows) {

    /**
     * Returns the result, and passes on the history as it really is.
     *
     * @param expired objects whose damage is only a warning, because the leader neither checks nor repairs them
     */
    static Verification of(Coverage listed, Set<String> expired, Progress progress, Consumer<Coverage> verified)
            throws IOException {
        Catalog catalog = listed.catalog();
        List<String> names = Stream.concat(
                        catalog.snapshots().stream()
                                .filter(snapshot ->
                                        catalog.missingPart(snapshot).isEmpty())
                                .flatMap(SnapshotName::objects),
                        catalog.changes().stream()
                                .filter(object -> !object.isEmpty())
                                .map(ChangesName::name))
                .toList();
        long allBytes = catalog.snapshots().stream().mapToLong(catalog::bytes).sum()
                + catalog.changes().stream()
                        .filter(object -> !object.isEmpty())
                        .mapToLong(ChangesName::bytes)
                        .sum();
        Map<String, String> damaged = new TreeMap<>();
        long bytes = 0;
        for (String name : names) {
            try {
                bytes += listed.archive().read(name).length;
            } catch (BackupException e) {
                damaged.put(name, Failures.describe(e));
            } catch (Archive.Unreadable e) {
                listed.archive().requireReachable();
                damaged.put(name, Failures.describe(e));
            }
            progress.working("reading all objects", bytes, allBytes);
        }
        // The retention may have deleted objects meanwhile.
        Coverage now =
                damaged.isEmpty() ? listed : listed.archive().coverage(System.currentTimeMillis(), progress::warn);
        Coverage real = listed.with(now.ledger()).withDamaged(damaged);
        verified.accept(real);
        damaged.keySet().removeIf(name -> !now.catalog().contains(name));
        Failures.first(now.damage()).forEach(progress::warn);
        // Damage that the leader has recorded counts only if it costs a moment.
        damaged.keySet().removeAll(now.ledger().getDamagedMap().keySet());
        Failures.first(damaged.entrySet().stream()
                        .filter(object -> expired.contains(object.getKey()))
                        .map(object -> "an expired object: " + object.getValue())
                        .toList())
                .forEach(progress::warn);
        damaged.keySet().removeAll(expired);
        List<String> problems = new ArrayList<>(Failures.first(List.copyOf(damaged.values())));
        var _ = now.archive().ledger(now.catalog(), problems::add);
        problems.addAll(Failures.first(real.gaps()));
        real.brokenEnd().ifPresent(problems::add);
        return new Verification(names.size(), bytes, problems, Backups.summaries(real));
    }
}
