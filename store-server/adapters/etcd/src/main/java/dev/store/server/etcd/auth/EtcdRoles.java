package dev.store.server.etcd.auth;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Grant;
import dev.store.raft.Caller;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.v3.AuthGrpc;
import dev.store.server.etcd.v3.AuthRoleAddRequest;
import dev.store.server.etcd.v3.AuthRoleAddResponse;
import dev.store.server.etcd.v3.AuthRoleDeleteRequest;
import dev.store.server.etcd.v3.AuthRoleDeleteResponse;
import dev.store.server.etcd.v3.AuthRoleGetRequest;
import dev.store.server.etcd.v3.AuthRoleGetResponse;
import dev.store.server.etcd.v3.AuthRoleGrantPermissionRequest;
import dev.store.server.etcd.v3.AuthRoleGrantPermissionResponse;
import dev.store.server.etcd.v3.AuthRoleListRequest;
import dev.store.server.etcd.v3.AuthRoleListResponse;
import dev.store.server.etcd.v3.AuthRoleRevokePermissionRequest;
import dev.store.server.etcd.v3.AuthRoleRevokePermissionResponse;
import dev.store.server.etcd.v3.Permission;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.keys.accounts.AccountChangeResult;
import dev.store.server.keys.accounts.AccountDraft;
import dev.store.server.keys.accounts.AccountValidation;
import dev.store.server.keys.accounts.AccountView;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.accounts.RoleChange;
import dev.store.server.keys.accounts.RoleDeletion;
import dev.store.server.keys.accounts.StoredAccount;
import dev.store.server.keys.accounts.UserChange;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The role methods of etcd's auth service.
 *
 * <p>A user with etcd's role {@code root} has Store's role {@code administrator}. As in etcd, {@code root} can be
 * granted without being added, but is listed only after it was added. Adding it stores a role named {@code root}, which
 * serves as the marker. The other built-in roles are listed once a user has them.
 */
