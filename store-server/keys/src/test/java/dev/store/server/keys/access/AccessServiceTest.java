package dev.store.server.keys.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.AccessRole;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.AccessUser;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.CreateTokenResponse;
import dev.store.api.v1.DeleteRoleRequest;
import dev.store.api.v1.DeleteUserRequest;
import dev.store.api.v1.FinishOidcLoginRequest;
import dev.store.api.v1.ListOidcProvidersRequest;
import dev.store.api.v1.ListRolesRequest;
import dev.store.api.v1.ListTokensRequest;
import dev.store.api.v1.ListUsersRequest;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LogoutRequest;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.api.v1.StartOidcLoginRequest;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.server.testing.OneSecuredNode;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests users, roles, tokens and logins over gRPC. */
class AccessServiceTest extends OneSecuredNode {
    @Test
    void singleSignOnIgnoresAnOldTokenAndRefusesBadRequests() {
        var client = access("an-expired-token");
        StartOidcLoginRequest.Builder start = StartOidcLoginRequest.newBuilder();

        assertThat(client.listOidcProviders(ListOidcProvidersRequest.getDefaultInstance())
                        .getProvidersList())
                .isEmpty();
        assertThatThrownBy(() -> client.startOidcLogin(
                        start.setRedirectUri("https://a.test/ui/").build()))
                .hasMessageContaining("a provider with a client-id");
        for (String uri :
                List.of("", "/ui/", "file:///ui/", "https://a@b.test/", "https://a.test/?to=b", "https://a.test/#b")) {
            assertThatThrownBy(() ->
                            client.startOidcLogin(start.setRedirectUri(uri).build()))
                    .hasMessageContaining("redirect_uri");
        }
        assertRefused(
                ErrorCode.INVALID_ARGUMENT, () -> client.finishOidcLogin(FinishOidcLoginRequest.getDefaultInstance()));
    }

    @Test
    void aUserLogsInAndGetsThePermissionsOfItsRole() {
        var role = access().changeRole(
                        role(name() + "/").toBuilder().setName(name()).build());
        AccessUser user = access().changeUser(user(name(), name())).getUser();
        String token = login(name());

        assertThat(role.getRole().getGrantsList()).containsExactly(keys(name() + "/"));
        assertThat(user.getRolesList()).containsExactly(name());
        assertThat(user.getHasPassword()).isTrue();
        assertThat(user.getCreatedAtMs()).isPositive();
        assertThat(token).matches("sto_[A-Za-z0-9_-]{43}");
        put(token, name() + "/a");
        assertRefused(ErrorCode.PERMISSION_DENIED, () -> put(token, "other"));
        assertRefused(ErrorCode.PERMISSION_DENIED, () -> put("", name() + "/a"));
    }

    @Test
    void whoAmIReturnsTheCallersIdentity() {
        access().changeUser(user(name(), "reader"));

        WhoAmIResponse user = access(login(name())).whoAmI(WhoAmIRequest.getDefaultInstance());
        WhoAmIResponse anonymous = access("").whoAmI(WhoAmIRequest.getDefaultInstance());

        assertThat(user.getPrincipal()).isEqualTo(name());
        assertThat(user.getRolesList()).containsExactly("reader");
        assertThat(user.getGrantsList()).hasSize(4);
        assertThat(user.getExpiresAtMs()).isGreaterThan(System.currentTimeMillis());
        assertThat(user.getMode()).isEqualTo(AccessMode.ACCESS_MODE_ENFORCE);
        assertThat(anonymous.getPrincipal()).isEqualTo("anonymous");
        assertThat(anonymous.getRolesList()).isEmpty();
    }

    @Test
    void aTokenIsShownOnceAndNothingWorksWithItOnceItIsRevoked() {
        CreateTokenResponse made = access().createToken(CreateTokenRequest.newBuilder()
                .setName(name())
                .addRoles("writer")
                .build());
        put(made.getSecret(), name());

        assertThat(made.getSecret()).startsWith("stt_");
        assertThat(made.getToken().getCreatedBy()).isEqualTo("root");
        assertThat(access().listTokens(ListTokensRequest.getDefaultInstance()).getTokensList())
                .contains(made.getToken());
        assertThat(access(made.getSecret())
                        .whoAmI(WhoAmIRequest.getDefaultInstance())
                        .getPrincipal())
                .isEqualTo("token:" + name());

        access().revokeToken(RevokeTokenRequest.newBuilder().setName(name()).build());

        assertRefused(ErrorCode.UNAUTHENTICATED, () -> put(made.getSecret(), name()));
        assertRefused(
                ErrorCode.TOKEN_NOT_FOUND,
                () -> access().revokeToken(
                                RevokeTokenRequest.newBuilder().setName(name()).build()));
    }

