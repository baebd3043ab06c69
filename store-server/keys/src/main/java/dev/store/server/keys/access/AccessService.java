package dev.store.server.keys.access;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.AccessStatusResponse;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.api.v1.ChangePasswordResponse;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeRoleResponse;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ChangeUserResponse;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.CreateTokenResponse;
import dev.store.api.v1.DeleteRoleRequest;
import dev.store.api.v1.DeleteRoleResponse;
import dev.store.api.v1.DeleteUserRequest;
import dev.store.api.v1.DeleteUserResponse;
import dev.store.api.v1.ListRolesRequest;
import dev.store.api.v1.ListRolesResponse;
import dev.store.api.v1.ListTokensRequest;
import dev.store.api.v1.ListTokensResponse;
import dev.store.api.v1.ListUsersRequest;
import dev.store.api.v1.ListUsersResponse;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.api.v1.LogoutRequest;
import dev.store.api.v1.LogoutResponse;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.api.v1.RevokeTokenResponse;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.api.v1.SetAccessModeResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.keys.accounts.AccountValidation;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.accounts.ModeChange;
import dev.store.server.keys.accounts.RoleChange;
import dev.store.server.keys.accounts.RoleDeletion;
import dev.store.server.keys.accounts.TokenCreation;
import dev.store.server.keys.accounts.TokenSecrets;
import dev.store.server.keys.accounts.UserChange;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The {@code store.v1.Access} service: logins, and the administration of users, roles and tokens (RBAC). */
final class AccessService implements BindableService {
    private static final RequiredPermission READ =
            RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_READ);

    private final Accounts accounts;
    private final Authorizer authorizer;
    private final ResponseHeaders headers;
    private final PermissionQueries permissionQueries;
    private final DenialCounter denials;
    private final OidcLogins oidc;
    private final String tls;

    AccessService(
            ServerContext context,
            Accounts accounts,
            PermissionQueries permissionQueries,
            DenialCounter denials,
            OidcLogins oidc) {
        this.oidc = oidc;
        this.accounts = accounts;
        this.authorizer = context.authorizer();
        this.headers = context.headers();
        this.permissionQueries = permissionQueries;
        this.denials = denials;
        this.tls = context.settings().tls().mode().name().toLowerCase(Locale.ROOT);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(AccessGrpc.getServiceDescriptor(), Caller.STORE, WorkClass.ADMINISTRATION)
                .unary(AccessGrpc.getLoginMethod(), MethodPermission.login(), this::login)
                .unary(
                        AccessGrpc.getChangePasswordMethod(),
                        MethodPermission.<ChangePasswordRequest>login().asAdminAction(),
                        this::changePassword)
                .unary(AccessGrpc.getLogoutMethod(), MethodPermission.logout(), this::logout)
                .unary(
                        AccessGrpc.getListOidcProvidersMethod(),
                        MethodPermission.loginStep(),
                        (caller, request) -> oidc.list())
                .unary(
                        AccessGrpc.getStartOidcLoginMethod(),
                        MethodPermission.loginStep(),
                        (caller, request) -> oidc.start(request))
                .unary(
                        AccessGrpc.getFinishOidcLoginMethod(),
                        MethodPermission.login(),
                        (caller, request) -> oidc.finish(request))
                .unary(
                        AccessGrpc.getRenewOidcLoginMethod(),
                        MethodPermission.loginStep(),
                        (caller, request) -> oidc.renew(request))
                .unary(
                        AccessGrpc.getRevokeOidcLoginMethod(),
                        MethodPermission.loginStep(),
                        (caller, request) -> oidc.revoke(request))
                .unary(
                        AccessGrpc.getWhoAmIMethod(),
                        MethodPermission.open(),
                        (caller, request) ->
                                CompletableFuture.completedFuture(permissionQueries.respond(caller, request)))
                .unary(
                        AccessGrpc.getCheckAccessMethod(),
                        aboutOthers(),
                        (caller, request) ->
                                CompletableFuture.completedFuture(permissionQueries.respond(caller, request)))
                .unary(AccessGrpc.getAccessStatusMethod(), MethodPermission.anyPermission(), this::status)
                .unary(AccessGrpc.getSetAccessModeMethod(), write(), this::setMode)
                .unary(AccessGrpc.getListUsersMethod(), read(), this::listUsers)
                .unary(AccessGrpc.getChangeUserMethod(), write(), this::changeUser)
                .unary(AccessGrpc.getDeleteUserMethod(), write(), this::deleteUser)
                .unary(AccessGrpc.getListRolesMethod(), read(), this::listRoles)
                .unary(AccessGrpc.getChangeRoleMethod(), write(), this::changeRole)
                .unary(AccessGrpc.getDeleteRoleMethod(), write(), this::deleteRole)
                .unary(AccessGrpc.getListTokensMethod(), read(), this::listTokens)
                .unary(AccessGrpc.getCreateTokenMethod(), write(), this::createToken)
                .unary(AccessGrpc.getRevokeTokenMethod(), write(), this::revokeToken)
                .bound();
    }

    private static <Q> MethodPermission<Q> read() {
        return MethodPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_READ);
    }

    private static <Q> MethodPermission<Q> write() {
        return MethodPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_WRITE);
    }

    private static MethodPermission<CheckAccessRequest> aboutOthers() {
        return MethodPermission.reads((permissions, caller, request) -> {
            if (!PermissionQueries.isSelf(caller, request.getPrincipal())) {
                permissions.require(READ);
            } else {
                permissions.requireNothing();
            }
        });
    }

    private CompletableFuture<LoginResponse> login(Caller caller, LoginRequest request) {
        return accounts.logins()
                .login(caller, request.getUser(), request.getPassword(), Duration.ofMillis(request.getTtlMs()))
                .thenApply(login -> LoginResponse.newBuilder()
                        .setHeader(headers.at(login.revision()))
                        .setToken(login.token())
                        .setExpiresAtMs(login.expiresAtMs())
                        .build());
    }

    private CompletableFuture<ChangePasswordResponse> changePassword(Caller caller, ChangePasswordRequest request) {
        return accounts.logins()
                .changePassword(caller, request.getUser(), request.getPassword(), request.getNewPassword())
                .thenApply(changed -> ChangePasswordResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    private CompletableFuture<LogoutResponse> logout(Caller caller, LogoutRequest request) {
        return accounts.logins()
                .logout(caller)
                .thenApply(changed -> LogoutResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    private CompletableFuture<AccessStatusResponse> status(Caller caller, AccessStatusRequest request) {
        AccessTable table = authorizer.table();
        return CompletableFuture.completedFuture(AccessStatusResponse.newBuilder()
                .setHeader(headers.now())
                .setMode(table.mode())
                .setRefused(denials.count())
                .setTls(tls)
                .setUsers(table.users().size())
                .setTokens(table.tokens().size())
                .build());
    }

    private CompletableFuture<SetAccessModeResponse> setMode(Caller caller, SetAccessModeRequest request) {
        if (request.getMode() == AccessMode.UNRECOGNIZED) {
            throw AccountValidation.invalid("mode", String.valueOf(request.getModeValue()), "OFF, OBSERVE or ENFORCE");
        }
        authorizer.exposure().requireAllowed(request.getMode());
        CompletableFuture<?> checked =
                request.getMode() == AccessMode.ACCESS_MODE_ENFORCE && !request.getKeepUncheckedRoutes()
                        ? accounts.requireEnforceable()
                        : CompletableFuture.completedFuture(null);
        return checked.thenCompose(passed -> accounts.change(caller, new ModeChange(request.getMode())))
                .thenApply(changed -> SetAccessModeResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    private CompletableFuture<ListUsersResponse> listUsers(Caller caller, ListUsersRequest request) {
        return accounts.read(view -> {
            ListUsersResponse.Builder response = ListUsersResponse.newBuilder().setHeader(headers.at(view.revision()));
            view.users().forEach(user -> response.addUsers(AccountProtos.user(user)));
            return response.build();
        });
    }

    private CompletableFuture<ChangeUserResponse> changeUser(Caller caller, ChangeUserRequest request) {
        if (request.hasPassword() && request.getNoPassword()) {
            throw AccountValidation.invalid("no_password", "true", "false when a password is set");
        }
        // Validate the rest of the request before the slow password hash.
        UserChange change = change(request, request.getNoPassword() ? "" : null);
        CompletableFuture<UserChange> whole = request.hasPassword()
                ? accounts.passwords()
                        .hash(AccountValidation.password(request.getPassword()))
                        .thenApply(hash -> change(request, hash))
                : CompletableFuture.completedFuture(change);
        return whole.thenCompose(user -> accounts.change(caller, user))
                .thenApply(changed -> ChangeUserResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .setUser(AccountProtos.user(changed.account(AccessUserRecord.parser())))
                        .build());
    }

    private static UserChange change(ChangeUserRequest request, @Nullable String hash) {
        return new UserChange(
                request.getName(), request.getCreate(), hash, request.getAddRolesList(), request.getRemoveRolesList());
    }

    private CompletableFuture<DeleteUserResponse> deleteUser(Caller caller, DeleteUserRequest request) {
        return accounts.change(caller, UserChange.deletion(request.getName()))
                .thenApply(changed -> DeleteUserResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    private CompletableFuture<ListRolesResponse> listRoles(Caller caller, ListRolesRequest request) {
        return accounts.read(view -> {
            ListRolesResponse.Builder response = ListRolesResponse.newBuilder()
                    .setHeader(headers.at(view.revision()))
                    .addAllRoles(AccountProtos.builtInRoles());
            view.roles().forEach(role -> response.addRoles(AccountProtos.role(role)));
            return response.build();
        });
    }

    private CompletableFuture<ChangeRoleResponse> changeRole(Caller caller, ChangeRoleRequest request) {
        RoleChange change = RoleChange.of(
                request.getName(), request.getCreate(), request.getAddGrantsList(), request.getRemoveGrantsList());
        return accounts.change(caller, change)
                .thenApply(changed -> ChangeRoleResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .setRole(AccountProtos.role(changed.account(AccessRoleRecord.parser())))
                        .build());
    }

    private CompletableFuture<DeleteRoleResponse> deleteRole(Caller caller, DeleteRoleRequest request) {
        return new RoleDeletion(accounts, caller, request.getName())
                .run()
                .thenApply(changed -> DeleteRoleResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }

    private CompletableFuture<ListTokensResponse> listTokens(Caller caller, ListTokensRequest request) {
        return accounts.read(view -> {
            ListTokensResponse.Builder response =
                    ListTokensResponse.newBuilder().setHeader(headers.at(view.revision()));
            view.tokens().forEach(token -> response.addTokens(AccountProtos.token(token)));
            return response.build();
        });
    }

    private CompletableFuture<CreateTokenResponse> createToken(Caller caller, CreateTokenRequest request) {
        String secret = TokenSecrets.ofService();
        TokenCreation creation = new TokenCreation(
                request.getName(), request.getRolesList(), TokenCreation.expiry(request.getTtlMs()), secret);
        return accounts.change(caller, creation)
                .thenApply(changed -> CreateTokenResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .setSecret(secret)
                        .setToken(AccountProtos.token(changed.account(AccessTokenRecord.parser())))
                        .build());
    }

    private CompletableFuture<RevokeTokenResponse> revokeToken(Caller caller, RevokeTokenRequest request) {
        return accounts.change(caller, TokenCreation.revocation(request.getName()))
                .thenApply(changed -> RevokeTokenResponse.newBuilder()
                        .setHeader(headers.at(changed.revision()))
                        .build());
    }
}
