package dev.store.cli.call;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.AccessStatusResponse;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.api.v1.ChangePasswordResponse;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeRoleResponse;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ChangeUserResponse;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.CreateTokenResponse;
import dev.store.api.v1.DeleteRoleRequest;
import dev.store.api.v1.DeleteRoleResponse;
import dev.store.api.v1.DeleteUserRequest;
import dev.store.api.v1.DeleteUserResponse;
import dev.store.api.v1.FinishOidcLoginRequest;
import dev.store.api.v1.FinishOidcLoginResponse;
import dev.store.api.v1.ListOidcProvidersRequest;
import dev.store.api.v1.ListOidcProvidersResponse;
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
import dev.store.api.v1.RenewOidcLoginRequest;
import dev.store.api.v1.RenewOidcLoginResponse;
import dev.store.api.v1.RevokeOidcLoginRequest;
import dev.store.api.v1.RevokeOidcLoginResponse;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.api.v1.RevokeTokenResponse;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.api.v1.SetAccessModeResponse;
import dev.store.api.v1.StartOidcLoginRequest;
import dev.store.api.v1.StartOidcLoginResponse;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;

/** The gRPC method descriptors of the Access service. See {@link Methods}. */
public final class AccessMethods {
    static final String SERVICE = "/store.v1.Access/";

    private static final String LOGIN = SERVICE + "Login";

    private AccessMethods() {}

    /** Returns whether a call is part of a login, and is therefore sent without a token. */
    static boolean isLogin(String path) {
        return path.equals(LOGIN) || path.endsWith("OidcLogin");
    }

    public static Method<LoginRequest, LoginResponse> login() {
        return new Method<>(LOGIN, LoginResponse.parser(), Method.Effect.READ);
    }

    public static Method<ListOidcProvidersRequest, ListOidcProvidersResponse> listOidcProviders() {
        return read("ListOidcProviders", ListOidcProvidersResponse.parser());
    }

    public static Method<StartOidcLoginRequest, StartOidcLoginResponse> startOidcLogin() {
        return read("StartOidcLogin", StartOidcLoginResponse.parser());
    }

    public static Method<FinishOidcLoginRequest, FinishOidcLoginResponse> finishOidcLogin() {
        return write("FinishOidcLogin", FinishOidcLoginResponse.parser());
    }

    public static Method<RenewOidcLoginRequest, RenewOidcLoginResponse> renewOidcLogin() {
        return write("RenewOidcLogin", RenewOidcLoginResponse.parser());
    }

    public static Method<RevokeOidcLoginRequest, RevokeOidcLoginResponse> revokeOidcLogin() {
        return read("RevokeOidcLogin", RevokeOidcLoginResponse.parser());
    }

    public static Method<ChangePasswordRequest, ChangePasswordResponse> changePassword() {
        return write("ChangePassword", ChangePasswordResponse.parser());
    }

    public static Method<LogoutRequest, LogoutResponse> logout() {
        return write("Logout", LogoutResponse.parser());
    }

    public static Method<WhoAmIRequest, WhoAmIResponse> whoAmI() {
        return read("WhoAmI", WhoAmIResponse.parser());
    }

    public static Method<CheckAccessRequest, CheckAccessResponse> check() {
        return read("CheckAccess", CheckAccessResponse.parser());
    }

    public static Method<AccessStatusRequest, AccessStatusResponse> status() {
        return read("AccessStatus", AccessStatusResponse.parser());
    }

    public static Method<SetAccessModeRequest, SetAccessModeResponse> setMode() {
        return write("SetAccessMode", SetAccessModeResponse.parser());
    }

    public static Method<ListUsersRequest, ListUsersResponse> listUsers() {
        return read("ListUsers", ListUsersResponse.parser());
    }

    public static Method<ChangeUserRequest, ChangeUserResponse> changeUser() {
        return write("ChangeUser", ChangeUserResponse.parser());
    }

    public static Method<DeleteUserRequest, DeleteUserResponse> deleteUser() {
        return write("DeleteUser", DeleteUserResponse.parser());
    }

    public static Method<ListRolesRequest, ListRolesResponse> listRoles() {
        return read("ListRoles", ListRolesResponse.parser());
    }

    public static Method<ChangeRoleRequest, ChangeRoleResponse> changeRole() {
        return write("ChangeRole", ChangeRoleResponse.parser());
    }

    public static Method<DeleteRoleRequest, DeleteRoleResponse> deleteRole() {
        return write("DeleteRole", DeleteRoleResponse.parser());
    }

    public static Method<ListTokensRequest, ListTokensResponse> listTokens() {
        return read("ListTokens", ListTokensResponse.parser());
    }

    public static Method<CreateTokenRequest, CreateTokenResponse> createToken() {
        return write("CreateToken", CreateTokenResponse.parser());
    }

    public static Method<RevokeTokenRequest, RevokeTokenResponse> revokeToken() {
        return write("RevokeToken", RevokeTokenResponse.parser());
    }

    private static <Q extends MessageLite, R extends MessageLite> Method<Q, R> read(String name, Parser<R> responses) {
        return new Method<>(SERVICE + name, responses, Method.Effect.READ);
    }

    /** These writes carry no operation id, so they are not idempotent. */
    private static <Q extends MessageLite, R extends MessageLite> Method<Q, R> write(String name, Parser<R> responses) {
        return new Method<>(SERVICE + name, responses, Method.Effect.WRITE);
    }
}