    @Test
    void aDeletedRoleIsUnassignedAndRecreatingItAssignsNothing() {
        access().changeRole(role(name()));
        access().changeUser(user(name(), name(), "reader"));
        access().createToken(CreateTokenRequest.newBuilder()
                .setName(name())
                .addRoles(name())
                .build());

        access().deleteRole(DeleteRoleRequest.newBuilder().setName(name()).build());
        access().changeRole(role(name()));

        assertThat(find(name()).getRolesList()).containsExactly("reader");
        assertThat(access().listTokens(ListTokensRequest.getDefaultInstance()).getTokensList())
                .filteredOn(token -> token.getName().equals(name()))
                .allSatisfy(token -> assertThat(token.getRolesList()).isEmpty());
        assertRefused(ErrorCode.PERMISSION_DENIED, () -> put(login(name()), name()));
    }

    @Test
    void aNewPasswordOrADeletionRevokesTheLoginsOfAUser() {
        access().changeUser(user(name(), "writer"));
        String first = login(name());
        put(first, name());

        access().changeUser(ChangeUserRequest.newBuilder()
                .setName(name())
                .setPassword("another password")
                .build());

        assertRefused(ErrorCode.UNAUTHENTICATED, () -> put(first, name()));
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> login(name()));

        access().changeUser(ChangeUserRequest.newBuilder()
                .setName(name())
                .setPassword(PASSWORD)
                .build());
        String second = login(name());
        access().deleteUser(DeleteUserRequest.newBuilder().setName(name()).build());

