package dev.store.raft.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedKey;
import dev.store.api.v1.ImportedLease;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ImportCommand;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how imported revisions and the jump fit into the history. */
class ImportTest {
    private final MemoryStore store = new MemoryStore();
    private final TestKeyspace test = new TestKeyspace(store);

    @BeforeEach
    void fill() {
        test.level = OldLevels.IMPORT;
        for (int i = 1; i <= 5; i++) {
            test.apply(Commands.put("own", "v" + i));
        }
    }

    private static ImportBatch.Builder batch(long modRevision) {
        return ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setPrefix(ByteString.EMPTY))
                .setSourceRevision(modRevision)
                .addKeys(ImportedKey.newBuilder()
                        .setKey(Commands.bytes("k"))
                        .setIfModRevision(0)
                        .setCreateRevision(2)
                        .setModRevision(modRevision)
                        .setVersion(7));
    }

    private static Command command(ImportBatch.Builder batch) {
        return Command.newBuilder()
                .setImportBatch(ImportCommand.newBuilder().setBatch(batch))
                .build();
    }

    @Test
    void anOlderRevisionIsKeptWithoutChangingThePast() {
        assertThat(test.apply(command(batch(3))).getRevision()).isEqualTo(6);
        assertThat(test.get("k", 5)).isEmpty();
        test.apply(Commands.put("k", "next"));

        assertThat(test.get("k").orElseThrow())
                .extracting(KeyRecord::createRevision, KeyRecord::modRevision, KeyRecord::version)
                .containsExactly(2L, 7L, 8L);
        assertThat(test.range(Commands.range(Commands.prefix("k")).setRevision(6))
                        .getEntries(0)
                        .getModRevision())
                .isEqualTo(3);
        test.apply(Commands.compact(7));
        assertThat(store.latest().get(Rows.revision(6, Commands.scoped("k")))).isNull();
    }

    @Test
    void anImportedRowKeepsItsFormat() {
        assertThat(LoggedChange.decodeRecord(HexFormat.of().parseHex("020307000a0b00017606")))
                .isEqualTo(new KeyRecord(Commands.bytes("v"), 2, 3, 7, 0, 10, 11, "", 6));
    }

    @Test
    void aJumpKeepsTheHistory() {
        assertThat(test.apply(command(batch(1L << 40))).getRevision()).isEqualTo((1L << 40) + 1);

        assertThat(test.get("own", 2).orElseThrow().version()).isEqualTo(2);
        assertThat(test.keys(Commands.range(Commands.prefix("")).setRevision(1L << 40)))
                .containsExactly("own");
        test.apply(Commands.compact(1_000));
        assertThat(test.get("own", 1_000)).isEqualTo(test.get("own"));
    }

    @Test
    void skippedRevisionsDoNotCountAsHistory() {
        test.keyspace.apply(
                new LogPosition(1, 100),
                test.batch(command(batch(100)), command(batch(103).clearKeys()), Commands.put("own", "v6")));
        ImportMarks marks = test.keyspace.history().importMarks();

        assertThat(List.of(1, 2, 3, 4))
                .map(count -> marks.revisionBefore(105, count))
                .containsExactly(104L, 101L, 5L, 4L);
        assertThat(marks.historyStart(KeyRange.single(Commands.scoped("k")))).isEqualTo(101);
    }

    @Test
    void manyJumpsTakeBoundedSpaceAndLoseNoHistory() {
        for (int i = 1; i <= 300; i++) {
            test.apply(command(batch(i * 1_000L).clearKeys()));
        }
        ImportMarks marks = test.keyspace.history().importMarks();

        assertThat(marks.jumps()).hasSize(256);
        assertThat(marks.revisionBefore(test.keyspace.revision(), 302)).isEqualTo(3);
    }

    @Test
    void aRestoreOfASkippedRevisionEndsBeforeTheJump() {
        test.keyspace.applyUpTo(
                new LogPosition(1, 100), test.batch(command(batch(900)), Commands.put("own", "later")), 500);

        assertThat(test.keyspace.revision()).isEqualTo(500);
        assertThat(test.get("k")).isEmpty();
        assertThat(test.value("own")).hasValue("v5");
    }

    @Test
    void aRefusedImportLeavesNeitherALeaseNorAJump() {
        assertThat(test.apply(command(batch(Limits.IMPORT_REVISION + 1)))
                        .getFailure()
                        .getCode())
                .isEqualTo("INVALID_ARGUMENT");
        test.apply(Commands.put("k", "another client's"));
        Command leased = command(batch(900)
                .addLeases(ImportedLease.newBuilder()
                        .setLeaseId(9)
                        .setTtlMs(60_000)
                        .setRemainingMs(1)));

        assertThat(test.apply(leased).getFailure().getCode()).isEqualTo("VERSION_CONFLICT");
        assertThat(test.keyspace.leases()).isEmpty();
        assertThat(test.keyspace.revision()).isEqualTo(6);
        test.apply(Commands.grant(9, 5_000));
        assertThat(test.apply(leased).getFailure().getCode()).isEqualTo("LEASE_EXISTS");
    }

    @Test
    void belowItsFeatureLevelTheCommandFailsAsOnAnOlderMember() {
        test.level = OldLevels.CLEANUP;
        assertThat(test.apply(command(batch(3)))).isEqualTo(test.apply(Command.getDefaultInstance()));
    }
}
