package dev.store.raft.keyspace;

import static dev.store.raft.keyspace.Commands.delete;
import static dev.store.raft.keyspace.Commands.grant;
import static dev.store.raft.keyspace.Commands.key;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.put;
import static dev.store.raft.keyspace.Commands.revoke;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that leases, Consul sessions and operation ids belong to the team that created them. A team consists of the
 * principals that have the same roles.
 */
class OwnershipTest {
    private static final String DENIED = "PERMISSION_DENIED";
    private static final String SESSION = ".consul/session/1";

    private final MemoryStore rows = new MemoryStore();
    private TestKeyspace store = new TestKeyspace(rows);

    @BeforeEach
    void twoTeamsThatShareTheRoleForSessions() {
        store.level = OldLevels.OWNERSHIP;
        user("root", "administrator");
        role("a", prefix("a/"));
        role("b", prefix("b/"));
        role("sessions", prefix(".consul/session/"));
        user("alice", "a", "sessions");
        user("bob", "b", "sessions");
        mode(AccessMode.ACCESS_MODE_ENFORCE);
    }

    @Test
    void anotherTeamNeitherRevokesAnEmptyLeaseNorAttachesToItAlsoAfterARestart() {
        allowed("alice", grant(5, 60_000));
        restart();

        denied("bob", revoke(5));
        denied("bob", put("b/x", "1", 5));
        denied("bob", put(SESSION, "1", 5));
        allowed("alice", put("a/x", "1", 5));
        allowed("alice", revoke(5));
    }

    @Test
    void anotherTeamNeitherDestroysNorRewritesASession() {
        allowed("alice", grant(5, 60_000));
        allowed("alice", put(SESSION, "{}", 5));

        denied("bob", revoke(5));
        denied("bob", put(SESSION, "forged"));
        denied("bob", delete(key(SESSION)));
        denied("bob", delete(prefix(".consul/session/")));
        allowed("bob", put(".consul/session/0", "own"));
        allowed("root", delete(key(SESSION)));
    }

    @Test
    void administratorsAndSuccessorsWithTheSameRolesStandInForTheOwner() {
        for (long id = 1; id <= 3; id++) {
            allowed("alice", grant(id, 60_000));
        }
        user("alice");
        user("rotated", "a", "sessions");

        allowed("rotated", put("a/x", "1", 1));
        allowed("rotated", revoke(1));
        allowed("root", revoke(2));
        denied("bob", revoke(3));
        allowed("system:job", revoke(3));
    }

    @Test
    void aProgramThatSharesOneRoleActsWithinThatRole() {
        user("sidecar", "a", "b");
        allowed("alice", grant(5, 60_000));

        denied("sidecar", put("b/x", "1", 5));
        allowed("sidecar", put("a/x", "1", 5));
        denied("sidecar", put("b/x", "1", 5));
        allowed("sidecar", revoke(5));
    }

    @Test
    void aRoleWithTheSameGrantsIsAnotherTeam() {
        role("rival", prefix("a/"));
        user("carol", "rival", "sessions");
        allowed("alice", grant(5, 60_000));
        allowed("alice", put("a/x", "1", 5));

        denied("carol", revoke(5));
    }

    @Test
    void rolesFromAnIdentityProviderIdentifyTheTeam() {
        allowed("idp:k8s:pod-1", grant(5, 60_000).toBuilder().addRoles("a").build());

        denied("idp:k8s:pod-2", revoke(5).toBuilder().addRoles("b").build());
        allowed("idp:k8s:pod-3", revoke(5).toBuilder().addRoles("a").build());
    }

    @Test
    void aLeaseFromBeforeTheUpgradeIsDecidedByItsKeys() {
        store.level = OldLevels.ACCESS;
        allowed("root", grant(5, 60_000));
        store.level = OldLevels.OWNERSHIP;

        allowed("alice", put("a/x", "1", 5));
        denied("bob", revoke(5));
        allowed("alice", revoke(5));
    }

    @Test
    void anAnonymousCallerOwnsALeaseOnlyIfAccessControlWasEnforced() {
        user("anonymous", "a");
        allowed("", grant(5, 60_000));
        mode(AccessMode.ACCESS_MODE_OBSERVE);
        allowed("", grant(6, 60_000));
        mode(AccessMode.ACCESS_MODE_ENFORCE);

        denied("bob", revoke(5));
        allowed("", revoke(5));
        allowed("bob", put("b/x", "1", 6));
    }

    @Test
    void anErrorDoesNotNameTheNamespaceOfAForeignLease() {
        allowed("root", grant(5, 60_000).toBuilder().setNamespace("secret").build());

        for (Command command : List.of(revoke(5), put("b/x", "1", 5))) {
            CommandResult result = apply("bob", command);
            assertThat(result.getFailure().getCode()).isEqualTo("LEASE_NOT_FOUND");
            assertThat(result.toString()).doesNotContain("secret");
        }
    }

