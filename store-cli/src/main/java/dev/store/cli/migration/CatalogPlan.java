package dev.store.cli.migration;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.gson.JsonObject;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.Tally.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** One comparison of the source's nodes without an agent with Store's catalog. Store's other nodes are no part of it. */
final class CatalogPlan {
    final Tally tally = new Tally();

    /** The index of the source before it was read. */
    final long index;

    /** The nodes that differ. Those that shrink come first: they free room, and a renamed node frees its id. */
    final List<Pair> changes;

    private final String address;
    private final CatalogCheckpoint checkpoint;
    private final List<Pair> nodes = new ArrayList<>();
    private final Map<String, String> storeIds;

    /** A node as it is in Store, and as it should be. */
    record Pair(CatalogNode store, CatalogNode source) {
        String name() {
            return source.name();
        }

        int addedEntries() {
            return source.entries().size() - store.entries().size();
        }

        int addedBytes() {
            return CatalogEntries.bytes(source.entries()) - CatalogEntries.bytes(store.entries());
        }
    }

    /** @param mayRestart whether to start again if none of the copied nodes is left in Store */
    CatalogPlan(Catalog source, Catalog store, CatalogCheckpoint stored, boolean mayRestart, LongConsumer progress) {
        address = source.address();
        index = source.index();
        Set<String> agentless = source.agentlessNodes();
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        names.addAll(agentless);
        names.addAll(stored.nodes().keySet());
        // Without such nodes, a migration needs no permission on Store's services.
        storeIds = names.isEmpty() ? CatalogNode.newMap() : store.nodeIds();
        checkpoint = mayRestart && stored.nodes().keySet().stream().noneMatch(storeIds::containsKey)
                ? CatalogCheckpoint.NONE
                : stored;
        for (String name : names) {
            CatalogNode original = agentless.contains(name) ? source.read(name) : CatalogNode.absent(name);
            CatalogNode wanted = original.exists()
                    ? original.copyable((what, why) -> count(Finding.OMITTED, what + ": " + why))
                    : original;
            if (wanted.exists() || checkpoint.nodes().containsKey(name)) {
                add(new Pair(storeIds.containsKey(name) ? store.read(name) : CatalogNode.absent(name), wanted));
            }
            progress.accept(nodes.size());
        }
        changes = nodes.stream()
                .filter(node -> !node.store.entries().equals(node.source.entries()))
                .sorted(Comparator.comparingInt(Pair::addedEntries))
                .toList();
    }

    private void add(Pair node) {
        nodes.add(node);
        Map<String, JsonObject> copies = node.store.entries();
        node.source.entries().forEach((name, entry) -> {
            tally.entries++;
            tally.bytes += CatalogEntries.bytes(entry);
            JsonObject copy = copies.remove(name);
            if (!entry.equals(copy)) {
                count(copy == null ? Finding.MISSING : Finding.DIFFERENT, name);
            }
        });
        copies.keySet().forEach(name -> count(Finding.EXTRA, name));
    }

    private void count(Finding finding, String name) {
        tally.add(finding, Input.bytes(name), "");
    }

    /** Fails if a change would overwrite or undo another client's write. */
    void requireOwned() {
        Map<String, String> otherNames = new HashMap<>();
        storeIds.forEach((name, id) -> {
            if (!id.isEmpty() && !checkpoint.nodes().containsKey(name)) {
                otherNames.put(id, name);
            }
        });
        for (Pair node : changes) {
            CatalogCheckpoint.Copy copy = checkpoint.nodes().get(node.name());
            if (copy != null && !copy.matches(node.store)) {
                throw changed(node.name());
            }
            // Registering a known id under a new name would remove the other node.
            String taken = copy == null && node.store.exists()
                    ? node.name()
                    : otherNames.get(CatalogEntries.text(node.source.details(), "ID"));
            if (taken != null) {
                throw new LocalFailure(
                        "TARGET_NOT_EMPTY",
                        "another client has registered the node " + Report.printable(Input.bytes(taken))
                                + " in Store, and the source has a node with that name or id",
                        "Nothing was changed. Deregister one of them, or pass --no-catalog.",
                        ExitCode.CONFLICT);
            }
        }
    }

    static LocalFailure changed(String node) {
        return Target.changed(" on the catalog's node " + Report.printable(Input.bytes(node)));
    }

