package dev.store.server.compat.etcd;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.authz.RequestAuthorizer;
import dev.store.raft.keyspace.request.TxnRequests;
import dev.store.server.compat.etcd.v3.AlarmRequest;
import dev.store.server.compat.etcd.v3.DeleteRangeRequest;
import dev.store.server.compat.etcd.v3.PutRequest;
import dev.store.server.compat.etcd.v3.RangeRequest;
import dev.store.server.compat.etcd.v3.TxnRequest;
import dev.store.server.compat.etcd.v3.WatchRequest;
import dev.store.server.core.grpc.Gate;
import dev.store.server.core.grpc.Rule;
import java.util.function.Function;

/** The permissions that etcd's methods require. They are the same as for the equivalent {@code store.v1} methods. */
final class EtcdRules {
    private static final AccessKind KEYS = AccessKind.ACCESS_KIND_KEYS;

    private static final RequiredPermission ACCESS = RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_READ);

    static final Rule<RangeRequest> RANGE =
            Rule.read(KEYS, request -> NameRange.of(KeySelection.of(request.getKey(), request.getRangeEnd())));

    static final Rule<PutRequest> PUT = Rule.changes(
            (rights, caller, request) -> RequestAuthorizer.require(rights, caller.namespace(), TxnForm.put(request)));

    static final Rule<DeleteRangeRequest> DELETE = Rule.changes(
            (rights, caller, request) -> RequestAuthorizer.require(rights, caller.namespace(), TxnForm.delete(request)));

    static final Rule<TxnRequest> TXN = new Rule<>(
            (rights, caller, request) -> {
                RequestAuthorizer.require(rights, caller.namespace(), TxnForm.txn(request));
                // An empty transaction names no key, but returns the revision.
                rights.requireAny();
            },
            request -> !TxnRequests.writes(TxnForm.txn(request)),
            false);

    static final Rule<WatchRequest> WATCH = Rule.<WatchRequest>shows((rights, caller, request) -> {
                if (request.hasCreateRequest()) {
                    demandWatch(rights, caller.namespace(), request);
                } else {
                    rights.requireAny();
                }
            })
            .each();

    /** Every known caller may list alarms. The other actions are for operators. */
    static final Rule<AlarmRequest> ALARM = Rule.shows((rights, caller, request) -> {
        if (request.getAction() == AlarmRequest.AlarmAction.GET) {
            rights.requireAny();
        } else {
            rights.require(RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE));
        }
    });

    private EtcdRules() {}

    static void demandWatch(PermissionSet rights, String namespace, WatchRequest request) {
        ByteString key = request.getCreateRequest().getKey();
        ByteString end = request.getCreateRequest().getRangeEnd();
        rights.require(RequiredPermission.read(KEYS, namespace, NameRange.of(KeySelection.of(key, end))));
    }

    /** Joining the queue of a lock or election needs write permission on the prefix of its name. */
    static <Q> Rule<Q> stand(Function<Q, ByteString> name) {
        return Rule.write(KEYS, request -> NameRange.prefix(KeySelection.queuePrefix(name.apply(request))));
    }

    /** Reading the leader of an election needs read permission on the prefix of its name. */
    static <Q> Rule<Q> look(Function<Q, ByteString> name) {
        return Rule.read(KEYS, request -> NameRange.prefix(KeySelection.queuePrefix(name.apply(request))));
    }

    /** Write permission on one key. */
    static <Q> Rule<Q> write(Function<Q, ByteString> key) {
        return Rule.write(KEYS, request -> NameRange.of(key.apply(request)));
    }

    /** Reading a user needs read permission on access control, unless the caller is that user. */
    static <Q> Rule<Q> ofSelf(Function<Q, String> user) {
        return Rule.shows((rights, caller, request) -> {
            if (caller.principal().isEmpty() || !caller.principal().equals(user.apply(request))) {
                rights.require(ACCESS);
            } else {
                rights.requireNothing();
            }
        });
    }

    /** Reading a role needs read permission on access control, unless the caller has that role. */
    static <Q> Rule<Q> ofOwnRole(Gate gate, Function<Q, String> role) {
        return Rule.shows((rights, caller, request) -> {
            if (!gate.table().rolesOf(caller).contains(role.apply(request))) {
                rights.require(ACCESS);
            } else {
                rights.requireNothing();
            }
        });
    }

    /** The permission to manage the cluster: members, snapshots and compaction. */
    static <Q> Rule<Q> manage() {
        return Rule.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE);
    }
}