final class EtcdRoles {
    private static final Permission ALL_KEYS = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[] {0}))
            .build();

    private final Accounts accounts;
    private final Authorizer authorizer;
    private final EtcdHeaders headers;

    EtcdRoles(Accounts accounts, Authorizer authorizer, EtcdHeaders headers) {
        this.accounts = accounts;
        this.authorizer = authorizer;
        this.headers = headers;
    }

    ServiceMethods addTo(ServiceMethods methods) {
        return methods.unary(AuthGrpc.getRoleAddMethod(), EtcdAuth.write(), this::add)
                .unary(
                        AuthGrpc.getRoleGetMethod(),
                        EtcdMethodPermissions.ofOwnRole(authorizer, request -> RoleNames.toStore(request.getRole())),
                        this::get)
                .unary(AuthGrpc.getRoleListMethod(), EtcdAuth.read(), this::list)
                .unary(AuthGrpc.getRoleDeleteMethod(), EtcdAuth.write(), this::delete)
                .unary(AuthGrpc.getRoleGrantPermissionMethod(), EtcdAuth.write(), this::grant)
                .unary(AuthGrpc.getRoleRevokePermissionMethod(), EtcdAuth.write(), this::revoke);
    }

    private CompletableFuture<AuthRoleAddResponse> add(Caller caller, AuthRoleAddRequest request) {
        if (request.getName().isEmpty()) {
            throw EtcdErrors.roleNameEmpty();
        }
        RoleChange plan = new RoleChange(request.getName(), true, grants -> grants);
        return accounts.change(caller, plan)
                .thenApply(changed -> AuthRoleAddResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    private CompletableFuture<AuthRoleGetResponse> get(Caller caller, AuthRoleGetRequest request) {
        return accounts.read(view -> {
            List<Grant> grants = grants(view, request.getRole());
            if (grants == null) {
                throw AccountValidation.roleNotFound(request.getRole());
            }
            return AuthRoleGetResponse.newBuilder()
                    .setHeader(headers.at(view.revision()))
                    .addAllPerm(
                            request.getRole().equals(RoleNames.ROOT) ? List.of(ALL_KEYS) : EtcdPermissions.of(grants))
                    .build();
        });
    }

    private static @Nullable List<Grant> grants(AccountView view, String name) {
        if (BuiltInRoles.all().containsKey(name)) {
            return builtInOnes(view).contains(name) ? BuiltInRoles.all().get(name) : null;
        }
        StoredAccount<AccessRoleRecord> role = view.role(name);
        return role == null ? null : role.content().getGrantsList();
    }

    /** The built-in roles that at least one user has, except for the administrator role. */
    private static Set<String> builtInOnes(AccountView view) {
        TreeSet<String> roles = new TreeSet<>();
        view.users().forEach(user -> roles.addAll(user.content().getRolesList()));
        roles.retainAll(BuiltInRoles.all().keySet());
        roles.remove(BuiltInRoles.ADMINISTRATOR);
        return roles;
    }

    private CompletableFuture<AuthRoleListResponse> list(Caller caller, AuthRoleListRequest request) {
        return accounts.read(view -> {
            Set<String> roles = builtInOnes(view);
            view.roles().forEach(role -> roles.add(role.name()));
            return AuthRoleListResponse.newBuilder()
                    .setHeader(headers.at(view.revision()))
                    .addAllRoles(roles)
                    .build();
        });
    }

    private CompletableFuture<AuthRoleDeleteResponse> delete(Caller caller, AuthRoleDeleteRequest request) {
        String name = request.getRole();
        boolean root = name.equals(RoleNames.ROOT);
        boolean builtIn = BuiltInRoles.all().containsKey(name);
        if ((root || builtIn) && authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE) {
            throw EtcdErrors.invalidManagement();
        }
        if (builtIn) {
            throw EtcdErrors.roleNotFound();
        }
        RoleDeletion deletion = new RoleDeletion(accounts, caller, name);
        CompletableFuture<AccountChangeResult> deleted = root
                ? accounts.change(caller, EtcdRoles::revokeRoot).thenCompose(revoked -> deletion.run())
                : deletion.run();
        return deleted.thenApply(changed -> AuthRoleDeleteResponse.newBuilder()
                .setHeader(headers.at(changed.revision()))
                .build());
    }

    private static void revokeRoot(AccountDraft draft) {
        if (draft.role(RoleNames.ROOT) == null) {
            throw AccountValidation.roleNotFound(RoleNames.ROOT);
        }
        List<String> administrator = List.of(BuiltInRoles.ADMINISTRATOR);
        draft.users().stream()
                .filter(user -> user.content().getRolesList().containsAll(administrator))
                .forEach(user -> new UserChange(user.name(), false, null, List.of(), administrator).accept(draft));
    }

    private CompletableFuture<AuthRoleGrantPermissionResponse> grant(
            Caller caller, AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            throw EtcdErrors.permissionNotGiven();
        }
        Permission permission = request.getPerm();
        if (permission.getPermType() == Permission.Type.UNRECOGNIZED
                || permission.getKey().isEmpty()
                || KeySelection.isEmpty(permission.getKey(), permission.getRangeEnd())) {
            throw EtcdErrors.invalidManagement();
        }
        return accounts.change(caller, changeOf(request.getName(), grants -> EtcdPermissions.with(grants, permission)))
                .thenApply(changed -> AuthRoleGrantPermissionResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    private CompletableFuture<AuthRoleRevokePermissionResponse> revoke(
            Caller caller, AuthRoleRevokePermissionRequest request) {
        return accounts.change(caller, changeOf(request.getRole(), grants -> {
                    List<Grant> after = EtcdPermissions.without(grants, request.getKey(), request.getRangeEnd());
                    if (after.size() == grants.size()) {
                        throw EtcdErrors.permissionNotGranted();
                    }
                    return after;
                }))
                .thenApply(changed -> AuthRoleRevokePermissionResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    /** A change to an existing role. An invalid name is reported as "not found". */
    private static Consumer<AccountDraft> changeOf(String name, java.util.function.UnaryOperator<List<Grant>> grants) {
        if (BuiltInRoles.all().containsKey(name)) {
            throw EtcdErrors.invalidManagement();
        }
        return draft -> {
            if (draft.role(name) == null) {
                throw AccountValidation.roleNotFound(name);
            }
            new RoleChange(name, false, grants).accept(draft);
        };
    }
}
