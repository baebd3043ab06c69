package dev.store.server.etcd.auth;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.v3.AuthDisableRequest;
import dev.store.server.etcd.v3.AuthDisableResponse;
import dev.store.server.etcd.v3.AuthEnableRequest;
import dev.store.server.etcd.v3.AuthEnableResponse;
import dev.store.server.etcd.v3.AuthGrpc;
import dev.store.server.etcd.v3.AuthStatusRequest;
import dev.store.server.etcd.v3.AuthStatusResponse;
import dev.store.server.etcd.v3.AuthUserAddRequest;
import dev.store.server.etcd.v3.AuthUserAddResponse;
import dev.store.server.etcd.v3.AuthUserChangePasswordRequest;
import dev.store.server.etcd.v3.AuthUserChangePasswordResponse;
import dev.store.server.etcd.v3.AuthUserDeleteRequest;
import dev.store.server.etcd.v3.AuthUserDeleteResponse;
import dev.store.server.etcd.v3.AuthUserGetRequest;
import dev.store.server.etcd.v3.AuthUserGetResponse;
import dev.store.server.etcd.v3.AuthUserGrantRoleRequest;
import dev.store.server.etcd.v3.AuthUserGrantRoleResponse;
import dev.store.server.etcd.v3.AuthUserListRequest;
import dev.store.server.etcd.v3.AuthUserListResponse;
import dev.store.server.etcd.v3.AuthUserRevokeRoleRequest;
import dev.store.server.etcd.v3.AuthUserRevokeRoleResponse;
import dev.store.server.etcd.v3.AuthenticateRequest;
import dev.store.server.etcd.v3.AuthenticateResponse;
import dev.store.server.etcd.v3.ResponseHeader;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.keys.accounts.AccountDraft;
import dev.store.server.keys.accounts.AccountValidation;
import dev.store.server.keys.accounts.AccountView;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.accounts.ModeChange;
import dev.store.server.keys.accounts.StoredAccount;
import dev.store.server.keys.accounts.UserChange;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** etcd's Auth service, which manages Store's own users and roles (RBAC). */
public final class EtcdAuth implements BindableService {
    private final Accounts accounts;
    private final Authorizer authorizer;
    private final EtcdHeaders headers;
    private final EtcdRoles roles;
    private volatile @Nullable LastChange lastChange;

    private record LastChange(AccessTable table, long revision) {}

    public EtcdAuth(Accounts accounts, Authorizer authorizer, EtcdHeaders headers) {
        this.accounts = accounts;
        this.authorizer = authorizer;
        this.headers = headers;
        this.roles = new EtcdRoles(accounts, authorizer, headers);
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServiceMethods methods = new ServiceMethods(
                        AuthGrpc.getServiceDescriptor(), Caller.ETCD, WorkClass.ADMINISTRATION)
                .unary(AuthGrpc.getAuthEnableMethod(), write(), this::enable)
                .unary(AuthGrpc.getAuthDisableMethod(), write(), this::disable)
                .unary(AuthGrpc.getAuthStatusMethod(), MethodPermission.open(), this::status)
                .unary(AuthGrpc.getAuthenticateMethod(), MethodPermission.login(), this::authenticate)
                .unary(AuthGrpc.getUserAddMethod(), write(), this::add)
                .unary(
                        AuthGrpc.getUserGetMethod(),
                        EtcdMethodPermissions.ofSelf(AuthUserGetRequest::getName),
                        this::get)
                .unary(AuthGrpc.getUserListMethod(), read(), this::list)
                .unary(AuthGrpc.getUserDeleteMethod(), write(), this::delete)
                .unary(AuthGrpc.getUserChangePasswordMethod(), write(), this::changePassword)
                .unary(AuthGrpc.getUserGrantRoleMethod(), write(), this::grantRole)
                .unary(AuthGrpc.getUserRevokeRoleMethod(), write(), this::revokeRole);
        return roles.addTo(methods).bound();
    }

