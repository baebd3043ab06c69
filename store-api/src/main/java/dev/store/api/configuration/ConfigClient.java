package dev.store.api.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.Internal;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigDiffResponse;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigReceiptsResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigSetSchemaResponse;
import dev.store.api.v1.ConfigStartGrayRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The configuration API of one namespace. Entries are named {@code group/name}. Thread-safe.
 *
 * <p>Names in this API call a canary release "gray", and the rollout status "receipts".
 */
public final class ConfigClient {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Calls calls;
    private final List<String> allow;

    /** Use {@link dev.store.api.client.StoreClient#config()}. */
    @Internal
    public ConfigClient(Calls calls) {
        this(calls, List.of());
    }

    private ConfigClient(Calls calls, List<String> allow) {
        this.calls = calls;
        this.allow = allow;
    }

    /** Returns a client whose writes may do these harms, which Store otherwise refuses. Each of its writes is audited. */
    public ConfigClient allowing(Harm... harms) {
        return new ConfigClient(calls, Arrays.stream(harms).map(Harm::id).toList());
    }

    /** The newest version of an entry; CONFIG_NOT_FOUND if it does not exist. */
    public CompletableFuture<ConfigVersion> get(String entry) {
        return get(ConfigGetRequest.newBuilder().setKey(key(entry)));
    }

    /** A version of an entry; VERSION_NOT_FOUND if it is no longer retained. */
    public CompletableFuture<ConfigVersion> get(String entry, long version) {
        return get(ConfigGetRequest.newBuilder().setKey(key(entry)).setVersion(version));
    }

    /**
     * The newest version with its parsed content, so that {@link ConfigVersion#values} also works for YAML and TOML.
     */
    public CompletableFuture<ConfigVersion> structured(String entry) {
        return get(ConfigGetRequest.newBuilder().setKey(key(entry)).setWithJson(true));
    }

    /** The newest version with its placeholders resolved; PLACEHOLDER_UNRESOLVED if one cannot be resolved. */
    public CompletableFuture<ConfigVersion> resolved(String entry) {
        return get(ConfigGetRequest.newBuilder().setKey(key(entry)).setResolve(true));
    }

    /**
     * The version that an instance should see, with placeholders resolved to the values that this instance should see.
     * Fails with PLACEHOLDER_UNRESOLVED if a value is missing. The result also has its {@linkplain ConfigVersion#json
     * JSON form}.
     */
    public CompletableFuture<ConfigVersion> resolved(String entry, Identity instance) {
        return get(ConfigGetRequest.newBuilder()
                .setKey(key(entry))
                .setSeenBy(instance.toProto(calls))
                .setResolve(true)
                .setWithJson(true));
    }

    /** The version that an instance should see, taking a canary release into account. */
    public CompletableFuture<ConfigVersion> seenBy(String entry, Identity instance) {
        return get(ConfigGetRequest.newBuilder().setKey(key(entry)).setSeenBy(instance.toProto(calls)));
    }

    private CompletableFuture<ConfigVersion> get(ConfigGetRequest.Builder request) {
        ConfigGetRequest full = request.setNamespace(calls.namespace())
                .setRead(calls.freshness())
                .build();
        return calls.repeatable(ConfigGrpc.getGetMethod(), full, ConfigGetResponse::getHeader)
                .thenApply(response -> new ConfigVersion(response.getEntry(), false));
    }

    /** Publishes one entry. */
    public CompletableFuture<Published> publish(Draft draft) {
        return publish(Release.of(draft));
    }

