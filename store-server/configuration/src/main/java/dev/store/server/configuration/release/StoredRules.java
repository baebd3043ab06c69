package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ReviewRule;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.ApprovalRuleRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the approval rules of one namespace from a keyspace view. An empty group stands for the whole namespace.
 * {@link ApprovalRules} decides what they cover.
 */
public record StoredRules(KeyspaceView view, String namespace) {
    /** The prefix of all rules, which is also the key of the rule for the whole namespace. */
    public static final ByteString PREFIX = RecordKey.of(RecordKind.APPROVAL_RULE);

    public static ByteString key(String group) {
        return group.isEmpty() ? PREFIX : RecordKey.of(RecordKind.APPROVAL_RULE, group, "");
    }

    /** Whether exactly this rule exists. */
    public boolean has(String group) {
        return view.get(Scope.records(namespace).key(key(group)), 0).isPresent();
    }

    /** Whether a group or its namespace has a rule. */
    public boolean includes(String group) {
        return has("") || has(group);
    }

    /** All rules, sorted by group. */
    public List<ReviewRule> all() {
        List<ReviewRule> rules = new ArrayList<>();
        try (KeyspaceView.KeyCursor cursor =
                view.scan(KeyRange.prefix(Scope.records(namespace).key(PREFIX)), 0)) {
            while (cursor.next()) {
                ByteString key = ScopedKey.key(cursor.scopedKey());
                rules.add(ReviewRule.newBuilder()
                        .setGroup(
                                key.equals(PREFIX)
                                        ? ""
                                        : RecordKey.parts(key, 1).get(0))
                        .setPrincipal(cursor.keyRecord().modifiedBy())
                        .setSetAtMs(cursor.keyRecord().modifiedAtMs())
                        // This also extends the rules that were stored when placeholders were an option.
                        .setWithReferences(!parse(cursor.keyRecord()).getWithoutImports())
                        .setWithoutImports(parse(cursor.keyRecord()).getWithoutImports())
                        .build());
            }
        }
        return rules;
    }

    private static ApprovalRuleRecord parse(KeyRecord row) {
        try {
            return ApprovalRuleRecord.parseFrom(row.value());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an approval rule cannot be parsed", e);
        }
    }
}