    static <Q> MethodPermission<Q> read() {
        return MethodPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_READ);
    }

    static <Q> MethodPermission<Q> write() {
        return MethodPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_WRITE);
    }

    private boolean isEnabled() {
        return authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE;
    }

    private <T> CompletableFuture<T> change(
            Caller caller, Consumer<AccountDraft> plan, Function<ResponseHeader, T> response) {
        return accounts.change(caller, plan).thenApply(changed -> response.apply(headers.at(changed.revision())));
    }

    private CompletableFuture<AuthEnableResponse> enable(Caller caller, AuthEnableRequest request) {
        Consumer<AccountDraft> plan = draft -> {
            StoredAccount<AccessUserRecord> root = draft.user(RoleNames.ROOT);
            if (root == null) {
                throw EtcdErrors.rootUserMissing();
            }
            if (!root.content().getRolesList().contains(BuiltInRoles.ADMINISTRATOR)) {
                throw EtcdErrors.rootRoleMissing();
            }
            new ModeChange(AccessMode.ACCESS_MODE_ENFORCE).accept(draft);
        };
        return accounts.requireEnforceable()
                .thenCompose(passed -> change(
                        caller,
                        plan,
                        header -> AuthEnableResponse.newBuilder()
                                .setHeader(header)
                                .build()));
    }

    private CompletableFuture<AuthDisableResponse> disable(Caller caller, AuthDisableRequest request) {
        if (authorizer.table().mode() == AccessMode.ACCESS_MODE_OFF) {
            return CompletableFuture.completedFuture(
                    AuthDisableResponse.newBuilder().setHeader(headers.now()).build());
        }
        authorizer.exposure().requireAllowed(AccessMode.ACCESS_MODE_OFF);
        return change(
                caller,
                new ModeChange(AccessMode.ACCESS_MODE_OFF),
                header -> AuthDisableResponse.newBuilder().setHeader(header).build());
    }

    /** Needs no permission, as in etcd: clients ask for it to find out whether they must log in. */
    private CompletableFuture<AuthStatusResponse> status(Caller caller, AuthStatusRequest request) {
        AccessTable table = authorizer.table();
        return accounts.read(view -> AuthStatusResponse.newBuilder()
                .setHeader(headers.at(view.revision()))
                .setEnabled(isEnabled())
                .setAuthRevision(authRevision(table, view))
                .build());
    }

    /**
     * The revision of the last change to users and roles. It is cached until they change, because anonymous callers can
     * ask for it.
     *
     * @param before the table from before the view was opened
     */
    private long authRevision(AccessTable before, AccountView view) {
        LastChange known = lastChange;
        if (known == null || known.table != authorizer.table()) {
            known = new LastChange(before, Math.max(1, view.changedAt()));
            lastChange = known;
        }
        return known.revision;
    }

    /** When authentication is disabled, etcd's clients recognize the error and continue without a token. */
    private CompletableFuture<AuthenticateResponse> authenticate(Caller caller, AuthenticateRequest request) {
        if (authorizer.table().mode() == AccessMode.ACCESS_MODE_OFF) {
            throw EtcdErrors.authNotEnabled();
        }
        return accounts.sharedLogins()
                .token(caller, request.getName(), request.getPassword())
                .handle((token, failure) -> {
                    if (failure == null) {
                        return AuthenticateResponse.newBuilder()
                                .setHeader(headers.now())
                                .setToken(token)
                                .build();
                    }
                    if (GrpcErrors.unwrap(failure) instanceof StoreException error
                            && error.code() == ErrorCode.UNAUTHENTICATED) {
                        throw EtcdErrors.authFailed();
                    }
                    throw EtcdErrors.of(failure);
                });
    }

    private CompletableFuture<AuthUserAddResponse> add(Caller caller, AuthUserAddRequest request) {
        if (request.getName().isEmpty()) {
            throw EtcdErrors.userNameEmpty();
        }
        AccountValidation.name("user", request.getName());
        CompletableFuture<String> hash = hash(request.getOptions().getNoPassword() ? "" : request.getPassword());
        return hash.thenCompose(password -> change(
                caller,
                new UserChange(request.getName(), true, password, List.of(), List.of()),
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build()));
    }

    private CompletableFuture<AuthUserChangePasswordResponse> changePassword(
            Caller caller, AuthUserChangePasswordRequest request) {
        if (request.getPassword().isEmpty() && !request.getHashedPassword().isEmpty()) {
            throw EtcdErrors.invalid("hashedPassword: bcrypt hashes are not supported (expected: the field password)");
        }
        return hash(request.getPassword())
                .thenCompose(password -> change(
                        caller,
                        changeOf(request.getName(), password, null),
                        header -> AuthUserChangePasswordResponse.newBuilder()
                                .setHeader(header)
                                .build()));
    }

    /** etcd has no minimum length, and only administrators set passwords here. An empty password means that there is none. */
    private CompletableFuture<String> hash(String password) {
        return password.isEmpty()
                ? CompletableFuture.completedFuture("")
                : accounts.passwords().hash(AccountValidation.password(password, 1));
    }

    private CompletableFuture<AuthUserGrantRoleResponse> grantRole(Caller caller, AuthUserGrantRoleRequest request) {
        return change(
                caller,
                changeOf(request.getUser(), null, RoleNames.toStore(request.getRole())),
                header ->
                        AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
    }

    /** A change to an existing user. An invalid name is reported as "not found". */
    private static Consumer<AccountDraft> changeOf(String user, @Nullable String hash, @Nullable String role) {
        return draft -> {
            if (draft.user(user) == null) {
                throw AccountValidation.userNotFound(user);
            }
            new UserChange(user, false, hash, role == null ? List.of() : List.of(role), List.of()).accept(draft);
        };
    }

    private CompletableFuture<AuthUserRevokeRoleResponse> revokeRole(Caller caller, AuthUserRevokeRoleRequest request) {
        String role = RoleNames.toStore(request.getRole());
        if (isEnabled() && request.getName().equals(RoleNames.ROOT) && role.equals(BuiltInRoles.ADMINISTRATOR)) {
            throw EtcdErrors.invalidManagement();
        }
        Consumer<AccountDraft> plan = draft -> {
            StoredAccount<AccessUserRecord> user = found(draft, request.getName());
            if (!user.content().getRolesList().contains(role)) {
                throw EtcdErrors.roleNotGranted();
            }
            new UserChange(user.name(), false, null, List.of(), List.of(role)).accept(draft);
        };
        return change(
                caller,
                plan,
                header -> AuthUserRevokeRoleResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<AuthUserDeleteResponse> delete(Caller caller, AuthUserDeleteRequest request) {
        if (isEnabled() && request.getName().equals(RoleNames.ROOT)) {
            throw EtcdErrors.invalidManagement();
        }
        return change(
                caller,
                UserChange.deletion(request.getName()),
                header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthUserGetResponse> get(Caller caller, AuthUserGetRequest request) {
        return accounts.read(view -> AuthUserGetResponse.newBuilder()
                .addAllRoles(RoleNames.toEtcd(
                        found(view, request.getName()).content().getRolesList()))
                .setHeader(headers.at(view.revision()))
                .build());
    }

    private CompletableFuture<AuthUserListResponse> list(Caller caller, AuthUserListRequest request) {
        return accounts.read(view -> AuthUserListResponse.newBuilder()
                .addAllUsers(view.users().stream().map(StoredAccount::name).toList())
                .setHeader(headers.at(view.revision()))
                .build());
    }

    private static StoredAccount<AccessUserRecord> found(AccountView view, String name) {
        StoredAccount<AccessUserRecord> user = view.user(name);
        if (user == null) {
            throw AccountValidation.userNotFound(name);
        }
        return user;
    }
}
