package dev.store.server.configuration;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads a page of entries from the keyspace. It serves lists at a past revision, with content or with deleted entries. */
final class StoredPage {
    private final ConfigListRequest request;
    private final EntryName first;
    private final @Nullable EntryName after;
    private final int limit;
    private final Predicate<EntryName> listed;
    private int bytes;

    StoredPage(
            ConfigListRequest request,
            EntryName first,
            @Nullable EntryName after,
            int limit,
            Predicate<EntryName> listed) {
        this.listed = listed;
        this.request = request;
        this.first = first;
        this.after = after;
        this.limit = limit;
    }

    ConfigListResponse.Builder read(ConfigKeyspaceReader stored) {
        ConfigListResponse.Builder page = ConfigListResponse.newBuilder();
        stored.entries(first.namespace(), first.group(), after, request.getDeleted(), head -> {
            EntryName name = head.name();
            boolean before = name.compareTo(first) < 0;
            return before || (ConfigReads.within(name, first) && add(page, stored, name, head.record()));
        });
        return page;
    }

    /** Adds an entry if it matches the request. Returns false if the page is full. */
    private boolean add(
            ConfigListResponse.Builder page, ConfigKeyspaceReader stored, EntryName name, ConfigRecord record) {
        if (record.getNewestVersion() == 0 || (record.getDeleted() && !request.getDeleted()) || !listed.test(name)) {
            return true;
        }
        ConfigEntry entry = stored.version(name, record.getNewestVersion());
        if (request.getRevision() != 0 && !entry.getDeleted() && stored.hasBecomeSecret(name)) {
            // The revision history still has the plain versions of an entry that has become secret.
            entry = entry.toBuilder()
                    .setSecret(true)
                    .setMasked(true)
                    .clearContent()
                    .clearChecksum()
                    .clearSizeBytes()
                    .build();
        }
        if (!ConfigReads.wanted(entry, request)) {
            return true;
        }
        if (page.getEntriesCount() == limit || bytes >= Limits.RESULT_BYTES) {
            page.setMore(true);
            return false;
        }
        ConfigEntry given = request.getWithContent()
                ? entry
                : entry.toBuilder().clearContent().build();
        bytes += given.getSerializedSize();
        page.addEntries(given);
        return true;
    }
}
