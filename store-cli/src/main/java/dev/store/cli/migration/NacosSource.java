package dev.store.cli.migration;

import dev.store.api.v1.ConfigKey;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.NacosApi.Name;
import dev.store.cli.migration.NacosApi.Page;
import dev.store.cli.migration.NacosApi.Row;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/** Reads the entries of a Nacos namespace whose {@code GROUP/DATA_ID} has a prefix. */
final class NacosSource {
    private static final int LIST_ATTEMPTS = 5;

    /** An entry, and the row that has listed the same content. */
    private record Known(Row row, NacosEntry entry) {}

    private final NacosApi api;
    private final String prefix;
    private final boolean polls;
    private Map<Name, Known> known = Map.of();

    /** @param polls whether a scan skips the entries that the list shows as unchanged */
    NacosSource(NacosApi api, String prefix, boolean polls) {
        this.api = api;
        this.prefix = prefix;
        this.polls = polls;
    }

    /** The only group that a prefix can match; empty if there are several. */
    static String group(String prefix) {
        return prefix.substring(0, Math.max(0, prefix.indexOf('/')));
    }

    /**
     * Reads all entries.
     *
     * @param copied the entries that have a copy. They are read even if the list lacks them, so no gap in it deletes one.
     * @param storeCluster the id of the target's cluster
     */
    Map<ConfigKey, NacosEntry> scan(Collection<Name> copied, long storeCluster, LongConsumer progress) {
        Map<Name, Row> rows = list(storeCluster);
        copied.forEach(name -> rows.putIfAbsent(name, new Row(name, "", "")));
        rows.keySet().removeIf(name -> !name.toString().startsWith(prefix));
        Map<Name, Known> read = new HashMap<>();
        Map<ConfigKey, NacosEntry> entries = new LinkedHashMap<>();
        long bytes = 0;
        for (Row row : rows.values()) {
            Known last = known.get(row.name());
            boolean unchanged = last != null && last.row.equals(row);
            NacosEntry entry = last != null && unchanged ? last.entry : api.read(row.name());
            if (entry == null) {
                continue;
            }
            // An entry can change between the list and the read, and then change back.
            if (polls
                    && (unchanged || (entry.obstacle().isEmpty() && entry.md5().equals(row.md5())))) {
                read.put(row.name(), new Known(row, entry));
            }
            entries.merge(
                    entry.draft().getKey(),
                    entry,
                    (first, other) -> first.withObstacle(other.name() + " would get the same name in Store"));
            bytes += entry.draft().getSerializedSize();
            Mirror.requireHeap(entries.size(), bytes);
            progress.accept(entries.size());
        }
        known = read;
        return entries;
    }

    /** Pages shift when an entry is created or deleted, so a list counts only if it is as long as each of its pages says. */
    private Map<Name, Row> list(long storeCluster) {
        for (int attempt = 0; attempt < LIST_ATTEMPTS; attempt++) {
            Map<Name, Row> rows = new LinkedHashMap<>();
            Page first = api.list(group(prefix), 1);
            if (first.storeCluster().equals(Long.toUnsignedString(storeCluster))) {
                throw new IllegalArgumentException(
                        "the source is a member of this Store (expected: the nacos server to copy from)");
            }
            Mirror.requireHeap(first.total(), 0);
            Page page = first;
            for (int number = 2; page.total() == first.total(); number++) {
                int before = rows.size();
                page.rows().forEach(row -> rows.put(row.name(), row));
                if (rows.size() == first.total()) {
                    return rows;
                }
                if (rows.size() == before || rows.size() > first.total()) {
                    break;
                }
                page = api.list(group(prefix), number);
            }
        }
        throw new LocalFailure(
                "UNREACHABLE",
                "Nacos has listed its entries incompletely " + LIST_ATTEMPTS + " times",
                "Run the command again while no entries are created or deleted, or copy one group at a time with --prefix GROUP/.",
                ExitCode.UNAVAILABLE);
    }

    boolean showsDeletion(Name name) {
        return api.showsDeletion(name);
    }
}
