package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.rules.ContentRule;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.read.Reads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the policies and gateways that are in use, but that their publishers could not publish now: an older version of Store accepted
 * them, or a permission, a consent or a gateway has changed since. The list is computed on demand, and kept until one of these changes.
 */
public final class StoredContentCheck {
    private static final int MAX_LISTED = 100;
    private static final int MAX_QUOTED = 5;

    /** A member must report its status also while it cannot read. It then reports the previous list. */
    private static final long TIMEOUT_MILLIS = 1_000;

    private record Version(EntryName name, long number) {}

    /** @param lacking the permission on a target service that the publisher lacks; null if the reason is another */
    private record Refusal(
            EntryName name,
            String subject,
            String reason,
            @Nullable RequiredPermission lacking) {

        /** The target's owner learns which entry sends the traffic, but nothing else about it. */
        Stream<String> shownTo(PermissionSet permissions) {
            if (permissions.allows(ConfigPermissions.readPermission(name))) {
                return Stream.of(subject + reason);
            }
            return lacking != null && permissions.allows(lacking)
                    ? Stream.of(subject + "it sends traffic to one of your services without consent")
                    : Stream.empty();
        }
    }

    private record Inputs(List<Version> versions, AccessTable access) {}

    private final ConfigContext context;
    private final Map<String, ContentRule> rules = new TreeMap<>();
    private volatile List<Refusal> latest = List.of();

    // Guarded by this. The result belongs to these inputs.
    private @Nullable Inputs checked;

    private CompletableFuture<List<Refusal>> result = CompletableFuture.completedFuture(List.of());

    public StoredContentCheck(ConfigContext context, List<ContentRule> rules) {
        this.context = context;
        rules.forEach(rule -> this.rules.put(rule.group(), rule));
    }

    /** One line for each such version that the caller may read, or that leads to the caller's service. The future never fails. */
    public CompletableFuture<List<String>> problems(Caller caller) {
        PermissionSet permissions = context.authorizer().permissions(caller);
        return refusals()
                .exceptionally(failure -> latest)
                .completeOnTimeout(latest, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(all -> shortened(all.stream()
                        .flatMap(refusal -> refusal.shownTo(permissions))
                        .toList()));
    }

    /** Whether the check has finished, and the caller may read every entry that it covers. */
    public boolean isComplete(Caller caller) {
        PermissionSet permissions = context.authorizer().permissions(caller);
        CompletableFuture<?> check = refusals();
        return check.isDone()
                && !check.isCompletedExceptionally()
                && versionsInUse().stream()
                        .allMatch(version -> permissions.allows(ConfigPermissions.readPermission(version.name)));
    }

    /**
     * Fails if access control is not enforced yet, and would refuse a version in use. Routes are authorized only when they are published,
     * so such a version would keep sending traffic to another team's service. Stopping its routes instead would cause an outage.
     */
    public CompletableFuture<?> requireEnforceable() {
        return context.records()
                .fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> {
                    AccessTable access = context.authorizer().table();
                    List<Version> versions = versionsInUse();
                    return access.mode() == AccessMode.ACCESS_MODE_ENFORCE || versions.isEmpty()
                            ? CompletableFuture.completedFuture(List.<Refusal>of())
                            : checkAll(new Inputs(versions, access.with(AccessMode.ACCESS_MODE_ENFORCE)));
                })
                .thenAccept(refused -> {
                    if (!refused.isEmpty()) {
                        throw notEnforceable(refused);
                    }
                });
    }

    private static StoreException notEnforceable(List<Refusal> refused) {
        return new StoreException(
                ErrorCode.SCHEMA_VIOLATED,
                "access control was not enforced, because traffic policies or gateways that it would refuse would keep routing ("
                        + refused.size()
                        + " in all). Add the consents, publish them again as a user with the permission, or delete them. To keep"
                        + " their routes, run \"store access mode enforce --keep-unchecked-routes\". "
                        + refused.stream()
                                .limit(MAX_QUOTED)
                                .map(refusal -> refusal.subject + refusal.reason)
                                .collect(Collectors.joining("; ")));
    }

    private static List<String> shortened(List<String> all) {
        String rest = (all.size() - MAX_LISTED) + " more policies or gateways would be refused now";
        return all.size() <= MAX_LISTED
                ? all
                : Stream.concat(all.stream().limit(MAX_LISTED), Stream.of(rest)).toList();
    }

    private synchronized CompletableFuture<List<Refusal>> refusals() {
        Inputs now = new Inputs(versionsInUse(), context.authorizer().table());
        if (now.versions.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        if (result.isDone() && (result.isCompletedExceptionally() || !now.equals(checked))) {
            checked = now;
            result = CompletableFuture.completedFuture(now)
                    .thenCompose(this::checkAll)
                    .thenApply(found -> {
                        latest = found;
                        return found;
                    });
        }
        return result;
    }

    /** Jumps from namespace to namespace, so that the entries of other groups cost nothing. */
    private List<Version> versionsInUse() {
        List<Version> versions = new ArrayList<>();
        NavigableMap<EntryName, EntryState> all = context.view().entriesAfter(new EntryName("", "", ""), true);
        EntryName next = all.ceilingKey(new EntryName("", "", ""));
        while (next != null) {
            String namespace = next.namespace();
            for (String group : rules.keySet()) {
                all.subMap(new EntryName(namespace, group, ""), new EntryName(namespace, group + "\0", ""))
                        .forEach((name, state) -> LongStream.of(
                                        state.newestNumber(), state.record().getGrayVersion())
                                .filter(number -> number > 0)
                                .forEach(number -> versions.add(new Version(name, number))));
            }
            next = all.ceilingKey(new EntryName(namespace + "\0", "", ""));
        }
        return versions;
    }

    private CompletableFuture<List<Refusal>> checkAll(Inputs inputs) {
        return context.records().reads().compute(Caller.job("policies"), Reads.LOCAL, view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            return inputs.versions.stream()
                    .flatMap(version -> stored
                            .findVersion(version.name, version.number)
                            .filter(entry -> !entry.getDeleted())
                            .flatMap(entry -> check(version.name, entry, inputs.access))
                            .stream())
                    .toList();
        });
    }

    private Optional<Refusal> check(EntryName name, ConfigEntry entry, AccessTable access) {
        PermissionSet granted = access.mode() == AccessMode.ACCESS_MODE_OFF
                ? PermissionSet.ALL
                : access.permissions(entry.getPrincipal());
        AtomicReference<@Nullable RequiredPermission> lacking = new AtomicReference<>();
        // Only sending traffic matters here, so a consent also settles the case of a publisher whose account is gone.
        Consumer<RequiredPermission> require = needed -> {
            if (!needed.anyOf().contains(AccessAction.ACCESS_ACTION_READ) && !granted.allows(needed)) {
                lacking.set(needed);
                granted.require(needed);
            }
        };
        try {
            Objects.requireNonNull(rules.get(name.group()))
                    .authorize(
                            name.namespace(),
                            PublishValidator.draft(name, entry),
                            new EntryPublisher(context.view(), granted, require));
            return Optional.empty();
        } catch (StoreException e) {
            return Optional.of(new Refusal(
                    name,
                    name + " (namespace " + name.namespace() + ", version " + entry.getVersion()
                            + ") would be refused now: ",
                    String.valueOf(e.getMessage()),
                    lacking.get()));
        }
    }
}
