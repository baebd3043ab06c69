package dev.store.server.configuration;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigBrowseRequest;
import dev.store.api.v1.ConfigBrowseResponse;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGroupSummary;
import dev.store.api.v1.ConfigSummary;
import dev.store.api.v1.ResponseHeader;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves {@code Config.Browse}: the groups and entries that a caller may read. Counting the groups visits every entry of
 * the namespace, so it runs on the pool and does not block updates of the view. Entries may therefore be newer than the
 * response's revision.
 */
final class EntryBrowser {
    private final ConfigContext context;

    EntryBrowser(ConfigContext context) {
        this.context = context;
    }

    CompletableFuture<ConfigBrowseResponse> browse(Caller caller, ConfigBrowseRequest request) {
        EntryName first = new EntryName(caller.namespace(), ConfigRequests.groupFilter(request.getGroup()), "");
        int limit = ConfigRequests.page(request.getLimit(), Limits.CONFIG_PAGE_ENTRIES);
        ConfigRequests.text("contains", request.getContains());
        Requests.read(request.getRead());
        EntryName after = request.hasAfter() ? ConfigRequests.entry(caller.namespace(), request.getAfter()) : first;
        // The caller asks only for readable entries, so leaving one out is not a denial to be audited.
        Supplier<Page> page =
                () -> new Page(context.authorizer().permissions(caller), request.getContains(), after, limit);
        return request.getDeleted()
                ? context.records()
                        .reads()
                        .large(
                                request.getRead(),
                                view -> fromKeyspace(new ConfigKeyspaceReader(view), first, page.get()))
                : context.records()
                        .fresh(request.getRead())
                        .thenCompose(revision -> context.pool().submit(() -> fromView(revision, first, page.get())));
    }

    private ConfigBrowseResponse fromView(long revision, EntryName first, Page page) {
        for (EntryState state : context.view().entriesAfter(first, true).values()) {
            if (!ConfigReads.within(state.name(), first)) {
                break;
            }
            page.add(
                    state.name(),
                    state.record(),
                    state.modRevision(),
                    () -> Objects.requireNonNull(state.exists() ? state.newest() : state.canary())
                            .entry());
        }
        return page.build(context.headers().at(revision));
    }

    private ConfigBrowseResponse fromKeyspace(ConfigKeyspaceReader stored, EntryName first, Page page) {
        stored.entries(first.namespace(), first.group(), null, true, head -> {
            ConfigRecord record = head.record();
            boolean onlyCanary =
                    record.getGrayVersion() != 0 && (record.getDeleted() || record.getNewestVersion() == 0);
            long shown = onlyCanary ? record.getGrayVersion() : record.getNewestVersion();
            if (shown != 0) {
                page.add(head.name(), record, head.revision(), () -> stored.version(head.name(), shown));
            }
            return true;
        });
        return page.build(context.headers().at(stored.revision()));
    }

    /** Counts the matching entries by group, and collects those of one page. */
    private static final class Page {
        private final ConfigBrowseResponse.Builder response = ConfigBrowseResponse.newBuilder();
        private final Map<String, Integer> groups = new LinkedHashMap<>();
        private final PermissionSet permissions;
        private final String wanted;
        private final EntryName after;
        private final int limit;
        private int bytes;

        Page(PermissionSet permissions, String contains, EntryName after, int limit) {
            this.permissions = permissions;
            this.wanted = contains.toLowerCase(Locale.ROOT);
            this.after = after;
            this.limit = limit;
        }

        void add(EntryName name, ConfigRecord record, long revision, Supplier<ConfigEntry> shown) {
            if (!name.toString().toLowerCase(Locale.ROOT).contains(wanted)
                    || !permissions.allows(ConfigPermissions.readPermission(name))) {
                return;
            }
            if (groups.size() < Limits.CONFIG_PAGE_ENTRIES || groups.containsKey(name.group())) {
                groups.merge(name.group(), 1, Integer::sum);
            } else {
                response.setMoreGroups(true);
            }
            if (name.compareTo(after) <= 0) {
                return;
            }
            if (response.getEntriesCount() == limit || bytes >= Limits.RESULT_BYTES) {
                response.setMore(true);
            } else {
                ConfigSummary summary = ConfigSummary.newBuilder()
                        .setEntry(shown.get().toBuilder().clearContent().clearLabels())
                        .setGrayVersion(record.getGrayVersion())
                        .setRevision(revision)
                        .build();
                bytes += summary.getSerializedSize();
                response.addEntries(summary);
            }
        }

        ConfigBrowseResponse build(ResponseHeader header) {
            groups.forEach((group, entries) -> response.addGroups(
                    ConfigGroupSummary.newBuilder().setGroup(group).setEntries(entries)));
            return response.setHeader(header).build();
        }
    }
}
