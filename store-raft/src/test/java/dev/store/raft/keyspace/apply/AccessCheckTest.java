package dev.store.raft.keyspace.apply;

import static dev.store.raft.keyspace.Commands.bytes;
import static dev.store.raft.keyspace.Commands.compact;
import static dev.store.raft.keyspace.Commands.compare;
import static dev.store.raft.keyspace.Commands.delete;
import static dev.store.raft.keyspace.Commands.grant;
import static dev.store.raft.keyspace.Commands.key;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.put;
import static dev.store.raft.keyspace.Commands.putOp;
import static dev.store.raft.keyspace.Commands.rangeOp;
import static dev.store.raft.keyspace.Commands.revoke;
import static dev.store.raft.keyspace.Commands.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LockGuard;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.access.Credential;
import dev.store.raft.keyspace.Commands;
import dev.store.raft.keyspace.OldLevels;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.TestKeyspace;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that commands are authorized against the permissions at their position in the log. */
class AccessCheckTest {
    private static final ByteString HASH = bytes("0123456789abcdef0123456789abcdef");

    private final MemoryStore rows = new MemoryStore();
    private final TestKeyspace store = new TestKeyspace(rows);

    @BeforeEach
    void enforceAccessControl() {
        store.level = OldLevels.ACCESS;
        apply("", record(RecordKind.USER, user("administrator"), "root"));
        apply("", record(RecordKind.ACCESS_MODE, mode(AccessMode.ACCESS_MODE_ENFORCE)));
        role("app", AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_WRITE);
        apply("root", record(RecordKind.USER, user("app"), "alice"));
    }

    @Test
    void aUserChangesWhatItsRolesNameAndNothingElse() {
        assertThat(code(apply("alice", put("app/a", "1")))).isEmpty();
        assertThat(apply("alice", put("other", "1")).getFailure().getMessage())
                .isEqualTo("\"alice\" may not do this (expected: a role with write of keys \"other\" in namespace"
                        + " \"default\")");
        assertThat(code(apply("", put("app/a", "1")))).isEqualTo(ErrorCode.PERMISSION_DENIED.name());
        assertThat(store.value("app/a")).contains("1");
    }

    @Test
    void aRevokedPermissionDeniesAWriteThatWasSentEarlier() {
        Command late = as("alice", put("app/a", "late"));
        Command revoked = as("root", record(RecordKind.USER, user(), "alice"));

        List<CommandResult> results = store.applyAll(as("alice", put("app/a", "early")), revoked, late);

        assertThat(results).extracting(AccessCheckTest::code).containsExactly("", "", "PERMISSION_DENIED");
        assertThat(store.value("app/a")).contains("early");
    }

