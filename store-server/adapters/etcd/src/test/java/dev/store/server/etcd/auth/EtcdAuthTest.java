package dev.store.server.etcd.auth;

import static dev.store.server.etcd.EtcdStubs.bytes;
import static dev.store.server.etcd.EtcdStubs.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ListRolesRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.server.etcd.EtcdErrorAssertions;
import dev.store.server.etcd.EtcdStubs;
import dev.store.server.etcd.EtcdWatchCall;
import dev.store.server.etcd.OneEtcdNode;
import dev.store.server.etcd.v3.AlarmRequest;
import dev.store.server.etcd.v3.AuthDisableRequest;
import dev.store.server.etcd.v3.AuthEnableRequest;
import dev.store.server.etcd.v3.AuthGrpc;
import dev.store.server.etcd.v3.AuthRoleAddRequest;
import dev.store.server.etcd.v3.AuthRoleDeleteRequest;
import dev.store.server.etcd.v3.AuthRoleGetRequest;
import dev.store.server.etcd.v3.AuthRoleGrantPermissionRequest;
import dev.store.server.etcd.v3.AuthRoleListRequest;
import dev.store.server.etcd.v3.AuthRoleRevokePermissionRequest;
import dev.store.server.etcd.v3.AuthStatusRequest;
import dev.store.server.etcd.v3.AuthUserAddRequest;
import dev.store.server.etcd.v3.AuthUserChangePasswordRequest;
import dev.store.server.etcd.v3.AuthUserDeleteRequest;
import dev.store.server.etcd.v3.AuthUserGetRequest;
import dev.store.server.etcd.v3.AuthUserGrantRoleRequest;
import dev.store.server.etcd.v3.AuthUserListRequest;
import dev.store.server.etcd.v3.AuthUserRevokeRoleRequest;
import dev.store.server.etcd.v3.AuthenticateRequest;
import dev.store.server.etcd.v3.KVGrpc;
import dev.store.server.etcd.v3.LeaseGrantRequest;
import dev.store.server.etcd.v3.LeaseGrpc;
import dev.store.server.etcd.v3.LeaseLeasesRequest;
import dev.store.server.etcd.v3.LeaseRevokeRequest;
import dev.store.server.etcd.v3.LeaseTimeToLiveRequest;
import dev.store.server.etcd.v3.Permission;
import dev.store.server.etcd.v3.WatchCreateRequest;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests etcd's Auth service, including the error messages that etcd's clients compare. */
@Tag("slow")
class EtcdAuthTest extends OneEtcdNode {
    private static final String PASSWORD = "correct horse";
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    @BeforeEach
    void addRoot() {
        if (!etcd.auth()
                .userList(AuthUserListRequest.getDefaultInstance())
                .getUsersList()
                .contains("root")) {
            addUser("root");
            etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
            etcd.auth().userGrantRole(grant("root", "root"));
        }
    }

    /** Each test of this class starts with access control off. */
    @AfterEach
    void disable() {
        var _ = AccessGrpc.newBlockingStub(node.channel())
                .withInterceptors(credentials(tokenOf("root")))
                .setAccessMode(SetAccessModeRequest.getDefaultInstance());
    }

