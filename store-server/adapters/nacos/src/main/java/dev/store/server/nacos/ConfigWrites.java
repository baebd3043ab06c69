package dev.store.server.nacos;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGray;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import io.grpc.MethodDescriptor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Publishes and deletes entries. A beta is a canary release that selects addresses, and a tag is one that selects a label. */
final class ConfigWrites {
    private static final Pattern EMPTY_COLLECTION = Pattern.compile("\\s*+(\\[\\s*+]|\\{\\s*+})\\s*+");

    private final Backend backend;
    private final ConfigReads reads;

    ConfigWrites(Backend backend, ConfigReads reads) {
        this.backend = backend;
        this.reads = reads;
    }

    /** @param options the metadata, {@code betaIps} and {@code tag} */
    CompletableFuture<?> publish(Sender sender, EntryId id, String content, String casMd5, Fields options) {
        if (content.isBlank()) {
            throw Fields.invalid("content", "", "text that is not blank");
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(content)) {
            throw Fields.invalid("content", "an unpaired surrogate", "Unicode text");
        }
        for (String unsupported : List.of("grayName", "grayRuleExp")) {
            if (options.has(unsupported)) {
                throw Errors.unsupported(unsupported);
            }
        }
        ConfigGrayRule rule = rule(options);
        return current(sender, id).thenCompose(state -> {
            ConfigDraft.Builder draft = EntryFields.draft(id, content, options, state.current());
            EntryVersion replaced = rule != null && state.canary() != null ? state.canary() : state.newest();
            return compare(sender, id, replaced, casMd5).thenCompose(_ -> {
                if (!casMd5.isEmpty()) {
                    draft.setExpectedVersion(state.newestNumber());
                }
                String author = options.text("src_user", "srcUser");
                return CompletableFuture.allOf(
                        rule == null
                                ? publish(sender, state, draft.build(), author)
                                : startCanary(sender, state, draft.build(), rule, author));
            });
        });
    }

    private CompletableFuture<EntryState> current(Sender sender, EntryId id) {
        return sender.require(id.toWrite())
                .thenCompose(_ -> backend.hold(backend::fresh))
                .thenApply(_ -> reads.state(id));
    }

    /** As in Nacos, any MD5 matches a missing entry. Dubbo creates its mappings in this way. */
    private CompletableFuture<?> compare(Sender sender, EntryId id, @Nullable EntryVersion version, String casMd5) {
        if (casMd5.isEmpty() || version == null || version.deleted()) {
            return CompletableFuture.completedFuture(null);
        }
        return sender.require(id.toRead())
                .thenCompose(_ -> reads.load(sender, id.name(), version.entry(), version.cached()))
                .thenAccept(loaded -> {
                    if (!loaded.md5().equals(casMd5)) {
                        throw new StoreException(
                                ErrorCode.VERSION_CONFLICT,
                                "casMd5: the content of " + id.name()
                                        + " has changed (expected: its current MD5; read it again)");
                    }
                });
    }

    /** Nacos has no promotion: its users publish the content of the beta for everyone. */
    private CompletableFuture<?> publish(Sender sender, EntryState state, ConfigDraft draft, String author) {
        EntryVersion canary = state.canary();
        if (canary != null && isBeta(state) && canary.entry().getChecksum().equals(checksum(draft.getContent()))) {
            return endCanary(sender, ConfigGrpc.getPromoteGrayMethod(), state);
        }
        ConfigPublishRequest.Builder request = ConfigPublishRequest.newBuilder()
                .setNamespace(state.name().namespace())
                .addDrafts(draft)
                .addAllAllow(allowed(draft))
                .setAuthor(author);
        return backend.once(operation -> sender.call(
                ConfigGrpc.getPublishMethod(), request.setOperation(operation).build()));
    }

    /** A client cannot allow a harm, and Sentinel removes its last rule by publishing an empty list. */
    private static List<String> allowed(ConfigDraft draft) {
        return EMPTY_COLLECTION.matcher(draft.getContent().toStringUtf8()).matches()
                ? List.of(Harm.EMPTY_CONTENT.id())
                : List.of();
    }

    private static ByteString checksum(ByteString content) {
        return ByteString.copyFrom(Sha256.newDigest().digest(content.toByteArray()));
    }

