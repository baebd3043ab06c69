package dev.store.server.service.configuration;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigBrowseRequest;
import dev.store.api.v1.ConfigBrowseResponse;
import dev.store.api.v1.ConfigGroupSummary;
import dev.store.api.v1.ConfigSummary;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.service.configuration.publish.ConfigContext;
import dev.store.server.service.configuration.request.ConfigPermissions;
import dev.store.server.service.configuration.request.ConfigRequests;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.EntryState;
import dev.store.server.service.configuration.state.EntryVersion;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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
        return context.records().fresh(request.getRead()).thenCompose(revision -> context.pool()
                .submit(() -> scan(caller, request, first, after, limit)
                        .setHeader(context.headers().at(revision))
                        .build()));
    }

    private ConfigBrowseResponse.Builder scan(
            Caller caller, ConfigBrowseRequest request, EntryName first, EntryName after, int limit) {
        // The caller asks only for readable entries, so leaving one out is not a denial to be audited.
        PermissionSet permissions = context.authorizer().permissions(caller);
        String wanted = request.getContains().toLowerCase(Locale.ROOT);
        ConfigBrowseResponse.Builder response = ConfigBrowseResponse.newBuilder();
        Map<String, Integer> groups = new LinkedHashMap<>();
        int bytes = 0;
        for (EntryState state : context.view().entriesAfter(first, true).values()) {
            EntryName name = state.name();
            if (!ConfigReads.within(name, first)) {
                break;
            }
            EntryVersion shown = shown(state, request.getDeleted());
            if (shown == null
                    || !name.toString().toLowerCase(Locale.ROOT).contains(wanted)
                    || !permissions.allows(ConfigPermissions.readPermission(name))) {
                continue;
            }
            if (groups.size() < Limits.CONFIG_PAGE_ENTRIES || groups.containsKey(name.group())) {
                groups.merge(name.group(), 1, Integer::sum);
            } else {
                response.setMoreGroups(true);
            }
            if (name.compareTo(after) <= 0) {
                continue;
            }
            if (response.getEntriesCount() == limit || bytes >= Limits.RESULT_BYTES) {
                response.setMore(true);
            } else {
                ConfigSummary summary = ConfigSummary.newBuilder()
                        .setEntry(shown.entry().toBuilder().clearContent().clearLabels())
                        .setGrayVersion(state.record().getGrayVersion())
                        .build();
                bytes += summary.getSerializedSize();
                response.addEntries(summary);
            }
        }
        groups.forEach((group, entries) -> response.addGroups(
                ConfigGroupSummary.newBuilder().setGroup(group).setEntries(entries)));
        return response;
    }

    private static @Nullable EntryVersion shown(EntryState state, boolean deleted) {
        if (state.exists()) {
            return state.newest();
        }
        return state.canary() == null && deleted ? state.newest() : state.canary();
    }
}
