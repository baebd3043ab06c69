package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Put;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Credential;
import dev.store.raft.consensus.snapshot.RocksFormat;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.consensus.snapshot.StateRestore;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.ApprovalRuleRecord;
import dev.store.raft.v1.BackupLedger;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.records.RecordCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores revision 2 of a backup in which access control changes later, without a cluster. */
@Tag("slow")
class AccessRestoreTest {

    private static final Caller JOB = Caller.job("test");
    private static final ByteString KEY = ByteString.copyFromUtf8("db/url");
    private static final String FIRST = "shop/new-" + "0".repeat(32);
    private static final String SECOND = "shop/restored7-" + "1".repeat(32);

    @TempDir
    Path directory;

    private RecordedLog log;
    private Path target;
    private Archive archive;
    private ChangesUpload changes;
    private long timeMs = 10_000;

    /**
     * A restored data directory.
     *
     * @param founding the name of its snapshot, by which the founders recognize each other
     */
    private record Restored(
            AccessTable access, String value, String founding, AccessRestore.Carried carried, Path snapshot) {
        boolean accepts(String secret) {
            return access.credentials().find(Authorizer.hash(secret)) != null;
        }
    }

    @BeforeEach
    void save() throws IOException {
        log = new RecordedLog(directory);
        target = Files.createDirectory(directory.resolve("target"));
        log.append(
                timeMs,
                false,
                records()
                        .put(RecordKey.of(RecordKind.USER, "root"), user("old", "administrator"))
                        .put(RecordKey.of(RecordKind.USER, "bob"), user("old", "team"))
                        .put(RecordKey.of(RecordKind.ROLE, "team"), AccessRoleRecord.getDefaultInstance())
                        .put(RecordKey.of(RecordKind.TOKEN, "leaked"), token("leaked"))
                        .put(loginKey("kept"), login("kept"))
                        .put(loginKey("ended"), login("ended"))
                        .build()
                        .toBuilder());
        begin(FIRST, "");
        put("production");
        put("damaged");
    }

    @AfterEach
    void close() {
        log.close();
    }

    /** Continues the backup in another history, as a cluster does that was restored to the latest moment. */
    private void begin(String history, String parent) throws IOException {
        timeMs += 1_000;
        archive = new Archive(new DirectoryTarget(target), Envelope.PLAIN, history);
        changes = new ChangesUpload(archive, log, "", log.state.applied().index() + 1);
        log.saveSnapshot(archive, timeMs, FeatureLevel.NEWEST);
        BackupLedger.Builder ledger =
                BackupLedger.newBuilder().setParent(parent).setBeganMs(timeMs);
        archive.write("ledger-1", ledger.build().toByteArray());
    }

    private void upload(Command command) throws IOException {
        long before = log.state.revision();
        timeMs += 1_000;
        log.append(timeMs, false, command.toBuilder());
        assertThat(log.state.revision()).isEqualTo(before + 1);
        changes.upload(log.applied(), timeMs);
    }