    /** An entry has one canary release, and a request replaces only its own kind. */
    private CompletableFuture<?> startCanary(
            Sender sender, EntryState state, ConfigDraft draft, ConfigGrayRule rule, String author) {
        if (state.canaryRecord() != null && !(rule.getCidrsCount() > 0 ? isBeta(state) : hasRule(state, rule))) {
            throw new StoreException(
                    ErrorCode.GRAY_ACTIVE,
                    "entry " + state.name()
                            + " has another canary release, and can have only one; promote or abort that one first");
        }
        ConfigStartGrayRequest.Builder request = ConfigStartGrayRequest.newBuilder()
                .setNamespace(state.name().namespace())
                .setDraft(draft)
                .addAllAllow(allowed(draft))
                .setRule(rule)
                .setAuthor(author)
                .setExpectedGrayVersion(state.record().getGrayVersion());
        return backend.once(operation -> sender.call(
                ConfigGrpc.getStartGrayMethod(), request.setOperation(operation).build()));
    }

    private CompletableFuture<?> endCanary(
            Sender sender, MethodDescriptor<ConfigEndGrayRequest, ConfigGrayResponse> method, EntryState state) {
        ConfigEndGrayRequest.Builder request = ConfigEndGrayRequest.newBuilder()
                .setNamespace(state.name().namespace())
                .setKey(state.name().toKey())
                .setExpectedVersion(state.record().getGrayVersion());
        return backend.once(
                operation -> sender.call(method, request.setOperation(operation).build()));
    }

    /** Deletes an entry, or aborts the canary release of a tag. It succeeds if there is nothing to delete. */
    CompletableFuture<?> remove(Sender sender, EntryId id, String tag) {
        if (!tag.isEmpty()) {
            return abortIf(sender, id, state -> hasRule(state, tagRule(tag)));
        }
        ConfigDeleteRequest.Builder request = ConfigDeleteRequest.newBuilder()
                .setNamespace(id.name().namespace())
                .addDeletions(ConfigDeletion.newBuilder().setKey(id.name().toKey()));
        return backend.once(operation -> sender.call(
                        ConfigGrpc.getDeleteMethod(),
                        request.setOperation(operation).build()))
                .exceptionallyCompose(failure -> Errors.of(failure).code() == ErrorCode.CONFIG_NOT_FOUND
                        ? CompletableFuture.completedFuture(ConfigDeleteResponse.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure));
    }

    CompletableFuture<?> stopBeta(Sender sender, EntryId id) {
        return abortIf(sender, id, ConfigWrites::isBeta);
    }

    private CompletableFuture<?> abortIf(Sender sender, EntryId id, Predicate<EntryState> meant) {
        return current(sender, id)
                .thenCompose(state -> meant.test(state)
                        ? endCanary(sender, ConfigGrpc.getAbortGrayMethod(), state)
                                .thenApply(_ -> true)
                        : CompletableFuture.completedFuture(false));
    }

    /** Whether an entry has a canary release that selects only by address. */
    static boolean isBeta(EntryState state) {
        return state.canaryRelease()
                .map(ConfigGray::getRule)
                .filter(rule -> rule.getCidrsCount() > 0
                        && rule.toBuilder().clearCidrs().build().equals(ConfigGrayRule.getDefaultInstance()))
                .isPresent();
    }

    private static boolean hasRule(EntryState state, ConfigGrayRule rule) {
        return state.canaryRelease()
                .map(ConfigGray::getRule)
                .filter(rule::equals)
                .isPresent();
    }

    private static @Nullable ConfigGrayRule rule(Fields options) {
        if (!options.has("betaIps")) {
            return options.has("tag") ? tagRule(options.text("tag")) : null;
        }
        ConfigGrayRule.Builder rule = ConfigGrayRule.newBuilder();
        for (String address : Splitter.on(',').trimResults().omitEmptyStrings().split(options.text("betaIps"))) {
            if (ClientInstance.address(address, "").isEmpty()) {
                throw Fields.invalid("betaIps", address, "IP addresses, separated by commas");
            }
            rule.addCidrs(address + (address.contains(":") ? "/128" : "/32"));
        }
        return rule.build();
    }

    private static ConfigGrayRule tagRule(String tag) {
        return ConfigGrayRule.newBuilder().putLabels(ClientInstance.TAG, tag).build();
    }
}
