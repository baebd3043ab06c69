package dev.store.raft.keyspace.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import org.junit.jupiter.api.Test;

/** Tests {@link PreviousValues}. */
class PreviousValuesTest {
    @Test
    void aDeletedTokenKeepsItsValueBeyondTheLimit() {
        ByteString records = Scope.records(ScopedKey.DEFAULT_NAMESPACE).prefix();
        Changes changes = new Changes(2, 0, "", new PreviousValues(1), new EntryBudget(ApplyRules.NEWEST), 1);

        changes.add(ByteString.copyFromUtf8("large"), null, ofSize((int) PreviousValues.MAX_BYTES));
        changes.add(ByteString.copyFromUtf8("small"), null, ofSize(40));
        changes.add(records.concat(RecordKey.of(RecordKind.TOKEN, "ci")), null, ofSize(40));

        assertThat(changes.get(1).previous()).isEqualTo(ofSize(0));
        assertThat(changes.get(2).previous()).isEqualTo(ofSize(40));
    }

    private static KeyRecord ofSize(int bytes) {
        return new KeyRecord(ByteString.copyFrom(new byte[bytes]), 1, 1, 1, 0, 0, 0, "", 0);
    }
}