    private void put(String value) throws IOException {
        upload(JOB.command()
                .setPut(Put.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)))
                .build());
    }

    private void revoke() throws IOException {
        upload(records().delete(RecordKey.of(RecordKind.TOKEN, "leaked")).build());
    }

    private void setMode(AccessMode mode) throws IOException {
        upload(records()
                .put(
                        RecordKey.of(RecordKind.ACCESS_MODE),
                        AccessModeRecord.newBuilder().setMode(mode).build())
                .build());
    }

    private static RecordCommand records() {
        return RecordCommand.by(JOB);
    }

    private static AccessUserRecord user(String password, String... roles) {
        return AccessUserRecord.newBuilder()
                .setPasswordHash(password)
                .addAllRoles(List.of(roles))
                .build();
    }

    private static AccessTokenRecord token(String secret) {
        return AccessTokenRecord.newBuilder().setHash(Authorizer.hash(secret)).build();
    }

    private static ByteString loginKey(String secret) {
        return RecordKey.numbered(RecordKey.of(RecordKind.LOGIN, "root"), Credential.id(Authorizer.hash(secret)));
    }

    private static AccessLoginRecord login(String secret) {
        return AccessLoginRecord.newBuilder()
                .setHash(Authorizer.hash(secret))
                .setExpiresAtMs(Long.MAX_VALUE)
                .build();
    }

    private Backups backups() {
        return Backups.open(
                SimulatedBackup.settings(Map.of("backup.target", target.toString()))
                        .get(BackupSettings.class),
                false,
                warning -> {});
    }

    private Restored restore(String at, @Nullable String accessAt) throws IOException {
        Path data = Files.createTempDirectory(directory, "");
        Backups backups = backups();
        Replay replay = backups.find(FIRST, Moment.parse(at));
        AccessRestore.Carried carried;
        try (StateRestore restore = new StateRestore(data)) {
            AccessRestore access = AccessRestore.read(backups, replay, "shop-2", accessAt, restore.scratch());
            StoredKeyspace state = replay.run(restore.scratch()).state();
            try {
                carried = access.writeTo(state);
            } catch (BackupException e) {
                state.close();
                throw e;
            }
            restore.install(state, "n1", new UUID(1, 1), Clock.systemUTC());
        }
        Path snapshot = SnapshotStore.list(data).getFirst();
        try (Keyspace state = new RocksFormat(directory.resolve("native")).open(snapshot);
                KeyspaceView view = state.view()) {
            ByteString value =
                    view.get(Scope.user("").key(KEY), 0).orElseThrow().value();
            return new Restored(
                    state.access(), value.toStringUtf8(), snapshot.getFileName().toString(), carried, snapshot);
        }
    }

    @Test
    void theDataGoesBackAndAccessControlDoesNot() throws IOException {
        revoke();
        setMode(AccessMode.ACCESS_MODE_ENFORCE);
        upload(records()
                .put(RecordKey.of(RecordKind.USER, "root"), user("new", "administrator"))
                .delete(RecordKey.of(RecordKind.USER, "bob"))
                .delete(RecordKey.of(RecordKind.ROLE, "team"))
                .put(RecordKey.of(RecordKind.TOKEN, "next"), token("next"))
                .delete(loginKey("ended"))
                .build());

        Restored restored = restore("2", null);

        assertThat(restored.value).isEqualTo("production");
        assertThat(restored.access.mode()).isEqualTo(AccessMode.ACCESS_MODE_ENFORCE);
        assertThat(restored.access.users()).isEqualTo(Map.of("root", user("new", "administrator")));
        assertThat(restored.access.roles()).isEmpty();
        assertThat(List.of("leaked", "next", "ended", "kept"))
                .filteredOn(restored::accepts)
                .containsExactly("next", "kept");
        assertThat(restored.carried.changes())
                .containsExactly(
                        "changed the mode",
                        "added token next",
                        "changed user root",
                        "removed logins of root",
                        "removed role team",
                        "removed token leaked",
                        "removed user bob");

        Restored old = restore("2", "2");
        assertThat(old.accepts("leaked")).isTrue();
        assertThat(old.access.mode()).isEqualTo(AccessMode.ACCESS_MODE_OFF);
    }

    @Test
    void laterApprovalRulesAndZnodeAclsAreKept() throws IOException {
        ByteString lifted = RecordKey.of(RecordKind.APPROVAL_RULE, "lifted", "");
        ByteString added = RecordKey.of(RecordKind.APPROVAL_RULE, "added", "");
        upload(RecordCommand.by(JOB.in("team"))
                .put(lifted, ApprovalRuleRecord.getDefaultInstance())
                .put(ZnodeKeys.node("/closed"), znode(1, "old"))
                .put(ZnodeKeys.node("/opened"), znode(1, "old", "ann"))
                .put(ZnodeKeys.node("/replaced"), znode(1, "old"))
                .build());
        upload(RecordCommand.by(JOB.in("team"))
                .delete(lifted)
                .put(added, ApprovalRuleRecord.getDefaultInstance())
                .put(ZnodeKeys.node("/closed"), znode(1, "new", "ann"))
                .put(ZnodeKeys.node("/opened"), znode(1, "new"))
                .put(ZnodeKeys.node("/replaced"), znode(2, "new", "ann"))
                .build());

        Restored restored = restore("4", null);

        assertThat(restored.carried.changes())
                .containsExactly(
                        "set an approval rule in namespace team", "changed the ACL of /closed in namespace team");
        try (Keyspace state = new RocksFormat(directory.resolve("native")).open(restored.snapshot);
                KeyspaceView view = state.view()) {
            Function<ByteString, ByteString> stored = key ->
                    view.get(Scope.records("team").key(key), 0).orElseThrow().value();
            assertThat(List.of(lifted, added)).map(stored).containsOnly(ByteString.EMPTY);
            assertThat(Stream.of("/closed", "/opened", "/replaced")
                            .map(ZnodeKeys::node)
                            .map(stored))
                    .containsExactly(
                            znode(1, "old", "ann").toByteString(),
                            znode(1, "old", "ann").toByteString(),
                            znode(1, "old").toByteString());
        }
        assertThat(restore("4", "4").carried.changes()).isEmpty();
    }

    private static ZnodeRecord znode(long czxid, String data, String... readers) {
        ZnodeRecord.Builder znode = ZnodeRecord.newBuilder().setCzxid(czxid).setData(ByteString.copyFromUtf8(data));
        for (String reader : readers) {
            znode.addAclBuilder()
                    .setPermissions(1)
                    .getIdentityBuilder()
                    .setScheme("digest")
                    .setText(reader);
        }
        return znode.build();
    }

    @Test
    void aClusterWhoseAdministratorsHaveNoPasswordStaysEnforced() throws IOException {
        upload(records()
                .put(RecordKey.of(RecordKind.USER, "root"), user("", "administrator"))
                .build());
        upload(RecordCommand.by(JOB.as("root", 0))
                .put(
                        RecordKey.of(RecordKind.ACCESS_MODE),
                        AccessModeRecord.newBuilder()
                                .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                                .build())
                .build());

        assertThat(restore("2", null).access.mode()).isEqualTo(AccessMode.ACCESS_MODE_ENFORCE);
    }

    @Test
    void nodesAgreeWhileTheBackupGrowsOrElseRefuseEachOther() throws IOException {
        revoke();
        Restored first = restore("2", null);
        put("later");
        upload(records().put(loginKey("later"), login("later")).build());
        assertThat(restore("2", null).founding).isEqualTo(first.founding);

        setMode(AccessMode.ACCESS_MODE_ENFORCE);
        assertThat(restore("2", null).founding).isNotEqualTo(first.founding);
        assertThat(restore("2", first.carried.moment()).founding).isEqualTo(first.founding);
    }

    @Test
    void protectedDataIsNotRestoredIntoAnOpenCluster() throws IOException {
        setMode(AccessMode.ACCESS_MODE_ENFORCE);
        setMode(AccessMode.ACCESS_MODE_OBSERVE);

        assertThatThrownBy(() -> restore("4", null)).hasMessageContainingAll("open to everyone", "--access-at");
        assertThat(restore("4", "latest").access.mode()).isEqualTo(AccessMode.ACCESS_MODE_OBSERVE);
    }

    @Test
    void anEndThatCannotBeReadStopsTheRestore() throws IOException {
        revoke();
        put("later");
        Path last = target.resolve(archive.path("changes-4-4-" + timeMs + "-5"));
        assertThat(last).exists();
        for (int bytes : List.of(100, 0)) {
            Files.write(last, new byte[bytes]);
            assertThatThrownBy(() -> restore("2", null))
                    .hasMessageContainingAll("could revive revoked tokens", "--access-at " + FIRST + "@");
        }
        assertThat(restore("2", "4").accepts("leaked")).isFalse();
    }

    @Test
    void aRevocationAfterEarlierRestoresIsKeptAndAnotherFoundingIsIgnored() throws IOException {
        begin(SECOND, FIRST);
        begin("shop-2/restored8-" + "2".repeat(32), SECOND);
        revoke();
        begin("shop/new-" + "3".repeat(32), "");
        setMode(AccessMode.ACCESS_MODE_ENFORCE);

        Restored restored = restore("2", null);

        assertThat(restored.accepts("leaked")).isFalse();
        assertThat(restored.access.mode()).isEqualTo(AccessMode.ACCESS_MODE_OFF);
    }

    @Test
    void theNewestHistoryIsNeverGuessed() throws IOException {
        for (List<String> later : List.of(List.of(FIRST + ".2", FIRST), List.of(SECOND, ""))) {
            begin(later.get(0), later.get(1));
            assertThatThrownBy(() -> restore("2", null)).hasMessageContainingAll("several histories", later.get(0));
            Files.move(target.resolve(later.get(0)), directory.resolve("deleted" + timeMs));
        }
        ChangesUpload original = new ChangesUpload(
                new Archive(archive.target(), Envelope.PLAIN, FIRST),
                log,
                "",
                log.state.applied().index() + 1);
        begin(SECOND, FIRST);
        revoke();
        original.upload(log.applied(), timeMs + 1);

        assertThatThrownBy(() -> restore("2", null)).as("side by side").hasMessageContaining("several histories");
        assertThat(restore("2", SECOND + "@latest").accepts("leaked")).isFalse();
    }
}
