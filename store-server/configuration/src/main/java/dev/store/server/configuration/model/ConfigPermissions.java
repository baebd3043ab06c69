package dev.store.server.configuration.model;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDecideReleaseRequest;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigRestoration;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigValidateRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The permissions that configuration requests require. Permissions name an entry as GROUP/NAME, and a group as GROUP/.
 */
public final class ConfigPermissions {
    private static final AccessKind KIND = AccessKind.ACCESS_KIND_CONFIGURATION;

    /** A dry run returns a diff against the current content, so it also requires read permission. */
    public static final MethodPermission<ConfigPublishRequest> PUBLISH = new MethodPermission<>(
            (permissions, caller, request) -> {
                for (ConfigDraft draft : request.getDraftsList()) {
                    NameRange entry = entry(draft.getKey());
                    permissions.require(RequiredPermission.write(KIND, caller.namespace(), entry));
                    if (request.getDryRun()) {
                        permissions.require(RequiredPermission.read(KIND, caller.namespace(), entry));
                    }
                }
                // The service rejects assumed schemas outside a dry run.
                if (request.getDryRun()) {
                    for (ConfigSchema schema : request.getAssumedSchemasList()) {
                        permissions.require(RequiredPermission.manage(
                                KIND, caller.namespace(), entryOrGroup(schema.getGroup(), schema.getName())));
                    }
                }
                // The service rejects an empty list as invalid.
                permissions.requireAny();
            },
            ConfigPublishRequest::getDryRun,
            false);

    /** Validation reveals as much about the schemas and rules as a dry run, so it requires the same permissions. */
    public static final MethodPermission<ConfigValidateRequest> VALIDATE =
            MethodPermission.reads((permissions, caller, request) -> {
                NameRange entry = entry(request.getKey());
                permissions.require(RequiredPermission.write(KIND, caller.namespace(), entry));
                permissions.require(RequiredPermission.read(KIND, caller.namespace(), entry));
            });

    public static final MethodPermission<ConfigDeleteRequest> DELETE = MethodPermission.writeEach(
            KIND,
            request -> request.getDeletionsList().stream()
                    .map(deletion -> entry(deletion.getKey()))
                    .toList());

    /** The stored release names the entries, so the service checks the permissions on them. */
    public static final MethodPermission<ConfigDecideReleaseRequest> DECIDE_RELEASE =
            MethodPermission.<ConfigDecideReleaseRequest>writes(
                            (permissions, caller, request) -> permissions.requireSome(KIND, caller.namespace()))
                    .asAdminAction();

    /** A release can change schemas, so it is audited even where other writes are not. */
    public static final MethodPermission<ConfigApplyRequest> APPLY = MethodPermission.<ConfigApplyRequest>writes(
                    (permissions, caller, request) -> {
                        ofChanges(caller.namespace(), request).forEach(permissions::require);
                        // The service rejects an empty request as invalid.
                        permissions.requireAny();
                    })
            .asAdminAction();

    public static final MethodPermission<ConfigSubscribeRequest> SUBSCRIBE =
            MethodPermission.reads((permissions, caller, request) -> {
                if (!request.hasStart()) {
                    // An acknowledgement is accepted only for an entry that the subscription covers.
                    permissions.requireAny();
                    return;
                }
                ConfigSubscription start = request.getStart();
                String namespace = caller.in(start.getNamespace()).namespace();
                for (NameRange names : names(start)) {
                    permissions.require(RequiredPermission.read(KIND, namespace, names));
                }
            });

    public static final MethodPermission<ConfigListRequest> LIST = MethodPermission.readOrFilter(
            KIND, ConfigListRequest::getReadableOnly, request -> group(request.getGroup(), request.getNamePrefix()));

    public static final MethodPermission<ConfigStartGrayRequest> START_GRAY = MethodPermission.write(
            KIND, request -> entry(request.hasDraft() ? request.getDraft().getKey() : request.getKey()));

    public static final MethodPermission<ConfigEndGrayRequest> END_GRAY = write(ConfigEndGrayRequest::getKey);

    public static final MethodPermission<ConfigRollbackRequest> ROLLBACK = write(ConfigRollbackRequest::getKey);

    public static final MethodPermission<ConfigSetSchemaRequest> SET_SCHEMA =
            manage(ConfigSetSchemaRequest::getGroup, ConfigSetSchemaRequest::getName);

    public static final MethodPermission<ConfigDeleteSchemaRequest> DELETE_SCHEMA =
            manage(ConfigDeleteSchemaRequest::getGroup, ConfigDeleteSchemaRequest::getName);