    @Test
    void permissionsAreEnforcedOnceAuthIsEnabled() {
        addUser(name);
        etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
        etcd.auth().roleGrantPermission(permission(name, Permission.Type.READWRITE, key(""), end()));
        etcd.auth().userGrantRole(grant(name, name));
        EtcdErrorAssertions.expect(
                () -> authenticate(name, PASSWORD),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: authentication is not enabled");

        var _ = etcd.auth().authEnable(AuthEnableRequest.getDefaultInstance());
        String token = authenticate(name, PASSWORD);
        KVGrpc.KVBlockingStub keys = as(token, etcd.kv());

        assertThat(keys.put(EtcdStubs.putOf(key("a"), "1").build()).hasHeader()).isTrue();
        EtcdErrorAssertions.expect(
                () -> keys.range(rangeOf("other").build()),
                Status.Code.PERMISSION_DENIED,
                "etcdserver: permission denied");
        EtcdErrorAssertions.expect(
                () -> etcd.kv().range(rangeOf(key("a")).build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: user name is empty");
        EtcdErrorAssertions.expect(
                () -> as("wrong", etcd.kv()).range(rangeOf(key("a")).build()),
                Status.Code.UNAUTHENTICATED,
                "etcdserver: invalid auth token");
        EtcdErrorAssertions.expect(
                () -> authenticate(name, "wrong password"),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: authentication failed, invalid user ID or password");
        EtcdErrorAssertions.expect(
                () -> as(token, etcd.auth()).userList(AuthUserListRequest.getDefaultInstance()),
                Status.Code.PERMISSION_DENIED,
                "etcdserver: permission denied");
        assertThat(as(token, etcd.auth())
                        .userGet(AuthUserGetRequest.newBuilder().setName(name).build())
                        .getRolesList())
                .containsExactly(name);
        assertThat(as(token, etcd.auth())
                        .roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build())
                        .getPermCount())
                .isEqualTo(1);
    }

    @Test
    void theUserRootCannotBeRemovedWhileAuthIsEnabled() {
        var _ = etcd.auth().authEnable(AuthEnableRequest.getDefaultInstance());
        AuthGrpc.AuthBlockingStub root = as(tokenOf("root"), etcd.auth());

        assertThat(root.authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled())
                .isTrue();
        EtcdErrorAssertions.expect(
                () -> root.userDelete(
                        AuthUserDeleteRequest.newBuilder().setName("root").build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid auth management");
        EtcdErrorAssertions.expect(
                () -> root.userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                        .setName("root")
                        .setRole("root")
                        .build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid auth management");
        EtcdErrorAssertions.expect(
                () -> root.roleDelete(
                        AuthRoleDeleteRequest.newBuilder().setRole("root").build()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid auth management");
        assertThat(root.authDisable(AuthDisableRequest.getDefaultInstance()).hasHeader())
                .isTrue();
        assertThat(etcd.auth()
                        .authStatus(AuthStatusRequest.getDefaultInstance())
                        .getEnabled())
                .isFalse();
    }

    @Test
    void onlyTheKeyGrantsOfARoleAreEtcdPermissions() {
        etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
        etcd.auth().roleGrantPermission(permission(name, Permission.Type.READ, "k", ""));
        etcd.auth().roleGrantPermission(permission(name, Permission.Type.WRITE, "k", ""));
        etcd.auth().roleGrantPermission(permission(name, Permission.Type.READ, "a", "\0"));
        etcd.auth().roleGrantPermission(permission(name, Permission.Type.READWRITE, "\0", "\0"));

        assertThat(etcd.auth()
                        .roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build())
                        .getPermList())
                .containsExactly(
                        permission(name, Permission.Type.READWRITE, "\0", "\0").getPerm(),
                        permission(name, Permission.Type.READ, "a", "\0").getPerm(),
                        permission(name, Permission.Type.WRITE, "k", "").getPerm());
        AuthRoleRevokePermissionRequest revoke = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(name)
                .setKey(ZERO)
                .setRangeEnd(ZERO)
                .build();
        assertThat(etcd.auth().roleRevokePermission(revoke).hasHeader()).isTrue();
        EtcdErrorAssertions.expect(
                () -> etcd.auth().roleRevokePermission(revoke),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: permission is not granted to the role");
        assertThat(AccessGrpc.newBlockingStub(node.channel())
                        .listRoles(ListRolesRequest.getDefaultInstance())
                        .getRolesList())
                .filteredOn(role -> role.getName().equals(name))
                .allSatisfy(role -> assertThat(role.getGrantsCount()).isEqualTo(2));
    }

    @Test
    void existingAndMissingUsersAndRolesGetEtcdErrors() {
        addUser(name);

        EtcdErrorAssertions.expect(
                () -> addUser(name), Status.Code.FAILED_PRECONDITION, "etcdserver: user name already exists");
        EtcdErrorAssertions.expect(() -> addUser(""), Status.Code.INVALID_ARGUMENT, "etcdserver: user name is empty");
        EtcdErrorAssertions.expect(
                () -> etcd.auth().userGrantRole(grant(name, "none")),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: role name not found");
        EtcdErrorAssertions.expect(
                () -> etcd.auth().userGrantRole(grant("no one", "root")),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: user name not found");
        EtcdErrorAssertions.expect(
                () -> etcd.auth()
                        .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                                .setName(name)
                                .setRole("root")
                                .build()),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: role is not granted to the user");
        EtcdErrorAssertions.expect(
                () -> etcd.auth()
                        .roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build()),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: role name already exists");
        assertThat(etcd.auth()
                        .roleList(AuthRoleListRequest.getDefaultInstance())
                        .getRolesList())
                .contains("root")
                .doesNotContain("administrator", "reader");
    }

    @Test
    void aUserWithoutAPasswordCannotAuthenticate() {
        var _ = AccessGrpc.newBlockingStub(node.channel())
                .changeUser(ChangeUserRequest.newBuilder()
                        .setName(name)
                        .setCreate(true)
                        .setNoPassword(true)
                        .build());
        var observed = AccessGrpc.newBlockingStub(node.channel())
                .setAccessMode(SetAccessModeRequest.newBuilder()
                        .setMode(AccessMode.ACCESS_MODE_OBSERVE)
                        .build());

        assertThat(observed.hasHeader()).isTrue();
        EtcdErrorAssertions.expect(
                () -> authenticate(name, ""),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: authentication failed, invalid user ID or password");
    }

    @Test
    void aWatchOutlivesManyLoginsOfItsUserButNotItsPassword() throws Exception {
        String token = enableWithUser();
        String root = tokenOf("root");
        EtcdWatchCall watch = new EtcdWatchCall(as(token, etcd.watch()));
        watch.create(WatchCreateRequest.newBuilder().setKey(bytes(key("a"))));

        for (int i = 0; i <= Limits.LOGINS_PER_USER; i++) {
            authenticate(name, PASSWORD);
        }
        as(root, etcd.kv()).put(EtcdStubs.putOf(key("a"), "1").build());
        assertThat(watch.nextEvent().getKv().getValue()).isEqualTo(bytes("1"));

        as(root, etcd.auth())
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName(name)
                        .setPassword("new")
                        .build());
        as(root, etcd.kv()).put(EtcdStubs.putOf(key("a"), "2").build());

        assertThat(watch.closed())
                .as("a status that makes clients log in again")
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .withMessageContaining("UNAVAILABLE: etcdserver: invalid auth token");
        assertThat(new EtcdWatchCall(as(token, etcd.watch())).closed())
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .withMessageContaining("UNAUTHENTICATED");
        assertThat(authenticate(name, "new")).isNotEqualTo(token);
    }

    @Test
    void leasesAreNotListedAndAlarmsNotDisarmedWithoutPermission() {
        String token = enableWithUser();
        LeaseGrpc.LeaseBlockingStub leases = as(token, etcd.leases());
        long lease = leases.leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
        as(tokenOf("root"), etcd.kv())
                .put(EtcdStubs.putOf("other", "1").setLease(lease).build());
        LeaseTimeToLiveRequest.Builder timeToLive =
                LeaseTimeToLiveRequest.newBuilder().setID(lease);

        assertThat(leases.leaseTimeToLive(timeToLive.build()).getGrantedTTL()).isEqualTo(600);
        assertDenied(() -> leases.leaseTimeToLive(timeToLive.setKeys(true).build()));
        assertDenied(() -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
        assertDenied(() -> as(token, etcd.maintenance())
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                        .build()));
        as(tokenOf("root"), etcd.leases())
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    @Test
    void theRoleRootTakesPermissionsAndAlwaysShowsAllKeys() {
        etcd.auth().roleGrantPermission(permission("root", Permission.Type.READ, "k", ""));

        assertThat(etcd.auth()
                        .roleGet(AuthRoleGetRequest.newBuilder().setRole("root").build())
                        .getPermList())
                .containsExactly(
                        permission("root", Permission.Type.READWRITE, "", "\0").getPerm());
    }

    /** Enables authentication, and returns the token of a new user who may use the keys of this test. */
    private String enableWithUser() {
        addUser(name);
        etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
        etcd.auth().roleGrantPermission(permission(name, Permission.Type.READWRITE, key(""), end()));
        etcd.auth().userGrantRole(grant(name, name));
        var _ = etcd.auth().authEnable(AuthEnableRequest.getDefaultInstance());
        return authenticate(name, PASSWORD);
    }

    private static void assertDenied(ThrowingCallable call) {
        EtcdErrorAssertions.expect(call, Status.Code.PERMISSION_DENIED, "etcdserver: permission denied");
    }

    private void addUser(String user) {
        var _ = etcd.auth()
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setPassword(PASSWORD)
                        .build());
    }

    private static AuthUserGrantRoleRequest grant(String user, String role) {
        return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    }

    private static AuthRoleGrantPermissionRequest permission(
            String role, Permission.Type type, String key, String end) {
        return AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(Permission.newBuilder()
                        .setPermType(type)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end)))
                .build();
    }

    private String authenticate(String user, String password) {
        return etcd.auth()
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    /** The user's token; empty while authentication is disabled. */
    private String tokenOf(String user) {
        try {
            return authenticate(user, PASSWORD);
        } catch (StatusRuntimeException e) {
            return "";
        }
    }

    private static <T extends AbstractStub<T>> T as(String token, T stub) {
        return stub.withInterceptors(credentials(token));
    }

    private static ClientInterceptor credentials(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
