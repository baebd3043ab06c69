package dev.store.server.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigDiffResponse;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSearchResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.JsonCache;
import dev.store.server.configuration.content.format.LineDiff;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.delivery.ResolvingReader;
import dev.store.server.configuration.delivery.SharedResolutions;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.kernel.read.BulkReads;
import dev.store.server.kernel.read.ReadPool;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves configuration reads, each at a single revision: the newest versions from memory, and the rest from the
 * keyspace.
 */
final class ConfigReads {
    private static final int HISTORY_DEFAULT = 100;
    private static final int DIFF_CONTEXT = 3;
    private static final String GET = ConfigGrpc.getGetMethod().getFullMethodName();
    private static final String DIFF = ConfigGrpc.getDiffMethod().getFullMethodName();

    private final ConfigContext context;
    private final JsonCache json;
    private final BulkReads bulk;

    ConfigReads(ConfigContext context, JsonCache json) {
        this.context = context;
        this.json = json;
        this.bulk = new BulkReads(context.records().reads());
    }

    CompletableFuture<ConfigGetResponse> get(Caller caller, ConfigGetRequest request) {
        EntryName name = ConfigRequests.entry(caller.namespace(), request.getKey());
        ConfigRequests.notNegative("version", request.getVersion());
        Requests.read(request.getRead());
        CanaryCandidate instance = CanaryCandidate.UNKNOWN;
        if (request.hasSeenBy()) {
            if (request.getVersion() != 0) {
                throw ConfigRequests.invalid("version", String.valueOf(request.getVersion()), "0 when seen_by is set");
            }
            ConfigRequests.instance(request.getSeenBy());
            instance = CanaryCandidate.of(request.getSeenBy(), caller.address());
        }
        CanaryCandidate reader = instance;
        if (request.getVersion() != 0 || request.getResolve() || request.getWithJson()) {
            return stored(caller, request, name, reader);
        }
        return context.records().fresh(request.getRead()).thenCompose(revision -> {
            EntryState state = context.view().entry(name);
            EntryVersion target = state == null ? null : state.versionFor(reader);
            if (state == null || target == null || target.deleted()) {
                throw ConfigKeyspaceReader.notFound(name);
            }
            if (!request.getMetadataOnly()
                    && (!target.cached() || target.entry().getMasked())) {
                return stored(caller, request, name, reader);
            }
            ConfigEntry entry =
                    request.getMetadataOnly() ? target.withoutContent().entry() : target.entry();
            return CompletableFuture.completedFuture(ConfigGetResponse.newBuilder()
                    // The state may be newer than the requested revision. The header then has the state's revision.
                    .setHeader(context.headers().at(Math.max(revision, state.revision())))
                    .setEntry(entry)
                    .setNewestVersion(state.newestNumber())
                    .setGrayVersion(state.record().getGrayVersion())
                    .build());
        });
    }

