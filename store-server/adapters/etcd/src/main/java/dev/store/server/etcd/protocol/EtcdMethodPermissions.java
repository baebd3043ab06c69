package dev.store.server.etcd.protocol;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.authz.RequestAuthorizer;
import dev.store.raft.keyspace.request.TxnRequests;
import dev.store.server.etcd.v3.AlarmRequest;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.PutRequest;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.etcd.v3.WatchRequest;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import java.util.function.Function;

/** The permissions that etcd's methods require. They are the same as for the equivalent {@code store.v1} methods. */
public final class EtcdMethodPermissions {
    private static final AccessKind KEYS = AccessKind.ACCESS_KIND_KEYS;

    private static final RequiredPermission ACCESS =
            RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_READ);

    public static final MethodPermission<RangeRequest> RANGE = MethodPermission.read(
            KEYS, request -> NameRange.of(KeySelection.of(request.getKey(), request.getRangeEnd())));

    public static final MethodPermission<PutRequest> PUT = MethodPermission.writes((permissions, caller, request) ->
            RequestAuthorizer.require(permissions, caller.namespace(), EtcdTxnTranslator.put(request)));

    public static final MethodPermission<DeleteRangeRequest> DELETE =
            MethodPermission.writes((permissions, caller, request) ->
                    RequestAuthorizer.require(permissions, caller.namespace(), EtcdTxnTranslator.delete(request)));

    public static final MethodPermission<TxnRequest> TXN = new MethodPermission<>(
            (permissions, caller, request) -> {
                RequestAuthorizer.require(permissions, caller.namespace(), EtcdTxnTranslator.txn(request));
                // An empty transaction names no key, but returns the revision.
                permissions.requireAny();
            },
            request -> !TxnRequests.writes(EtcdTxnTranslator.txn(request)),
            false);

    public static final MethodPermission<WatchRequest> WATCH = MethodPermission.<WatchRequest>reads(
                    (permissions, caller, request) -> {
                        if (request.hasCreateRequest()) {
                            requireWatch(permissions, caller.namespace(), request);
                        } else {
                            permissions.requireAny();
                        }
                    })
            .perRequest();

    /** Every known caller may list alarms. The other actions are for operators. */
    public static final MethodPermission<AlarmRequest> ALARM =
            MethodPermission.reads((permissions, caller, request) -> {
                if (request.getAction() == AlarmRequest.AlarmAction.GET) {
                    permissions.requireAny();
                } else {
                    permissions.require(
                            RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE));
                }
            });

    private EtcdMethodPermissions() {}

    static void requireWatch(PermissionSet permissions, String namespace, WatchRequest request) {
        ByteString key = request.getCreateRequest().getKey();
        ByteString end = request.getCreateRequest().getRangeEnd();
        permissions.require(RequiredPermission.read(KEYS, namespace, NameRange.of(KeySelection.of(key, end))));
    }

    /** Joining the queue of a lock or election needs write permission on the prefix of its name. */
    public static <Q> MethodPermission<Q> joinQueue(Function<Q, ByteString> name) {
        return MethodPermission.write(KEYS, request -> NameRange.prefix(KeySelection.queuePrefix(name.apply(request))));
    }

    /** Reading the leader of an election needs read permission on the prefix of its name. */
    public static <Q> MethodPermission<Q> readLeader(Function<Q, ByteString> name) {
        return MethodPermission.read(KEYS, request -> NameRange.prefix(KeySelection.queuePrefix(name.apply(request))));
    }

    /** Write permission on one key. */
    public static <Q> MethodPermission<Q> write(Function<Q, ByteString> key) {
        return MethodPermission.write(KEYS, request -> NameRange.of(key.apply(request)));
    }

    /** Reading a user needs read permission on access control, unless the caller is that user. */
    public static <Q> MethodPermission<Q> ofSelf(Function<Q, String> user) {
        return MethodPermission.reads((permissions, caller, request) -> {
            if (caller.principal().isEmpty() || !caller.principal().equals(user.apply(request))) {
                permissions.require(ACCESS);
            } else {
                permissions.requireNothing();
            }
        });
    }

    /** Reading a role needs read permission on access control, unless the caller has that role. */
    public static <Q> MethodPermission<Q> ofOwnRole(Authorizer authorizer, Function<Q, String> role) {
        return MethodPermission.reads((permissions, caller, request) -> {
            if (!authorizer.table().rolesOf(caller).contains(role.apply(request))) {
                permissions.require(ACCESS);
            } else {
                permissions.requireNothing();
            }
        });
    }

    /** The permission to manage the cluster: members, snapshots and compaction. */
    public static <Q> MethodPermission<Q> manage() {
        return MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE);
    }
}
