package dev.store.server.regions;

import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.Quota;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetupApplyRequest;
import dev.store.api.v1.SetupApproval;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupExportRequest;
import dev.store.api.v1.SetupGrpc;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.api.v1.SetupPlanRequest;
import dev.store.api.v1.SetupPlanResponse;
import dev.store.api.v1.SetupRole;
import dev.store.api.v1.SetupUser;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the export, plan and application of a setup. Region eu enforces access control. */
@Tag("slow")
class SetupTest extends TwoRegions {
    private static final Grant READ = Grant.newBuilder()
            .setKind(AccessKind.ACCESS_KIND_KEYS)
            .addActions(AccessAction.ACCESS_ACTION_READ)
            .build();

    private TestAccessControl access;

    @BeforeEach
    void enforce() {
        access = TestAccessControl.enforce(eu.cluster.node(0));
        eu.access = access;
    }

    private SetupGrpc.SetupBlockingStub as(String token) {
        return SetupGrpc.newBlockingStub(access.as(token));
    }

    /** A caller that manages the service pay, and has these actions on the group pay. */
    private SetupGrpc.SetupBlockingStub team(AccessAction... actions) {
        Grant.Builder group = Grant.newBuilder()
                .setNamespace(eu.namespace)
                .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                .addAllActions(List.of(actions))
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("pay")));
        access.role(
                        "team",
                        group.build(),
                        group.setKind(AccessKind.ACCESS_KIND_SERVICES)
                                .clearActions()
                                .addActions(AccessAction.ACCESS_ACTION_READ)
                                .addActions(AccessAction.ACCESS_ACTION_MANAGE)
                                .build())
                .token("team", "team");
        return as("team");
    }

    private static SetupItem role(String name, Grant... grants) {
        return SetupItem.newBuilder()
                .setName(name)
                .setRole(SetupRole.newBuilder().addAllGrants(List.of(grants)))
                .build();
    }

    private static SetupItem user(String name, String... roles) {
        return SetupItem.newBuilder()
                .setName(name)
                .setUser(SetupUser.newBuilder().addAllRoles(List.of(roles)))
                .build();
    }

    private SetupItem quota(long keys) {
        return SetupItem.newBuilder()
                .setNamespace(eu.namespace)
                .setQuota(Quota.newBuilder().setKeys(keys))
                .build();
    }

    private SetupItem rule(String group, boolean references) {
        return SetupItem.newBuilder()
                .setNamespace(eu.namespace)
                .setName(group)
                .setApproval(SetupApproval.newBuilder().setWithoutReferences(!references))
                .build();
    }

    private SetupItem policy(String service, String... failover) {
        return SetupItem.newBuilder()
                .setNamespace(eu.namespace)
                .setName(service)
                .setPolicy(ServicePolicy.newBuilder().setProtectPercent(10).addAllFailover(List.of(failover)))
                .build();
    }

    private static SetupPlanRequest.Builder wanted(SetupItem... items) {
        return SetupPlanRequest.newBuilder().addAllItems(List.of(items));
    }

    private static SetupApplyRequest planned(SetupGrpc.SetupBlockingStub setup, SetupPlanRequest.Builder wanted) {
        return SetupApplyRequest.newBuilder()
                .addAllChanges(setup.plan(wanted.build()).getChangesList())
                .addAllAllow(wanted.getAllowList())
                .build();
    }

    private static void apply(SetupGrpc.SetupBlockingStub setup, SetupPlanRequest.Builder wanted) {
        setup.apply(planned(setup, wanted));
    }

    /** A request that skips the plan. */
    private static SetupApplyRequest forged(SetupChange.Builder... changes) {
        return SetupApplyRequest.newBuilder()
                .addAllChanges(
                        Stream.of(changes).map(SetupChange.Builder::build).toList())
                .build();
    }

    private List<SetupItem> exported() {
        return as("root")
                .export(SetupExportRequest.newBuilder()
                        .setNamespace(eu.namespace)
                        .build())
                .getItemsList();
    }

    @Test
    void exportOfOneRegionMakesTheOtherEqualAndFailOverBack() {
        apply(
                as("root"),
                wanted(role("shop", READ), user("ann", "shop"), quota(50), rule("pay", true), policy("pay", "us")));
        List<SetupItem> all =
                as("root").export(SetupExportRequest.getDefaultInstance()).getItemsList();
        var other = SetupGrpc.newBlockingStub(us.channel());
        apply(other, wanted().addAllItems(all));

        assertThat(us.discovery().resolve(us.query("pay").build()).getPolicy().getFailoverList())
                .containsExactly("eu");
        refused(ErrorCode.APPROVAL_REQUIRED, () -> us.publish("pay/a", "a: 1"));
        assertThat(us.cluster.node(0).server().replica().access().rolesOf("ann"))
                .containsExactly("shop");
        SetupPlanResponse back = as("root")
                .plan(wanted().addAllItems(other.export(SetupExportRequest.getDefaultInstance())
                                .getItemsList())
                        .build());
        assertThat(back.getChangesList()).isEmpty();
        assertThat(back.getUnchanged()).isEqualTo(all.size());
    }

    @Test
    void planIsRefusedAsAWholeIfAnItemHasChangedAndCanBeRepeatedOtherwise() {
        SetupApplyRequest stale = planned(as("root"), wanted(policy("pay"), quota(50)));
        SetupApplyRequest other = planned(as("root"), wanted(quota(70)));
        long revision = as("root").apply(other).getHeader().getRevision();

        refused(ErrorCode.VERSION_CONFLICT, () -> as("root").apply(stale));
        assertThat(as("root").apply(other).getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
        assertThat(exported()).containsExactly(quota(70));
    }

    @Test
    void failureOfALaterNamespaceNamesTheOneThatWasChanged() {
        String first = eu.namespace;
        useNamespace(first + "-full");
        eu.publish("a/b", "a: 1");
        apply(as("root"), wanted(quota(1)));
        TestCluster.await(
                "the full quota",
                () -> catchThrowable(() -> eu.register(UUID.randomUUID().toString(), "1", "10.0.0.1")) != null);
        SetupItem later = rule("pay", true);
        useNamespace(first);

        assertThat(refused(
                        ErrorCode.QUOTA_EXCEEDED, () -> apply(as("root"), wanted(later, policy("pay"), role("last")))))
                .hasMessageEndingWith("the rules and policies of namespace " + first + " have been changed already");
        assertThat(exported()).containsExactly(policy("pay"));
        assertThat(eu.cluster.node(0).server().replica().access().roles()).doesNotContainKey("last");
        as("root")
                .apply(forged(
                        SetupChange.newBuilder().setBefore(quota(1).toBuilder().setNamespace(later.getNamespace()))));
    }

    @Test
    void onlyThePrunedKindsOfTheSelectedNamespaceAreDeleted() {
        SetupItem elsewhere =
                policy("old").toBuilder().setNamespace(eu.namespace + "-other").build();
        apply(as("root"), wanted(policy("old"), elsewhere, quota(50)));
        apply(as("root"), wanted(policy("pay")));
        assertThat(exported()).containsExactly(quota(50), policy("old"), policy("pay"));

        apply(
                as("root"),
                wanted(policy("pay"))
                        .setNamespace(eu.namespace)
                        .addPrune(SetupKind.SETUP_KIND_POLICY)
                        .addPrune(SetupKind.SETUP_KIND_ROLE));
        assertThat(exported()).containsExactly(quota(50), policy("pay"));
        assertThat(as("root").export(SetupExportRequest.getDefaultInstance()).getItemsList())
                .contains(elsewhere);
    }

    @Test
    void teamChangesItsOwnItemsButNeverGetsAPartForTheWhole() {
        var team = team(AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_MANAGE);
        apply(team, wanted(policy("pay"), rule("pay", false)));

        for (SetupItem foreign : List.of(
                policy("theirs"),
                rule("theirs", false),
                rule("pay", true),
                quota(1),
                role("mine", READ),
                user("me", "administrator"))) {
            refused(ErrorCode.PERMISSION_DENIED, () -> team.plan(wanted(foreign).build()));
            refused(
                    ErrorCode.PERMISSION_DENIED,
                    () -> team.apply(forged(SetupChange.newBuilder().setAfter(foreign))));
        }
        refused(
                ErrorCode.PERMISSION_DENIED,
                () -> team.export(SetupExportRequest.newBuilder()
                        .setNamespace(eu.namespace)
                        .build()));
        refused(
                ErrorCode.PERMISSION_DENIED,
                () -> team.plan(wanted().setNamespace(eu.namespace)
                        .addPrune(SetupKind.SETUP_KIND_POLICY)
                        .setCompareOnly(true)
                        .build()));
        assertThat(exported()).containsExactly(rule("pay", false), policy("pay"));
    }

    @Test
    void removingOrNarrowingAnApprovalRuleNeedsOverride() {
        apply(as("root"), wanted(rule("pay", true)));
        SetupApplyRequest removal = forged(SetupChange.newBuilder().setBefore(rule("pay", true)));
        var manager = team(AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_MANAGE);

        refused(ErrorCode.PERMISSION_DENIED, () -> manager.apply(removal));
        refused(ErrorCode.PERMISSION_DENIED, () -> apply(manager, wanted(rule("pay", false))));
        refused(
                ErrorCode.VERSION_CONFLICT,
                () -> manager.apply(forged(SetupChange.newBuilder().setAfter(rule("pay", false)))));
        team(AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_MANAGE, AccessAction.ACCESS_ACTION_OVERRIDE)
                .apply(removal);
        assertThat(exported()).isEmpty();
    }

    @Test
    void ruleThatLeavesReferencesUnreviewedMustBeAllowed() {
        eu.publish("shared/a.yaml", "fee: 1");
        eu.publish("pay/a.yaml", "fee: ${shared/a.yaml:fee}");

        refused(ErrorCode.UNSAFE_CHANGE, () -> apply(as("root"), wanted(rule("pay", false))));
        assertThat(planned(as("root"), wanted(rule("pay", false), rule("shared", false)))
                        .getChangesList())
                .hasSize(2);
        apply(as("root"), wanted(rule("pay", false)).addAllow("unreviewed-references"));
        assertThat(exported()).containsExactly(rule("pay", false));
    }

    @Test
    void lastAdministratorStaysAndNothingElseOfThatPlanIsApplied() {
        Grant.Builder administer = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_ACCESS)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .addActions(AccessAction.ACCESS_ACTION_WRITE);
        SetupItem admin = role("admin", administer.build());
        apply(as("root"), wanted(admin));
        access.token("root", "admin", "operator");
        try {
            // A new user has no password, so it cannot take over.
            refused(
                    ErrorCode.LAST_ADMINISTRATOR,
                    () -> as("root")
                            .plan(wanted(role("admin"), user("heir", "administrator"))
                                    .build()));
            refused(
                    ErrorCode.LAST_ADMINISTRATOR,
                    () -> as("root")
                            .apply(forged(
                                    SetupChange.newBuilder().setAfter(policy("pay")),
                                    SetupChange.newBuilder().setBefore(admin).setAfter(role("admin")))));
            assertThat(exported()).isEmpty();
        } finally {
            access.token("root", "administrator");
        }
    }

    @Test
    void userKeepsItsPasswordUntilItIsDeletedWithItsLogins() {
        var accounts = AccessGrpc.newBlockingStub(eu.channel());
        accounts.changeUser(ChangeUserRequest.newBuilder()
                .setName("bob")
                .setCreate(true)
                .setPassword("a long password")
                .build());
        apply(as("root"), wanted(user("bob", "reader")));
        String token = accounts.login(LoginRequest.newBuilder()
                        .setUser("bob")
                        .setPassword("a long password")
                        .build())
                .getToken();
        assertThat(as("root").export(SetupExportRequest.getDefaultInstance()).getItemsList())
                .contains(user("bob", "reader"));

        as("root").apply(forged(SetupChange.newBuilder().setBefore(user("bob", "reader"))));
        apply(as("root"), wanted(user("bob", "reader")));
        Metadata headers = new Metadata();
        headers.put(Authorizer.AUTHORIZATION, "Bearer " + token);
        var old = AccessGrpc.newBlockingStub(eu.cluster.node(0).channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
        refused(ErrorCode.UNAUTHENTICATED, () -> old.accessStatus(AccessStatusRequest.getDefaultInstance()));
    }

    @Test
    void roleIsNotDeletedWhileATokenOrARemainingUserHasIt() {
        apply(as("root"), wanted(role("held"), user("holder", "held")));
        SetupChange.Builder deletion = SetupChange.newBuilder().setBefore(role("held"));
        SetupChange.Builder leave =
                SetupChange.newBuilder().setBefore(user("holder", "held")).setAfter(user("holder"));
        access.token("program", "held");

        assertThat(refused(ErrorCode.UNSAFE_CHANGE, () -> as("root").apply(forged(deletion))))
                .hasMessageContaining("user holder");
        assertThat(refused(ErrorCode.UNSAFE_CHANGE, () -> as("root").apply(forged(deletion, leave))))
                .hasMessageContaining("token program");
        access.revoke("program");
        as("root").apply(forged(deletion, leave));
        refused(ErrorCode.ROLE_NOT_FOUND, () -> apply(as("root"), wanted(user("holder", "held"))));
    }

    @Test
    void changeOfAPolicyCannotEndAnActiveFailover() {
        eu.register("spare", "1", "10.0.0.3");
        SetupItem spare = policy("spare").toBuilder()
                .setPolicy(ServicePolicy.newBuilder().addStandbyFor("pay"))
                .build();
        assertThat(as("root")
                        .plan(wanted(policy("pay", "service:spare"), spare).build())
                        .getWarningsList())
                .isEmpty();
        apply(as("root"), wanted(policy("pay", "service:spare"), spare));
        eu.awaitCalled("pay", "10.0.0.3");

        apply(as("root"), wanted(policy("pay", "service:spare", "us")));
        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.0.0.3");
        TestCluster.await(
                "the stored failover",
                () -> catchThrowable(() -> as("root").plan(wanted(policy("pay")).build())) != null);

        for (String service : List.of("pay", "spare")) {
            assertThatThrownBy(() -> apply(as("root"), wanted(policy(service))))
                    .hasMessageContaining("the callers of pay get the instances of");
        }
        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.0.0.3");
    }
}
