package dev.store.cli.demo;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.DeleteRoleRequest;
import dev.store.api.v1.DeleteUserRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.api.v1.SetQuotaRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The sample users, roles, token and quota. They give no access to the cluster: the users have no password, and the
 * token's secret is discarded. Their names start with {@code demo-}, because all namespaces share these names.
 */
final class SampleAccess {
    private static final String PAYMENTS = "demo-payments";
    private static final String READER = "demo-reader";
    private static final String DEPLOYER = "demo-deployer";
    private static final String TOKEN = "demo-deploy-pipeline";
    private static final Map<String, List<String>> USERS = Map.of(
            "demo-payments-team", List.of(PAYMENTS, READER),
            "demo-support-team", List.of(READER),
            "demo-on-call", List.of(DEPLOYER, READER));

    private SampleAccess() {}

    static void fill(SampleCalls calls) {
        clear(calls);
        AccessKind keys = AccessKind.ACCESS_KIND_KEYS;
        AccessKind services = AccessKind.ACCESS_KIND_SERVICES;
        AccessKind configuration = AccessKind.ACCESS_KIND_CONFIGURATION;
        AccessKind locks = AccessKind.ACCESS_KIND_LOCKS;
        role(calls, READER, List.of(read(keys), read(services), read(configuration), read(locks)));
        role(calls, DEPLOYER, List.of(write(services, ""), write(configuration, "store.traffic/")));
        role(
                calls,
                PAYMENTS,
                List.of(
                        write(keys, "payments/"),
                        write(services, "payments"),
                        write(configuration, "payments/"),
                        write(locks, "payments/")));
        USERS.forEach((user, roles) -> calls.call(
                AccessGrpc.getChangeUserMethod(),
                ChangeUserRequest.newBuilder()
                        .setName(user)
                        .setCreate(true)
                        .setNoPassword(true)
                        .addAllAddRoles(roles)
                        .build()));
        calls.call(
                AccessGrpc.getCreateTokenMethod(),
                CreateTokenRequest.newBuilder()
                        .setName(TOKEN)
                        .addRoles(DEPLOYER)
                        .setTtlMs(Duration.ofDays(90).toMillis())
                        .build());
        quota(calls, Quota.newBuilder().setKeys(1_000_000).setBytes(1L << 30).setLeases(10_000));
    }

    static void clear(SampleCalls calls) {
        calls.callIgnoring(
                AccessGrpc.getRevokeTokenMethod(),
                RevokeTokenRequest.newBuilder().setName(TOKEN).build(),
                ErrorCode.TOKEN_NOT_FOUND);
        for (String user : USERS.keySet()) {
            calls.callIgnoring(
                    AccessGrpc.getDeleteUserMethod(),
                    DeleteUserRequest.newBuilder().setName(user).build(),
                    ErrorCode.USER_NOT_FOUND);
        }
        for (String role : List.of(PAYMENTS, READER, DEPLOYER)) {
            calls.callIgnoring(
                    AccessGrpc.getDeleteRoleMethod(),
                    DeleteRoleRequest.newBuilder().setName(role).build(),
                    ErrorCode.ROLE_NOT_FOUND);
        }
        quota(calls, Quota.newBuilder());
    }

    private static void quota(SampleCalls calls, Quota.Builder quota) {
        calls.call(
                QuotasGrpc.getSetQuotaMethod(),
                SetQuotaRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setQuota(quota)
                        .build());
    }

    private static void role(SampleCalls calls, String name, List<Grant.Builder> grants) {
        ChangeRoleRequest.Builder request =
                ChangeRoleRequest.newBuilder().setName(name).setCreate(true);
        grants.forEach(grant -> request.addAddGrants(grant.setNamespace(calls.namespace())));
        calls.call(AccessGrpc.getChangeRoleMethod(), request.build());
    }

    private static Grant.Builder read(AccessKind kind) {
        return Grant.newBuilder().setKind(kind).addActions(AccessAction.ACCESS_ACTION_READ);
    }

    private static Grant.Builder write(AccessKind kind, String prefix) {
        Grant.Builder grant = read(kind).addActions(AccessAction.ACCESS_ACTION_WRITE);
        return prefix.isEmpty()
                ? grant
                : grant.setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)));
    }
}