    /** Publishes entries atomically, at one revision. */
    public CompletableFuture<Published> publish(Release release) {
        return calls.mutation(
                        ConfigGrpc.getPublishMethod(),
                        operation -> {
                            ConfigPublishRequest.Builder request = release.toProto().toBuilder()
                                    .setNamespace(calls.namespace())
                                    .addAllAllow(allow);
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        ConfigPublishResponse::getHeader)
                .thenApply(response -> Published.of(response.getHeader(), response.getOutcomesList()));
    }

    /** Publishes the content of an old version as a new one. */
    public CompletableFuture<Published> rollback(String entry, long toVersion, String comment) {
        // Parse the name first, so that an invalid one is rejected before the write starts.
        ConfigKey key = key(entry);
        return calls.mutation(
                        ConfigGrpc.getRollbackMethod(),
                        operation -> {
                            ConfigRollbackRequest.Builder request = ConfigRollbackRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .addAllAllow(allow)
                                    .setKey(key)
                                    .setToVersion(toVersion)
                                    .setComment(comment);
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        ConfigPublishResponse::getHeader)
                .thenApply(response -> Published.of(response.getHeader(), response.getOutcomesList()));
    }

    /** Deletes an entry. Its versions stay readable as long as they are retained. */
    public CompletableFuture<Published> delete(String entry) {
        ConfigKey key = key(entry);
        return calls.mutation(
                        ConfigGrpc.getDeleteMethod(),
                        operation -> {
                            ConfigDeleteRequest.Builder request = ConfigDeleteRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .addAllAllow(allow)
                                    .addDeletions(ConfigDeletion.newBuilder().setKey(key));
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        ConfigDeleteResponse::getHeader)
                .thenApply(response -> Published.of(response.getHeader(), response.getOutcomesList()));
    }

    /** Lists up to 1,000 retained versions of an entry, newest first, without content. */
    public CompletableFuture<List<ConfigVersion>> history(String entry) {
        ConfigHistoryRequest request = ConfigHistoryRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setRead(calls.freshness())
                .setKey(key(entry))
                .setLimit(1_000)
                .build();
        return calls.repeatable(ConfigGrpc.getHistoryMethod(), request, ConfigHistoryResponse::getHeader)
                .thenApply(response -> response.getVersionsList().stream()
                        .map(version -> new ConfigVersion(version, false))
                        .toList());
    }

    /** The difference of two versions as a unified diff; empty if their contents are equal. */
    public CompletableFuture<String> diff(String entry, long fromVersion, long toVersion) {
        ConfigDiffRequest request = ConfigDiffRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setRead(calls.freshness())
                .setKey(key(entry))
                .setFromVersion(fromVersion)
                .setToVersion(toVersion)
                .build();
        return calls.repeatable(ConfigGrpc.getDiffMethod(), request, ConfigDiffResponse::getHeader)
                .thenApply(ConfigDiffResponse::getUnified);
    }

    /** Lists the entries of a group in order, without content. An empty group means the whole namespace. */
    public CompletableFuture<List<ConfigVersion>> list(String group) {
        return list(
                ConfigListRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setRead(calls.freshness())
                        .setGroup(group)
                        .build(),
                new ArrayList<>());
    }

    private CompletableFuture<List<ConfigVersion>> list(ConfigListRequest request, List<ConfigVersion> found) {
        return calls.repeatable(ConfigGrpc.getListMethod(), request, ConfigListResponse::getHeader)
                .thenCompose(page -> {
                    page.getEntriesList().forEach(entry -> found.add(new ConfigVersion(entry, false)));
                    return page.getMore()
                            ? list(
                                    request.toBuilder()
                                            .setAfter(page.getEntries(page.getEntriesCount() - 1)
                                                    .getKey())
                                            .build(),
                                    found)
                            : CompletableFuture.completedFuture(List.copyOf(found));
                });
    }

    /** Attaches a JSON Schema to an entry ({@code group/name}) or to all entries of a group ({@code group}). */
    public CompletableFuture<Void> schema(String target, String schema) {
        int slash = target.indexOf('/');
        ConfigSetSchemaRequest.Builder set = ConfigSetSchemaRequest.newBuilder()
                .setNamespace(calls.namespace())
                .addAllAllow(allow)
                .setGroup(slash < 0 ? target : target.substring(0, slash))
                .setName(slash < 0 ? "" : target.substring(slash + 1))
                .setSchema(ByteString.copyFromUtf8(schema));
        return calls.mutation(
                        ConfigGrpc.getSetSchemaMethod(),
                        operation -> operation == null
                                ? set.build()
                                : set.clone().setOperation(operation).build(),
                        ConfigSetSchemaResponse::getHeader)
                .thenAccept(response -> {});
    }

    /**
     * Starts a canary release to the instances that a rule selects.
     *
     * @return the number of the canary version
     */
    public CompletableFuture<Long> startGray(Draft draft, GrayRule rule) {
        return startGray(draft, rule, ConfigStartGrayRequest.getDefaultInstance());
    }

    /**
     * Starts a canary release that aborts by itself once this many of the selected instances have rejected the version.
     * While access control is enforced, use the overload that names principals.
     *
     * @param rejections 1 to 100; 0 means never
     * @return the number of the canary version
     */
    public CompletableFuture<Long> startGray(Draft draft, GrayRule rule, int rejections) {
        return startGray(draft, rule, rejections, List.of());
    }

    /** Like the other overload, but counts only the rejections of these principals, such as {@code token:pay}. */
    public CompletableFuture<Long> startGray(Draft draft, GrayRule rule, int rejections, List<String> principals) {
        return startGray(
                draft,
                rule,
                ConfigStartGrayRequest.newBuilder()
                        .setAutoAbort(rejections)
                        .addAllRejectionsFrom(principals)
                        .build());
    }

    private CompletableFuture<Long> startGray(Draft draft, GrayRule rule, ConfigStartGrayRequest options) {
        return calls.mutation(
                        ConfigGrpc.getStartGrayMethod(),
                        operation -> {
                            ConfigStartGrayRequest.Builder request = options.toBuilder()
                                    .setNamespace(calls.namespace())
                                    .addAllAllow(allow)
                                    .setDraft(draft.toProto())
                                    .setRule(rule.toProto());
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        ConfigGrayResponse::getHeader)
                .thenApply(ConfigGrayResponse::getVersion);
    }

    /**
     * Promotes the canary version of an entry to the newest version.
     *
     * @return its number
     */
    public CompletableFuture<Long> promoteGray(String entry) {
        return endGray(ConfigGrpc.getPromoteGrayMethod(), entry);
    }

    /**
     * Aborts the canary release of an entry, so that all instances see the newest version again.
     *
     * @return the number of the canary version
     */
    public CompletableFuture<Long> abortGray(String entry) {
        return endGray(ConfigGrpc.getAbortGrayMethod(), entry);
    }

    private CompletableFuture<Long> endGray(
            MethodDescriptor<ConfigEndGrayRequest, ConfigGrayResponse> method, String entry) {
        ConfigEndGrayRequest.Builder end = ConfigEndGrayRequest.newBuilder()
                .setNamespace(calls.namespace())
                .addAllAllow(allow)
                .setKey(key(entry));
        return calls.mutation(
                        method,
                        operation -> operation == null
                                ? end.build()
                                : end.clone().setOperation(operation).build(),
                        ConfigGrayResponse::getHeader)
                .thenApply(ConfigGrayResponse::getVersion);
    }

    /** Returns the rollout status of an entry: the version that each subscriber runs. */
    public CompletableFuture<Receipts> receipts(String entry) {
        return receipts(entry, false);
    }

    private CompletableFuture<Receipts> receipts(String entry, boolean gray) {
        ConfigReceiptsRequest request = ConfigReceiptsRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setKey(key(entry))
                .build();
        return calls.repeatable(ConfigGrpc.getReceiptsMethod(), request, ConfigReceiptsResponse::getHeader)
                .thenApply(response -> gray ? Receipts.ofGray(response) : Receipts.of(response));
    }

    /**
     * Completes once every subscriber of an entry runs its target version. On timeout, fails with DEADLINE_EXCEEDED and
     * names the subscribers that are behind.
     */
    public CompletableFuture<Receipts> awaitReceipts(String entry, Duration timeout) {
        return awaitReceipts(entry, false, System.nanoTime() + timeout.toNanos());
    }

    /**
     * Like {@link #awaitReceipts(String, Duration)}, but only for the subscribers that the active canary release
     * selects. Use this before a promotion, because the other subscribers may be failing on the version that is being
     * replaced.
     */
    public CompletableFuture<Receipts> awaitGrayReceipts(String entry, Duration timeout) {
        return awaitReceipts(entry, true, System.nanoTime() + timeout.toNanos());
    }

    private CompletableFuture<Receipts> awaitReceipts(String entry, boolean gray, long deadline) {
        return receipts(entry, gray).thenCompose(receipts -> {
            if (receipts.complete()) {
                return CompletableFuture.completedFuture(receipts);
            }
            if (System.nanoTime() - deadline >= 0) {
                List<String> late = receipts.subscribers().stream()
                        .filter(subscriber -> !subscriber.upToDate())
                        .map(Receipts.Subscriber::id)
                        .toList();
                return CompletableFuture.failedFuture(new StoreException(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "rollout of " + entry + ": subscribers behind " + late + ", unresponsive members "
                                + receipts.silentMembers() + " (expected: none)"));
            }
            CompletableFuture<Boolean> pause = new CompletableFuture<>();
            calls.after(POLL, () -> pause.complete(true));
            return pause.thenCompose(done -> awaitReceipts(entry, gray, deadline));
        });
    }

    /** Returns a builder for a subscription; see {@link ConfigPlan#start}. */
    public ConfigPlan follow() {
        return new ConfigPlan(calls);
    }

    private static ConfigKey key(String entry) {
        return ConfigName.of(entry).toKey();
    }
}