    private CompletableFuture<ConfigGetResponse> stored(
            Caller caller, ConfigGetRequest request, EntryName name, CanaryCandidate reader) {
        Function<KeyspaceView, ConfigGetResponse> read = view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            ConfigRecord record = stored.entry(name);
            ConfigEntry entry = request.getVersion() != 0
                    ? stored.version(name, request.getVersion())
                    : target(stored, name, record, reader);
            if (entry == null) {
                throw ConfigKeyspaceReader.notFound(name);
            }
            if (!request.getMetadataOnly()) {
                entry = context.secrets().reveal(caller, GET, stored, name, entry);
            }
            if (request.getResolve() && !entry.getMasked()) {
                entry = resolver(stored, reader, caller).read(caller, name, entry);
            }
            if (request.getWithJson()) {
                entry = json.with(entry);
            }
            if (request.getMetadataOnly()) {
                entry = entry.toBuilder().clearContent().build();
            }
            return ConfigGetResponse.newBuilder()
                    .setHeader(context.headers().at(stored.revision()))
                    .setEntry(entry)
                    .setNewestVersion(record.getDeleted() ? 0 : record.getNewestVersion())
                    .setGrayVersion(record.getGrayVersion())
                    .build();
        };
        return request.getResolve() || request.getWithJson()
                ? bulk.compute(ReadPool::resolutions, caller, request.getRead(), read)
                : bulk.read(request.getRead(), read);
    }

    private static @Nullable ConfigEntry target(
            ConfigKeyspaceReader stored, EntryName name, ConfigRecord record, CanaryCandidate reader) {
        long number = stored.versionFor(name, record, reader);
        return number == 0 ? null : stored.version(name, number);
    }

    private ResolvingReader resolver(ConfigKeyspaceReader stored, CanaryCandidate reader, Caller caller) {
        return new ResolvingReader(
                stored,
                context.secrets(),
                new SharedResolutions(),
                reader,
                permission -> context.authorizer().require(caller, GET, permission),
                (name, version) -> context.secrets().audit(caller, GET, name, version));
    }

    CompletableFuture<ConfigListResponse> list(Caller caller, ConfigListRequest request) {
        String namespace = caller.namespace();
        String group = ConfigRequests.groupFilter(request.getGroup());
        int limit = ConfigRequests.page(request.getLimit(), Limits.CONFIG_PAGE_ENTRIES);
        ConfigRequests.labels(request.getLabelsMap());
        Requests.read(request.getRead());
        if (!request.getNamePrefix().isEmpty()) {
            ConfigRequests.name("name_prefix", request.getNamePrefix());
            if (group.isEmpty()) {
                throw ConfigRequests.invalid("name_prefix", request.getNamePrefix(), "empty when no group is given");
            }
        }
        EntryName first = new EntryName(namespace, group, request.getNamePrefix());
        EntryName after = request.hasAfter() ? ConfigRequests.entry(caller.namespace(), request.getAfter()) : null;
        ConfigRequests.notNegative("revision", request.getRevision());
        Predicate<EntryName> listed = ConfigPermissions.listed(context.authorizer(), caller, request.getReadableOnly());
        if (request.getRevision() != 0 || request.getWithContent() || request.getDeleted()) {
            ReadOptions.Builder read = request.getRead().toBuilder();
            read.setAtLeastRevision(Math.max(read.getAtLeastRevision(), request.getRevision()));
            return bulk.read(read.build(), view -> {
                ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view, request.getRevision());
                StoredPage page = new StoredPage(request, first, after, limit, listed);
                return page.read(stored)
                        .setHeader(context.headers().at(stored.revision()))
                        .build();
            });
        }
        return context.records().fresh(request.getRead()).thenApply(fresh -> {
            ConfigListResponse.Builder response = ConfigListResponse.newBuilder();
            // Read all entries at one revision. This blocks updates to the view, but a page is short.
            context.view().withStableState(revision -> {
                response.setHeader(context.headers().at(Math.max(fresh, revision)));
                boolean later = after != null && after.compareTo(first) >= 0;
                EntryName from = later && after != null ? after : first;
                int bytes = 0;
                for (EntryState state :
                        context.view().entriesAfter(from, !later).values()) {
                    if (!within(state.name(), first)) {
                        break;
                    }
                    if (wanted(state, request) && listed.test(state.name())) {
                        if (response.getEntriesCount() == limit || bytes >= Limits.RESULT_BYTES) {
                            response.setMore(true);
                            break;
                        }
                        ConfigEntry entry = java.util.Objects.requireNonNull(state.newest()).entry().toBuilder()
                                .clearContent()
                                .build();
                        bytes += entry.getSerializedSize();
                        response.addEntries(entry);
                    }
                }
            });
            return response.build();
        });
    }

    static boolean within(EntryName name, EntryName first) {
        return name.namespace().equals(first.namespace())
                && (first.group().isEmpty() || name.group().equals(first.group()))
                && name.name().startsWith(first.name());
    }

    private static boolean wanted(EntryState state, ConfigListRequest request) {
        EntryVersion newest = state.newest();
        return newest != null && wanted(newest.entry(), request);
    }

    static boolean wanted(ConfigEntry newest, ConfigListRequest request) {
        return (request.getDeleted() || !newest.getDeleted())
                && request.getLabelsMap().entrySet().stream()
                        .allMatch(label ->
                                label.getValue().equals(newest.getLabelsMap().get(label.getKey())));
    }

    CompletableFuture<ConfigSearchResponse> search(Caller caller, ConfigSearchRequest request) {
        String namespace = caller.namespace();
        return bulk.compute(ReadPool::searches, caller, request.getRead(), view -> {
            ContentSearch search = new ContentSearch(request, System::nanoTime);
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            return search
                    .run(
                            stored,
                            namespace,
                            ConfigPermissions.listed(context.authorizer(), caller, request.getReadableOnly()))
                    .toBuilder()
                    .setHeader(context.headers().at(stored.revision()))
                    .build();
        });
    }

    CompletableFuture<ConfigHistoryResponse> history(Caller caller, ConfigHistoryRequest request) {
        EntryName name = ConfigRequests.entry(caller.namespace(), request.getKey());
        ConfigRequests.notNegative("before_version", request.getBeforeVersion());
        int limit = ConfigRequests.page(request.getLimit(), HISTORY_DEFAULT);
        return bulk.read(request.getRead(), view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            ConfigRecord record = stored.entry(name);
            VersionNumbers numbers = VersionNumbers.of(record);
            long last = request.getBeforeVersion() == 0
                    ? record.getLastVersion()
                    : Math.min(record.getLastVersion(), numbers.atOrBefore(request.getBeforeVersion() - 1));
            long oldest = stored.oldestVersion(name, record);
            // The existing version numbers are known, so the bounds of the page can be computed in advance.
            long first = Math.max(oldest, numbers.before(last, limit - 1));
            ArrayDeque<ConfigEntry> newestFirst = new ArrayDeque<>();
            if (first <= last) {
                stored.versions(name, first, last, (number, row) -> {
                    newestFirst.push(EntryVersion.read(name, number, row)
                            .withoutContent()
                            .entry());
                    return true;
                });
            }
            ConfigHistoryResponse.Builder response = ConfigHistoryResponse.newBuilder();
            // Not from the in-memory view, which may not have the canary release yet.
            stored.head(name)
                    .filter(_ -> record.getGrayVersion() != 0)
                    .flatMap(head -> stored.state(head).canaryRelease())
                    .ifPresent(response::setGray);
            return response.setHeader(context.headers().at(stored.revision()))
                    .addAllVersions(newestFirst)
                    .setMore(first > oldest)
                    .setNewestVersion(record.getDeleted() ? 0 : record.getNewestVersion())
                    .build();
        });
    }

    CompletableFuture<ConfigDiffResponse> diff(Caller caller, ConfigDiffRequest request) {
        EntryName name = ConfigRequests.entry(caller.namespace(), request.getKey());
        ConfigRequests.notNegative("from_version", request.getFromVersion());
        ConfigRequests.notNegative("to_version", request.getToVersion());
        if (request.hasContext()) {
            ConfigRequests.between("context", request.getContext(), 0, 1_000);
        }
        if (request.hasContent() && request.getToVersion() != 0) {
            throw ConfigRequests.invalid("to_version", String.valueOf(request.getToVersion()), "0 when content is set");
        }
        return bulk.compute(
                ReadPool::searches,
                caller,
                request.getRead(),
                view -> diff(caller, request, name, new ConfigKeyspaceReader(view)));
    }

    private ConfigDiffResponse diff(
            Caller caller, ConfigDiffRequest request, EntryName name, ConfigKeyspaceReader stored) {
        ConfigRecord record =
                request.hasContent() ? stored.find(name).orElse(ConfigRecord.getDefaultInstance()) : stored.entry(name);
        long newest = record.getNewestVersion();
        long to = request.hasContent() ? 0 : request.getToVersion() == 0 ? newest : request.getToVersion();
        if (to == 0 && !request.hasContent()) {
            // The entry has only a canary version so far.
            throw ConfigKeyspaceReader.notFound(name);
        }
        long from = request.getFromVersion() != 0
                ? request.getFromVersion()
                : request.hasContent() ? newest : stored.previousStableVersion(name, record, to);
        ConfigEntry after = request.hasContent()
                ? ConfigEntry.newBuilder()
                        .setContent(ByteString.copyFromUtf8(text(request.getContent())))
                        .build()
                : stored.version(name, to);
        ConfigEntry before = from <= 0 ? ConfigEntry.getDefaultInstance() : stored.version(name, from);
        ConfigDiffResponse.Builder response = ConfigDiffResponse.newBuilder()
                .setHeader(context.headers().at(stored.revision()))
                .setFromVersion(Math.max(0, from))
                .setToVersion(to);
        if (!request.getReveal() && (before.getMasked() || after.getMasked())) {
            return response.setMasked(true).setUnified(Secrets.MASKED_DIFF).build();
        }
        LineDiff diff = LineDiff.of(
                from <= 0 ? "/dev/null" : name + " version " + from,
                context.secrets()
                        .reveal(caller, DIFF, stored, name, before)
                        .getContent()
                        .toStringUtf8(),
                request.hasContent() ? name + " given" : name + " version " + to,
                context.secrets()
                        .reveal(caller, DIFF, stored, name, after)
                        .getContent()
                        .toStringUtf8(),
                request.hasContext() ? request.getContext() : DIFF_CONTEXT);
        return response.setUnified(diff.unified())
                .setAddedLines(diff.added())
                .setRemovedLines(diff.removed())
                .build();
    }

    static String text(ByteString content) {
        if (content.size() > Limits.CONFIG_CONTENT_BYTES) {
            throw ConfigRequests.tooLarge("content", content.size() + " bytes", Limits.CONFIG_CONTENT_BYTES);
        }
        try {
            return ContentParser.utf8(content);
        } catch (ContentParser.Malformed e) {
            throw new StoreException(
                    ErrorCode.CONTENT_MALFORMED, "content: " + e.getMessage() + " (expected: UTF-8)", Map.of(), null);
        }
    }
}