    /** Fails unless the source continues the history that was copied. */
    void requireSameHistory() {
        if (checkpoint.index() == CatalogCheckpoint.ROLLED_BACK) {
            throw SourceGuard.otherSource("an earlier run saw the index of its catalog go back");
        }
        if (index < checkpoint.index()) {
            throw SourceGuard.otherSource(
                    "the index of its catalog has gone back from " + checkpoint.index() + " to " + index);
        }
        List<String> unseen = new ArrayList<>();
        for (Pair node : changes) {
            CatalogCheckpoint.Copy copy = checkpoint.nodes().get(node.name());
            if (copy != null
                    && node.source.modifyIndex() <= checkpoint.index()
                    && !Sets.union(copy.certain(), copy.inDoubt()).containsAll(node.source.hashes())) {
                MapDifference<String, JsonObject> difference =
                        Maps.difference(node.source.entries(), node.store.entries());
                if (!difference.entriesDiffering().isEmpty()
                        || difference.entriesOnlyOnLeft().isEmpty()) {
                    throw SourceGuard.otherSource(
                            "its node " + Report.printable(Input.bytes(node.name())) + " is older than the copy");
                }
                unseen.addAll(difference.entriesOnlyOnLeft().keySet());
            }
        }
        if (!unseen.isEmpty()) {
            throw unseenBefore(unseen.get(0));
        }
        requireSameNodes();
    }

    /** Consul shows an entry that ACLs have hidden just like one that a restore has brought back. */
    private static LocalFailure unseenBefore(String entry) {
        return new LocalFailure(
                "MIGRATION_CONFLICT",
                "the last run did not see the " + Report.printable(Input.bytes(entry))
                        + ", which is older: this token may read more than that run's, or the source was restored",
                "The copy in Store was kept. If only the token or its policies have changed, pass --allow-other-source once.",
                ExitCode.CONFLICT);
    }

    private void requireSameNodes() {
        int recreated = 0;
        for (Pair node : nodes) {
            CatalogCheckpoint.Copy copy = checkpoint.nodes().get(node.name());
            if (copy != null && node.source.exists()) {
                if (copy.createIndex() == node.source.createIndex()) {
                    return;
                }
                recreated++;
            }
        }
        if (recreated > 1 || (!checkpoint.nodes().isEmpty() && !address.equals(checkpoint.address()))) {
            throw SourceGuard.otherSource("none of its catalog's nodes is one that was copied");
        }
    }

    /** Fails if the changes remove all or most of the copied services, at once or together with earlier ones. */
    void requireMostKept() {
        long lost = changes.stream()
                .mapToLong(node -> Sets.difference(
                                node.store.services().keySet(),
                                node.source.services().keySet())
                        .size())
                .sum();
        int left = services(Pair::source);
        boolean emptied = tally.entries == 0 && !changes.isEmpty();
        if (emptied
                || SourceGuard.isMost(lost, services(Pair::store))
                || (lost > 0 && SourceGuard.isMost((long) checkpoint.peak() - left, checkpoint.peak()))) {
            throw SourceGuard.cleared("the source's catalog has lost most of the copied services, or hides them");
        }
    }

    /** Whether the changes shrink the copy by more than a run that follows may. */
    boolean exceedsAllowance() {
        int left = services(Pair::source);
        return left < services(Pair::store) && checkpoint.peak() - left > SourceGuard.allowance(checkpoint.peak());
    }

    private int services(Function<Pair, CatalogNode> side) {
        return nodes.stream()
                .mapToInt(node -> side.apply(node).services().size())
                .sum();
    }

    /** The checkpoint that holds while the changes are written, or after that. An equal node of another client stays that client's. */
    CatalogCheckpoint checkpoint(boolean written, boolean resetsPeak) {
        SortedMap<String, CatalogCheckpoint.Copy> copies = CatalogNode.newMap();
        for (Pair node : nodes) {
            boolean owned = checkpoint.nodes().containsKey(node.name()) || !node.store.exists();
            if (owned && (node.source.exists() || !written)) {
                copies.put(
                        node.name(), CatalogCheckpoint.Copy.between(written ? node.source : node.store, node.source));
            }
        }
        return new CatalogCheckpoint(
                address, index, Math.max(resetsPeak ? 0 : checkpoint.peak(), services(Pair::source)), copies);
    }
}