        assertRefused(ErrorCode.UNAUTHENTICATED, () -> put(second, name()));
    }

    @Test
    void changingOnesOwnPasswordNeedsNoPermission() {
        access().changeUser(user(name()));
        String first = login(name());
        ChangePasswordRequest change = ChangePasswordRequest.newBuilder()
                .setUser(name())
                .setPassword(PASSWORD)
                .setNewPassword("another password")
                .build();

        access("").changePassword(change);

        assertRefused(ErrorCode.UNAUTHENTICATED, () -> put(first, name()));
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> access("").changePassword(change));
        access("")
                .login(LoginRequest.newBuilder()
                        .setUser(name())
                        .setPassword("another password")
                        .build());
        assertRefused(
                ErrorCode.INVALID_ARGUMENT,
                () -> access("")
                        .changePassword(
                                change.toBuilder().setNewPassword("short").build()));
    }

    @Test
    void manyShortLoginsDoNotEvictOneThatIsInUse() {
        access().changeUser(user(name(), "writer"));
        String inUse = login(name());
        String abandoned = login(name());

        for (int i = 0; i < Limits.LOGINS_PER_USER; i++) {
            login(name());
            if (i % 25 == 0) {
                put(inUse, name());
            }
        }

        put(inUse, name());
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> put(abandoned, name()));
    }

    @Test
    void aLogoutRevokesOnlyThatLogin() {
        access().changeUser(user(name(), "writer"));
        String first = login(name());
        String second = login(name());

        access(first).logout(LogoutRequest.getDefaultInstance());

        assertRefused(ErrorCode.UNAUTHENTICATED, () -> put(first, name()));
        put(second, name());
    }

    @Test
    void aClientThatRepeatsAnOldPasswordDoesNotDelayTheRightOne() {
        access().changeUser(user(name()));
        LoginRequest old =
                LoginRequest.newBuilder().setUser(name()).setPassword("old").build();
        for (int i = 0; i < 10; i++) {
            assertRefused(ErrorCode.UNAUTHENTICATED, () -> access("").login(old));
        }

        assertThat(login(name())).isNotEmpty();
    }

    @Test
    void wrongPasswordsInARowMakeTheNextTryWait() {
        access().changeUser(user(name()));
        LoginRequest wrong =
                LoginRequest.newBuilder().setUser(name()).setPassword("wrong").build();
        for (int i = 0; i < 3; i++) {
            LoginRequest guess = wrong.toBuilder().setPassword("guess " + i).build();
            assertRefused(ErrorCode.UNAUTHENTICATED, () -> access("").login(guess));
        }

        assertThat(catchThrowable(() -> access("").login(wrong)))
                .isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
                    assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.LOGIN_SLOWED);
                    assertThat(GrpcErrors.fromGrpc(failure).details()).containsKey("retry_after_ms");
                });
    }

    @Test
    void invalidRequestsAreRejectedWithAReason() {
        access().changeUser(user(name()));

        assertRefused(ErrorCode.USER_EXISTS, () -> access().changeUser(user(name())));
        assertRefused(ErrorCode.ROLE_NOT_FOUND, () -> access().changeUser(user(name() + "2", "no-such-role")));
        assertRefused(ErrorCode.INVALID_ARGUMENT, () -> access().changeUser(user("no spaces")));
        assertRefused(
                ErrorCode.INVALID_ARGUMENT,
                () -> access().changeUser(user(name() + "3").toBuilder()
                        .setPassword("short")
                        .build()));
        assertRefused(
                ErrorCode.USER_NOT_FOUND,
                () -> access().changeUser(
                                ChangeUserRequest.newBuilder().setName("nobody").build()));
        assertRefused(ErrorCode.ROLE_EXISTS, () -> access().changeRole(role("reader")));
        assertRefused(
                ErrorCode.ROLE_EXISTS,
                () -> access().deleteRole(DeleteRoleRequest.newBuilder()
                        .setName("administrator")
                        .build()));
        assertRefused(
                ErrorCode.TOO_LARGE,
                () -> access().changeRole(ChangeRoleRequest.newBuilder()
                        .setName(name())
                        .setCreate(true)
                        .addAllAddGrants(IntStream.rangeClosed(0, Limits.GRANTS_PER_ROLE)
                                .mapToObj(i -> keys("k" + i))
                                .toList())
                        .build()));
    }

    @Test
    void theLastAdministratorCannotRemoveItself() {
        assertRefused(
                ErrorCode.LAST_ADMINISTRATOR,
                () -> access().deleteUser(
                                DeleteUserRequest.newBuilder().setName("root").build()));
        assertRefused(
                ErrorCode.LAST_ADMINISTRATOR,
                () -> access().changeUser(ChangeUserRequest.newBuilder()
                        .setName("root")
                        .addRemoveRoles("administrator")
                        .build()));
    }

    @Test
    void aCheckNamesTheDecidingGrantOrTheMissingPermission() {
        access().changeRole(role(name()));
        access().changeUser(user(name(), name()));
        String token = login(name());
        CheckAccessRequest.Builder request = CheckAccessRequest.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .setAction(AccessAction.ACCESS_ACTION_WRITE)
                .setNames(keys(name() + "/a").getNames());

        CheckAccessResponse allowed = access(token).checkAccess(request.build());
        CheckAccessResponse refused = access(token)
                .checkAccess(request.clone().setNames(keys("x").getNames()).build());

        assertThat(allowed.getAllowed()).isTrue();
        assertThat(allowed.getDeciding(0).getRole()).isEqualTo(name());
        assertThat(allowed.getDeciding(0).getGrant()).isEqualTo(keys(name()));
        assertThat(refused.getAllowed()).isFalse();
        assertThat(refused.getReason()).contains("write of keys \"x\"…");
        assertThat(access().checkAccess(request.clone().setPrincipal(name()).build()))
                .isEqualTo(allowed);
        assertRefused(
                ErrorCode.PERMISSION_DENIED,
                () -> access(token)
                        .checkAccess(request.clone().setPrincipal("root").build()));
    }

    @Test
    void listingUsersNeedsReadPermission() {
        access().changeUser(user(name(), "writer"));
        String token = login(name());

        assertRefused(
                ErrorCode.PERMISSION_DENIED, () -> access(token).listUsers(ListUsersRequest.getDefaultInstance()));
        assertRefused(ErrorCode.PERMISSION_DENIED, () -> access(token).changeUser(user("eve", "administrator")));
        assertRefused(
                ErrorCode.PERMISSION_DENIED,
                () -> access(token).setAccessMode(SetAccessModeRequest.getDefaultInstance()));
        assertThat(access().accessStatus(AccessStatusRequest.getDefaultInstance())
                        .getRefused())
                .isPositive();
        List<AccessRole> roles =
                access().listRoles(ListRolesRequest.getDefaultInstance()).getRolesList();
        assertThat(roles.subList(0, 4)).allMatch(AccessRole::getBuiltIn);
    }

    private AccessUser find(String user) {
        return access().listUsers(ListUsersRequest.getDefaultInstance()).getUsersList().stream()
                .filter(other -> other.getName().equals(user))
                .findFirst()
                .orElseThrow();
    }
}