    public static final MethodPermission<ConfigSetRetentionRequest> SET_RETENTION =
            manage(ConfigSetRetentionRequest::getGroup, ConfigSetRetentionRequest::getName);

    public static final MethodPermission<ConfigPurgeRequest> PURGE =
            MethodPermission.manage(KIND, request -> entry(request.getKey()));

    public static final MethodPermission<ConfigSearchRequest> SEARCH =
            readGroup(ConfigSearchRequest::getGroup, ConfigSearchRequest::getReadableOnly);

    private ConfigPermissions() {}

    /** For a call that finds its entries itself, and then checks the permissions on them or leaves some out. */
    public static <Q> MethodPermission<Q> readsSome() {
        return MethodPermission.reads(
                (permissions, caller, request) -> permissions.requireSome(KIND, caller.namespace()));
    }

    /** The permissions that the changes of a release need. */
    public static Stream<RequiredPermission> ofChanges(String namespace, ConfigApplyRequest release) {
        Stream<ConfigKey> entries = Streams.concat(
                release.getDraftsList().stream().map(ConfigDraft::getKey),
                release.getRestorationsList().stream().map(ConfigRestoration::getKey),
                release.getDeletionsList().stream().map(ConfigDeletion::getKey));
        return Stream.concat(
                entries.map(key -> RequiredPermission.write(KIND, namespace, entry(key))),
                release.getSchemasList().stream()
                        .map(schema -> RequiredPermission.manage(
                                KIND, namespace, entryOrGroup(schema.getGroup(), schema.getName()))));
    }

    /** Requires read permission on one entry. */
    public static <Q> MethodPermission<Q> read(Function<Q, ConfigKey> key) {
        return MethodPermission.read(KIND, request -> entry(key.apply(request)));
    }

    /** The read permission for an entry that a request refers to indirectly. */
    public static RequiredPermission readPermission(EntryName name) {
        return RequiredPermission.read(KIND, name.namespace(), NameRange.of(name.group() + "/" + name.name()));
    }

    /** The permission for an action on an entry, on a group if the name is empty, or on the namespace if the group is too. */
    public static RequiredPermission permission(AccessAction action, EntryName target) {
        NameRange names = target.name().isEmpty() ? group(target.group(), "") : entry(target.toKey());
        return new RequiredPermission(List.of(action), KIND, target.namespace(), names);
    }

    /** Requires read permission on a group, or on all groups if it is empty. A part is enough for a filtered list. */
    public static <Q> MethodPermission<Q> readGroup(Function<Q, String> group, Predicate<Q> readableOnly) {
        return MethodPermission.readOrFilter(KIND, readableOnly, request -> group(group.apply(request), ""));
    }

    /** The entries that a list shows. Unless it is filtered, the method's rule has checked all of them. */
    public static Predicate<EntryName> listed(Authorizer authorizer, Caller caller, boolean readableOnly) {
        PermissionSet permissions = authorizer.permissions(caller);
        return name -> !readableOnly || permissions.allows(readPermission(name));
    }

    /** Requires write permission on one entry. */
    public static <Q> MethodPermission<Q> write(Function<Q, ConfigKey> key) {
        return MethodPermission.write(KIND, request -> entry(key.apply(request)));
    }

    /** Requires manage permission on an entry or a whole group. */
    public static <Q> MethodPermission<Q> manage(Function<Q, String> group, Function<Q, String> name) {
        return MethodPermission.manage(KIND, request -> entryOrGroup(group.apply(request), name.apply(request)));
    }

    private static NameRange entryOrGroup(String group, String name) {
        return name.isEmpty() ? group(group, "") : NameRange.of(group + "/" + name);
    }

    /** The entries of a group that have a name prefix. */
    public static NameRange group(String group, String namePrefix) {
        return group.isEmpty() ? NameRange.ALL : NameRange.prefix(ByteString.copyFromUtf8(group + "/" + namePrefix));
    }

    static NameRange entry(ConfigKey key) {
        return NameRange.of(key.getGroup() + "/" + key.getName());
    }

    /** The names that a subscription covers: the whole namespace if it lists no entry and no group. */
    private static List<NameRange> names(ConfigSubscription start) {
        if (start.getEntriesCount() == 0 && start.getGroupsCount() == 0) {
            return List.of(NameRange.ALL);
        }
        return Stream.concat(
                        start.getEntriesList().stream().map(ConfigPermissions::entry),
                        start.getGroupsList().stream().map(group -> group(group, "")))
                .toList();
    }
}