    @Test
    void eachOperationOfATransactionIsDecidedForItselfInBothBranches() {
        Txn.Builder allowed = Txn.newBuilder()
                .addCompares(compare(key("app/a"))
                        .setOperator(Compare.Operator.OPERATOR_EQUAL)
                        .setExists(false))
                .addThen(putOp("app/a", "1"));

        assertThat(code(apply("alice", txn(allowed.clone())))).isEmpty();
        assertThat(code(apply("alice", txn(allowed.clone().addOtherwise(putOp("other", "1"))))))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply("alice", txn(allowed.clone().addThen(rangeOp(prefix("")))))))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply(
                        "alice",
                        txn(allowed.clone()
                                .addCompares(compare(key("secret"))
                                        .setOperator(Compare.Operator.OPERATOR_EQUAL)
                                        .setValue(bytes("guess")))))))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply(
                        "alice",
                        txn(allowed.clone()
                                .addRequiredLocks(LockGuard.newBuilder()
                                        .setName("foreign")
                                        .setToken(1))))))
                .isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void aWriteOnlyCallerCannotReadThePreviousValue() {
        role("blind", AccessAction.ACCESS_ACTION_WRITE);
        apply("root", record(RecordKind.USER, user("blind"), "bob"));
        Put.Builder put = Put.newBuilder().setKey(bytes("app/a")).setValue(bytes("2"));

        assertThat(code(apply("bob", Commands.command(put)))).isEmpty();
        assertThat(code(apply("bob", Commands.command(put.clone().setReturnPrevious(true)))))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply("bob", delete(key("app/a"))))).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void revokingALeaseNeedsPermissionOnAllItsKeys() {
        apply("root", grant(5, 60_000));
        apply("root", put("secret", "1", 5));

        for (Command command : List.of(revoke(5), put("app/a", "1", 5))) {
            CommandResult refused = apply("alice", command);
            assertThat(code(refused)).isEqualTo("PERMISSION_DENIED");
            assertThat(refused.getFailure().getMessage()).contains("lease 5").doesNotContain("secret");
        }
        assertThat(code(apply("alice", grant(6, 60_000)))).isEmpty();
        assertThat(code(apply("alice", put("app/a", "1", 6)))).isEmpty();
        assertThat(code(apply("alice", put("app/b", "1", 6)))).isEmpty();
        assertThat(code(apply("alice", revoke(6)))).isEmpty();
        assertThat(store.get("app/b")).isEmpty();
    }

    @Test
    void anAttachmentByAnInternalJobInvalidatesTheAttachCache() {
        apply("alice", grant(6, 60_000));
        assertThat(code(apply("alice", put("app/a", "1", 6)))).isEmpty();
        apply("system:job", put("secret", "1", 6));

        assertThat(code(apply("alice", put("app/b", "1", 6)))).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void aReusedLeaseIdInvalidatesTheAttachCache() {
        apply("alice", grant(6, 60_000));
        apply("alice", put("app/a", "1", 6));
        apply("alice", revoke(6));

        Command both = put("secret", "1", 6).toBuilder()
                .addGrants(grant(6, 60_000).getGrantLease())
                .build();
        assertThat(code(apply("root", both))).isEmpty();

        assertThat(code(apply("alice", put("app/b", "1", 6)))).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void aStoredResultIsNotReturnedToAnotherCallerWithTheSameId() {
        apply("root", Commands.as(9, 1, delete(key("secret"))));

        assertThat(code(apply("alice", Commands.as(9, 1, delete(key("secret"))))))
                .isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void aRefusedOperationIsDoneOnceItIsAllowed() {
        Command operation = Commands.as(9, 1, put("app/a", "1"));
        assertThat(code(apply("carol", operation))).isEqualTo("PERMISSION_DENIED");

        apply("root", record(RecordKind.USER, user("writer"), "carol"));

        assertThat(code(apply("carol", operation))).isEmpty();
        assertThat(store.value("app/a")).contains("1");
    }

    @Test
    void anExpiredLoginChangesNothing() {
        login(store.wallTimeMs + 1_000);
        Command command = withLogin(put("app/a", "1"));

        assertThat(code(store.apply(command))).isEmpty();
        store.wallTimeMs += 1_000;
        assertThat(code(store.apply(command))).isEqualTo("UNAUTHENTICATED");
    }

    @Test
    void aRevokedLoginChangesNothing() {
        ByteString login = login(store.wallTimeMs + 60_000);
        Command command = withLogin(put("app/a", "1"));

        assertThat(code(store.apply(command))).isEmpty();
        apply(
                "root",
                Command.newBuilder()
                        .setArea(Area.AREA_RECORDS)
                        .setDelete(dev.store.api.v1.Delete.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(login)))
                        .build());
        assertThat(code(store.apply(command))).isEqualTo("UNAUTHENTICATED");
    }

    @Test
    void theLastAdministratorCannotRemoveItself() {
        assertThat(code(apply("root", record(RecordKind.USER, user(), "root")))).isEqualTo("LAST_ADMINISTRATOR");
        apply("root", record(RecordKind.USER, user("administrator"), "second"));
        assertThat(code(apply("root", record(RecordKind.USER, user(), "root")))).isEmpty();
    }

    @Test
    void anAdministratorWithoutPasswordCountsOnlyWhenItMakesTheChangeItself() {
        store.level = OldLevels.OWNERSHIP;
        apply("root", record(RecordKind.USER, user("administrator"), "boss"));

        assertThat(code(apply("root", record(RecordKind.USER, user(), "root")))).isEqualTo("LAST_ADMINISTRATOR");
        assertThat(code(apply("boss", record(RecordKind.USER, user(), "root")))).isEmpty();
        assertThat(code(apply("boss", record(RecordKind.ACCESS_MODE, mode(AccessMode.ACCESS_MODE_OFF)))))
                .isEmpty();
        assertThat(code(apply("", record(RecordKind.ACCESS_MODE, mode(AccessMode.ACCESS_MODE_ENFORCE)))))
                .isEqualTo("LAST_ADMINISTRATOR");
        assertThat(code(apply("boss", record(RecordKind.ACCESS_MODE, mode(AccessMode.ACCESS_MODE_ENFORCE)))))
                .isEmpty();
    }

    @Test
    void theLastPasswordOfAnAdministratorCannotBeRemovedByItsOwnLogin() {
        store.level = OldLevels.OWNERSHIP;
        apply(
                "root",
                record(
                        RecordKind.USER,
                        user("administrator").toBuilder()
                                .setPasswordHash("hash")
                                .build(),
                        "alice"));
        login(Long.MAX_VALUE);

        assertThat(code(store.apply(withLogin(record(RecordKind.USER, user("administrator"), "alice")))))
                .isEqualTo("LAST_ADMINISTRATOR");
        assertThat(code(store.apply(withLogin(record(RecordKind.USER, user(), "root")))))
                .isEmpty();
    }

    @Test
    void mappedRolesCountOnlyForIdentitiesOfProvidersAndFromTheirFeatureLevel() {
        Command mapped = put("other", "1").toBuilder().addRoles("writer").build();

        assertThat(code(apply("idp:k8s:web", mapped))).isEqualTo("PERMISSION_DENIED");
        store.level = OldLevels.OWNERSHIP;
        assertThat(code(apply("idp:k8s:web", mapped))).isEmpty();
        assertThat(code(apply("idp:k8s:web", put("other", "2")))).isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply("alice", mapped))).isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply("", mapped))).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void internalRecordsNeedThePermissionOfTheirResource() {
        ByteString instance = RecordKey.of(RecordKind.INSTANCE, "payments", "node", "1");

        assertThat(code(apply("alice", records(Put.newBuilder().setKey(instance)))))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply("alice", record(RecordKind.USER, user("administrator"), "alice"))))
                .isEqualTo("PERMISSION_DENIED");
        apply("root", record(RecordKind.USER, user("writer"), "alice"));
        assertThat(code(apply("alice", records(Put.newBuilder().setKey(instance)))))
                .isEmpty();
        assertThat(code(apply("alice", compact(1)))).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void aWriterMayCreateAServiceButNotSetItsPolicy() {
        apply("root", record(RecordKind.USER, user("writer"), "alice"));
        ByteString service = RecordKey.of(RecordKind.SERVICE, "payments");
        Txn.Builder known = Txn.newBuilder()
                .addCompares(compare(KeySelector.newBuilder().setKey(service).build())
                        .setOperator(Compare.Operator.OPERATOR_EQUAL)
                        .setExists(false));
        Put.Builder nothing = Put.newBuilder().setKey(service);

        assertThat(code(apply("alice", records(known.clone().addThen(op(nothing))))))
                .isEmpty();
        assertThat(code(apply("alice", records(nothing.clone().setKeepValue(true)))))
                .isEmpty();
        assertThat(code(apply("alice", records(nothing)))).isEqualTo("PERMISSION_DENIED");
        assertThat(code(apply(
                        "alice",
                        records(known.clone().addThen(op(nothing.clone().setValue(bytes("policy"))))))))
                .isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void whatWasStoredIsInForceAgainAfterARestart() {
        TestKeyspace again = new TestKeyspace(rows);
        again.level = OldLevels.ACCESS;

        assertThat(code(again.apply(as("alice", put("app/a", "1"))))).isEmpty();
        assertThat(code(again.apply(as("alice", put("other", "1"))))).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void entriesOfOlderFeatureLevelsAreNotAuthorized() {
        store.level = OldLevels.BOUNDED;

        assertThat(code(apply("", put("other", "1")))).isEmpty();
    }

    private void role(String name, AccessAction... actions) {
        Grant.Builder grant = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .addAllActions(List.of(actions))
                .setNames(prefix("app/"));
        apply(
                "root",
                record(
                        RecordKind.ROLE,
                        AccessRoleRecord.newBuilder().addGrants(grant).build(),
                        name));
    }

    private CommandResult apply(String principal, Command command) {
        return store.apply(as(principal, command));
    }

    /** Logs alice in, and returns the key of the login. */
    private ByteString login(long expiresAtMs) {
        ByteString key = RecordKey.numbered(RecordKey.of(RecordKind.LOGIN, "alice"), Credential.id(HASH));
        AccessLoginRecord login = AccessLoginRecord.newBuilder()
                .setHash(HASH)
                .setExpiresAtMs(expiresAtMs)
                .build();
        apply("root", records(Put.newBuilder().setKey(key).setValue(login.toByteString())));
        return key;
    }

    private static Command withLogin(Command command) {
        return as("alice", command).toBuilder()
                .setCredential(Credential.id(HASH))
                .build();
    }

    private static Command as(String principal, Command command) {
        return command.toBuilder().setPrincipal(principal).build();
    }

    private static Command record(RecordKind kind, MessageLite value, String... parts) {
        return records(Put.newBuilder().setKey(RecordKey.of(kind, parts)).setValue(value.toByteString()));
    }

    private static Command records(Put.Builder put) {
        return Command.newBuilder().setArea(Area.AREA_RECORDS).setPut(put).build();
    }

    private static Command records(Txn.Builder txn) {
        return Command.newBuilder().setArea(Area.AREA_RECORDS).setTxn(txn).build();
    }

    private static TxnOp op(Put.Builder put) {
        return TxnOp.newBuilder().setPut(put).build();
    }

    private static AccessUserRecord user(String... roles) {
        return AccessUserRecord.newBuilder().addAllRoles(List.of(roles)).build();
    }

    private static AccessModeRecord mode(AccessMode mode) {
        return AccessModeRecord.newBuilder().setMode(mode).build();
    }

    private static String code(CommandResult result) {
        return result.getFailure().getCode();
    }
}