    @Test
    void observeModeAppliesTheCommandAndReportsTheDenialWithoutStoringIt() {
        mode(AccessMode.ACCESS_MODE_OBSERVE);
        assertThat(apply("alice", grant(5, 60_000)).hasObservedDenial()).isFalse();
        Command foreign = Commands.as(9, 1, put("b/x", "1", 5));

        assertThat(apply("bob", foreign).getObservedDenial().getCode()).isEqualTo(DENIED);
        assertThat(store.value("b/x")).contains("1");
        mode(AccessMode.ACCESS_MODE_OFF);
        assertThat(apply("bob", foreign).hasObservedDenial()).isFalse();
    }

    @Test
    void twoTeamsThatNameTheSameOperationEachGetTheirOwnResponseOnce() {
        CommandResult ofAlice = apply("alice", Commands.as(9, 1, put("a/x", "1")));
        CommandResult ofBob = apply("bob", Commands.as(9, 1, put("b/x", "2")));
        restart();

        assertThat(store.value("b/x")).contains("2");
        assertThat(apply("alice", Commands.as(9, 1, put("a/x", "1")))).isEqualTo(ofAlice);
        assertThat(apply("bob", Commands.as(9, 1, put("b/x", "2"))))
                .isEqualTo(ofBob)
                .isNotEqualTo(ofAlice);
    }

    @Test
    void anotherTeamCannotAcknowledgeOperations() {
        allowed("alice", Commands.as(9, 1, put("a/x", "1")));
        Command.Builder ahead = Commands.as(9, 500, put("b/x", "1")).toBuilder();
        ahead.getOperationBuilder().setAcknowledgedBelow(500);
        allowed("bob", ahead.build());

        allowed("alice", Commands.as(9, 2, put("a/x", "2")));
    }

    @Test
    void aRetryIsRecognizedAfterTheUpgradeAndAfterARotation() {
        Command first = Commands.as(9, 1, put("a/x", "1"));
        Command second = Commands.as(9, 2, put("a/x", "2"));
        store.level = OldLevels.ACCESS;
        CommandResult before = apply("alice", first);
        store.level = OldLevels.OWNERSHIP;
        user("rotated", "a", "sessions");

        assertThat(apply("alice", first)).isEqualTo(before);
        CommandResult after = apply("alice", second);
        assertThat(apply("rotated", second)).isEqualTo(after);
    }

    @Test
    void aSharedBuiltInRoleDoesNotShareOperations() {
        user("one", "writer");
        user("two", "writer");
        allowed("one", Commands.as(9, 1, put("x", "1")));
        allowed("two", Commands.as(9, 1, put("y", "2")));

        assertThat(store.value("y")).contains("2");
    }

    @Test
    void anExactKeyGrantCoversItsConsulCompanionKeysFromThisLevelOn() {
        role("exact", key("db"));
        user("carol", "exact");
        store.level = OldLevels.ACCESS;
        denied("carol", put("db\0consul/meta", "1 0"));
        store.level = OldLevels.OWNERSHIP;

        allowed("carol", put("db\0consul/meta", "1 0"));
        denied("carol", put("db\0a", "1"));
        denied("carol", delete(Commands.span("db\0consul/", "dc")));
    }

    private void restart() {
        store = new TestKeyspace(rows);
        store.level = OldLevels.OWNERSHIP;
    }

    private void allowed(String principal, Command command) {
        assertThat(apply(principal, command).getFailure().getMessage()).isEmpty();
    }

    private void denied(String principal, Command command) {
        assertThat(apply(principal, command).getFailure().getCode()).isEqualTo(DENIED);
    }

    private CommandResult apply(String principal, Command command) {
        return store.apply(command.toBuilder().setPrincipal(principal).build());
    }

    private void role(String name, KeySelector keys) {
        Grant.Builder grant = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                .setNames(keys);
        store(RecordKind.ROLE, AccessRoleRecord.newBuilder().addGrants(grant).build(), name);
    }

    private void user(String name, String... roles) {
        store(
                RecordKind.USER,
                AccessUserRecord.newBuilder()
                        .addAllRoles(List.of(roles))
                        .setPasswordHash("hash")
                        .build(),
                name);
    }

    private void mode(AccessMode mode) {
        store(
                RecordKind.ACCESS_MODE,
                AccessModeRecord.newBuilder().setMode(mode).build());
    }

    private void store(RecordKind kind, MessageLite value, String... parts) {
        Put.Builder put = Put.newBuilder().setKey(RecordKey.of(kind, parts)).setValue(value.toByteString());
        allowed(
                "root",
                Command.newBuilder().setArea(Area.AREA_RECORDS).setPut(put).build());
    }
}
