package dev.store.server.nacos;

import com.google.common.base.Splitter;
import dev.store.api.Limits;
import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.Caller;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.ReadFilter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds entries by their names and labels, one page at a time. It leaves out the entries that the client cannot read. */
final class ConfigSearch {
    private static final int MAX_PAGE_BYTES = 16 << 20;
    private static final int PATTERN_CHARACTERS = 512;

    private final Shared shared;

    ConfigSearch(Shared shared) {
        this.shared = shared;
    }

    CompletableFuture<ObjectNode> page(Sender sender, Fields request) {
        String tenant = EntryId.tenant(request);
        String namespace = shared.backend().settings().namespace(tenant);
        int number = request.number("pageNo", 1, 1, Integer.MAX_VALUE);
        int size = request.number("pageSize", 10, 1, Limits.CONFIG_PAGE_ENTRIES);
        Predicate<ConfigEntry> wanted = filter(request);
        return sender.authorize(
                        (permissions, _) -> permissions.requireSome(AccessKind.ACCESS_KIND_CONFIGURATION, namespace))
                .thenCompose(caller -> shared.backend()
                        .fresh()
                        .thenCompose(_ -> shared.backend()
                                .context()
                                .reads()
                                .pool()
                                .submit(() -> matches(caller, namespace, wanted))))
                .thenCompose(all -> {
                    List<ConfigEntry> page =
                            all.stream().skip((number - 1L) * size).limit(size).toList();
                    if (page.stream().mapToLong(ConfigEntry::getSizeBytes).sum() > MAX_PAGE_BYTES) {
                        throw Fields.invalid(
                                "pageSize", String.valueOf(size), "a smaller page, with at most 16 MiB of content");
                    }
                    ObjectNode result = Json.object()
                            .put("totalCount", all.size())
                            .put("pageNumber", number)
                            .put("pagesAvailable", Math.ceilDiv(all.size(), size));
                    ArrayNode items = result.putArray("pageItems");
                    return Backend.all(page.stream()
                                    .map(entry -> shared.reads()
                                            .load(
                                                    sender,
                                                    EntryName.of(namespace, entry.getKey()),
                                                    entry,
                                                    entry.getContent().size() == entry.getSizeBytes()))
                                    .toList())
                            .thenApply(loaded -> {
                                loaded.forEach(one -> items.add(item(tenant, one)));
                                return result;
                            });
                });
    }

    private List<ConfigEntry> matches(Caller caller, String namespace, Predicate<ConfigEntry> wanted) {
        ReadFilter filter = shared.backend().authorizer().filter(caller, "search");
        return shared
                .reads()
                .configuration()
                .view()
                .entriesAfter(new EntryName(namespace, "", ""), true)
                .values()
                .stream()
                .takeWhile(state -> state.name().namespace().equals(namespace))
                .flatMap(state -> Stream.ofNullable(state.current()))
                .filter(wanted)
                .filter(entry -> {
                    EntryName name = EntryName.of(namespace, entry.getKey());
                    return filter.allows(ConfigPermissions.readPermission(name))
                            && (!entry.getSecret()
                                    || (!shared.reads().withholds(entry) && filter.allows(Secrets.permission(name))));
                })
                .toList();
    }

    private static Predicate<ConfigEntry> filter(Fields request) {
        String mode = request.text("search");
        if (!mode.equals("accurate") && !mode.equals("blur")) {
            throw Fields.invalid("search", mode, "accurate or blur");
        }
        if (request.has("config_detail") || request.has("types")) {
            throw Errors.unsupported("a search by content or type");
        }
        Predicate<String> dataId = pattern(request.text("dataId"), mode.equals("blur"));
        Predicate<String> group = pattern(request.text("group", "groupName"), mode.equals("blur"));
        Predicate<String> application = pattern(request.text("appName"), false);
        Set<String> tags = tags(request.text("config_tags", "tag"));
        return entry -> dataId.test(NacosNames.dataId(entry.getKey(), entry.getLabelsMap()))
                && group.test(NacosNames.group(entry.getKey(), entry.getLabelsMap()))
                && application.test(entry.getLabelsOrDefault(EntryFields.APPLICATION, ""))
                && (tags.isEmpty()
                        || tags(entry.getLabelsOrDefault(EntryFields.TAGS, "")).stream()
                                .anyMatch(tags::contains));
    }

    private static Set<String> tags(String list) {
        return Set.copyOf(Splitter.on(',').trimResults().omitEmptyStrings().splitToList(list));
    }

    /** An empty pattern matches everything. With wildcards, {@code *} stands for any text. */
    static Predicate<String> pattern(String pattern, boolean wildcards) {
        if (pattern.isEmpty()) {
            return _ -> true;
        } else if (!wildcards || !pattern.contains("*")) {
            return pattern::equals;
        }
        List<String> parts = Splitter.on('*').splitToList(Fields.name("pattern", pattern, PATTERN_CHARACTERS));
        return text -> {
            int from = parts.getFirst().length();
            for (String part : parts.subList(1, parts.size() - 1)) {
                int found = text.indexOf(part, from);
                if (found < 0) {
                    return false;
                }
                from = found + part.length();
            }
            return text.startsWith(parts.getFirst())
                    && text.endsWith(parts.getLast())
                    && from + parts.getLast().length() <= text.length();
        };
    }

    static ObjectNode item(String tenant, ConfigReads.Loaded loaded) {
        ConfigEntry entry = loaded.entry();
        return Json.object()
                .put("id", Long.toString(entry.getRevision()))
                .put("tenant", tenant)
                .put("group", NacosNames.group(entry.getKey(), entry.getLabelsMap()))
                .put("dataId", NacosNames.dataId(entry.getKey(), entry.getLabelsMap()))
                .put("content", entry.getContent().toStringUtf8())
                .put("md5", loaded.md5())
                .put("type", EntryFields.type(entry))
                .put("appName", entry.getLabelsOrDefault(EntryFields.APPLICATION, ""))
                .put("configTags", entry.getLabelsOrDefault(EntryFields.TAGS, ""))
                .put("desc", entry.getDescription())
                .put("modifyTime", entry.getPublishedAtMs())
                .put("encryptedDataKey", EntryFields.encryptedDataKey(entry));
    }
}
