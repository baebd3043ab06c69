package dev.store.server.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.store.api.v1.ChangeEvent;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.ApprovalRuleRecord;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.raft.v1.EvacuationRecord;
import dev.store.raft.v1.InstanceRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the words for changes of records. */
class EventDecoderTest {
    @Test
    void aRejectionNamesTheSubscriberAndNotTheReasonOfTheRelease() throws Exception {
        String canary = "version: 2 rule { percent: 10 } author: 'dev' comment: 'try it' ";
        for (String rejection : List.of("rejected_by: 'pay-1'", "uncounted_rejection: 'pay-1'")) {
            ChangeEvent event = decode(
                    RecordKey.of(RecordKind.CONFIG_GRAY, "g", "a"), ConfigGrayRecord.class, canary, canary + rejection);

            assertThat(event.getSummary()).isEqualTo("Canary version 2 rejected by a subscriber: pay-1");
            assertThat(event.getReason() + event.getConfig().getAuthor()).isEmpty();
        }
    }

    @Test
    void anEmergencyOverrideIsNoOrdinaryPublication() throws Exception {
        ByteString key = RecordKey.numbered(RecordKey.of(RecordKind.CONFIG_VERSION, "g", "a"), 3);

        assertThat(decode(key, ConfigVersionRecord.class, null, "review { override_reason: 'outage' }")
                        .getSummary())
                .isEqualTo("Entry published as version 3, overriding an approval rule: outage");
    }

    @Test
    void aRoleShowsThePermissionsThatItGainedAndLost() throws Exception {
        String grant =
                "grants { namespace: 'prod' kind: ACCESS_KIND_KEYS names { prefix: 'shop/' } actions: [ACCESS_ACTION_READ, %s] }";

        ChangeEvent event = decode(
                RecordKey.of(RecordKind.ROLE, "shop"),
                AccessRoleRecord.class,
                grant.formatted("ACCESS_ACTION_WRITE"),
                grant.formatted("ACCESS_ACTION_MANAGE"));

        assertThat(event.getSummary())
                .isEqualTo("Role updated: +manage keys shop/* in prod, -write keys shop/* in prod");
    }

    @Test
    void onlyAnOperatorsDrainIsRetainedEvenIfTheInstanceAlreadyDrains() throws Exception {
        ByteString key = RecordKey.of(RecordKind.INSTANCE, "shop", "n", "a");
        String draining = "instance { draining: true } ";

        ChangeEvent own = decode(key, InstanceRecord.class, "", draining);
        ChangeEvent operators = decode(key, InstanceRecord.class, draining, draining + "override { draining: true }");

        assertThat(List.of(own, operators)).allMatch(event -> event.getSummary().equals("Instance a on n drained"));
        assertThat(List.of(own, operators)).extracting(ChangeEvent::getRetained).containsExactly(false, true);
    }

    @Test
    void aRemovalIsRetainedUnlessItIsRoutine() throws Exception {
        ByteString key = Scope.records("prod").key(RecordKey.of(RecordKind.INSTANCE, "shop", "n", "a"));
        KeyRecord byHand = record(InstanceRecord.getDefaultInstance(), 1);
        KeyRecord ephemeral = record(TextFormat.parse("instance { ttl_ms: 1000 }", InstanceRecord.class), 1);

        assertThat(List.of(
                        new KeyEvent(key, 2, null, byHand, 0, ""),
                        new KeyEvent(key, 2, null, ephemeral, 0, "token:operator"),
                        new KeyEvent(key, 2, null, ephemeral, 0, ""),
                        new KeyEvent(key, 2, null, ephemeral, 0, "system:lease")))
                .extracting(removal ->
                        Objects.requireNonNull(EventDecoder.decode(removal)).getRetained())
                .containsExactly(true, true, false, false);
    }

    @Test
    void rulesAndEvacuationsAreOperatorsChanges() throws Exception {
        List<ChangeEvent> events = List.of(
                decode(RecordKey.of(RecordKind.APPROVAL_RULE), ApprovalRuleRecord.class, null, ""),
                decode(RecordKey.of(RecordKind.APPROVAL_RULE, "g", ""), ApprovalRuleRecord.class, null, ""),
                decode(RecordKey.of(RecordKind.EVACUATION), EvacuationRecord.class, null, ""));

        assertThat(events)
                .allMatch(ChangeEvent::getRetained)
                .extracting(event -> event.getName() + "|" + event.getSummary())
                .containsExactly(
                        "|Approval rule of the namespace created", "g/|Approval rule created", "|Region evacuated");
    }

    /** Also checks that a member which follows its history would read the record. */
    private static ChangeEvent decode(
            ByteString key, Class<? extends Message> type, @Nullable String before, String now) throws Exception {
        ByteString scoped = Scope.records("prod").key(key);
        assertThat(EventDecoder.mayBeRetained(scoped)).isTrue();
        KeyRecord previous = before == null ? null : record(TextFormat.parse(before, type), 1);
        KeyRecord current = record(TextFormat.parse(now, type), before == null ? 1 : 2);
        return Objects.requireNonNull(EventDecoder.decode(new KeyEvent(scoped, 2, current, previous, 0, "")));
    }

    private static KeyRecord record(Message value, long version) {
        return new KeyRecord(value.toByteString(), 1, version, version, 0, 0, 0, "", 0);
    }
}
